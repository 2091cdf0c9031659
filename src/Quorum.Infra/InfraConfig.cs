using System.Globalization;
using Quorum.Infra.Config;
using static Quorum.Infra.Config.InfraConfigValidator;

namespace Quorum.Infra;

/// <summary>
/// The complete configuration of the infrastructure, read from <c>Pulumi.&lt;stack&gt;.yaml</c> or from the pipeline's settings.
/// </summary>
public sealed partial record InfraConfig
{
    /// <summary>What precedes a branch's name in its Git ref.</summary>
    internal const string BranchRefPrefix = "refs/heads/";

    internal static readonly InfraConfig Defaults = new() { ClusterName = "", Region = "", AccountId = "" };

    /// <summary>The names of the availability zones, such as <c>eu-central-1a</c>.</summary>
    public IReadOnlyList<string> Zones => [.. ZoneLetters.Select(letter => Region + letter)];

    /// <summary>The slots that this configuration declares.</summary>
    internal IReadOnlyList<SlotSpec> Slots => NodeGroup.SlotsOf(Groups, this);

    internal IReadOnlyList<NodeGroup> Groups
    {
        get
        {
            if (NodeGroups != "") return new NodeGroupReader(NodeGroups).Groups;

            return DedicatedMasters ? [new(NodeGroup.Master), new(NodeGroup.Data)] : [new(NodeGroup.Data)];
        }
    }

    internal KeptSlots Kept => Config.KeptSlots.Read(KeptSlots) ?? throw new InfraConfigException(Validate());

    /// <summary>
    /// The instance type of the first slot in the content tier. Quorum assumes that <see cref="AmiId"/> was built for this type's
    /// architecture (x86 or ARM).
    /// </summary>
    internal string AmiInstanceType =>
        Slots.FirstOrDefault(slot => NodeRole.IsInTier(slot.Roles, NodeRole.Content))?.InstanceType ?? InstanceType;

    internal string KibanaRepositoryName => $"{RepositoryName}/kibana";

    /// <summary>The name of the private hosted zone.</summary>
    public string DnsZone => $"{ClusterName}.internal";

    /// <summary>The path of the cluster's SSM parameters.</summary>
    public string ParameterPath => $"/quorum/{ClusterName}";

    /// <summary>
    /// The SSM path of the CA's key. It is outside <see cref="ParameterPath"/>, so that a role that can read the slots' secrets cannot
    /// issue certificates.
    /// </summary>
    public string CaPath => $"/quorum-ca/{ClusterName}";

    /// <summary>The name of the nodes' log group.</summary>
    public string LogGroup => $"/quorum/{ClusterName}/elasticsearch";

    /// <summary>The name of the snapshots' bucket.</summary>
    public string SnapshotBucket => $"{ClusterName}-snapshots-{AccountId}-{Region}";

    internal SnapshotPlan Snapshots => SnapshotPlan.Of(this);

    /// <summary>Returns a role's IAM name. The name includes the region, because IAM names are global to the account.</summary>
    public string RoleName(string role) => $"{ClusterName}-{Region}-{role}";

    /// <summary>The ARN of a permissions boundary that the team supplies, or null if there is none.</summary>
    internal string? TeamBoundaryArn => PermissionsBoundary is "own" or "off" ? null : PermissionsBoundary;

    /// <summary>The ARN of an existing KMS key that the team supplies, or null if there is none.</summary>
    internal string? GivenKey => KmsKey is "own" or "aws" ? null : KmsKey;

    /// <summary>
    /// The ARN of Auto Scaling's service-linked role. It launches the instances, so it needs access to the root volumes' KMS key.
    /// </summary>
    internal string AutoScalingRole =>
        $"arn:aws:iam::{AccountId}:role/aws-service-role/autoscaling.amazonaws.com/AWSServiceRoleForAutoScaling";

    /// <summary>Returns the ARN of one of the cluster's roles, policies or instance profiles.</summary>
    internal string IamArn(string kind, string name) => $"arn:aws:iam::{AccountId}:{kind}{IamPath}{RoleName(name)}";

    /// <summary>Returns the ARN of a resource in this account and region.</summary>
    public string Arn(string service, string rest) => $"arn:aws:{service}:{Region}:{AccountId}:{rest}";

    /// <summary>
    /// Returns all keys and values as text, in declaration order, for Pulumi's configuration and the JSON export of the resources.
    /// </summary>
    internal IReadOnlyList<KeyValuePair<string, string>> ToKeys() =>
        [.. InfraConfigKeys.All.Select(key => KeyValuePair.Create(key.Name, key.Get(this)))];

    /// <exception cref="InfraConfigException">A value is missing, unreadable or wrong; all problems are
    /// listed.</exception>
    internal static InfraConfig FromKeys(Func<string, string?> value)
    {
        var problems = new List<ConfigProblem>();
        var config = Defaults;
        foreach (var key in InfraConfigKeys.All)
        {
            var text = value(key.Name);
            if (text is null)
            {
                if (key.Required)
                    problems.Add(new(key.Name, "", $"must be set: pulumi config set quorum:{key.Name} …"));
                continue;
            }

            var changed = key.Set(config, text);
            if (changed is null) problems.Add(new(key.Name, text, $"expected {key.Right}"));
            else config = changed;
        }

        var unreadable = problems.Select(problem => problem.Key).ToHashSet();
        problems.AddRange(config.Validate().Where(problem => !unreadable.Contains(problem.Key)));
        if (problems.Count > 0) throw new InfraConfigException(problems);

        return config;
    }

    internal IReadOnlyList<ConfigProblem> Validate() => [.. InfraConfigValidator.Validate(this)];

    /// <summary>Returns <see cref="VolumeIops"/>, limited to what a volume of this size can have.</summary>
    internal int IopsFor(int size) => (int)Math.Min(VolumeIops, (long)size * IopsPerGiB);

    internal int ThroughputFor(int iops) => Math.Min(VolumeThroughput, iops / IopsPerThroughput);

    /// <summary>Returns the fallback instance types that can replace the given type.</summary>
    internal IReadOnlyList<string> FallbacksOf(string instanceType) =>
        [.. FallbackInstanceTypes.Distinct().Where(other => InstanceTypes.CanReplace(other, instanceType))];

    internal bool PinsAmiOf(string instanceType) =>
        AmiId.Length > 0 && InstanceTypes.Find(instanceType)?.Arm == InstanceTypes.Find(AmiInstanceType)?.Arm;

    internal static string Text(int value) => value.ToString(CultureInfo.InvariantCulture);
}

/// <param name="Key">The configuration key without its namespace, e.g. <c>vpcCidr</c>.</param>
/// <param name="Right">A description of a valid value, with an example.</param>
internal sealed record ConfigProblem(string Key, string Value, string Right)
{
    public override string ToString() => $"quorum:{Key} = {(Value.Length == 0 ? "(empty)" : Value)}: {Right}";
}

internal sealed class InfraConfigException(IReadOnlyList<ConfigProblem> problems)
    : Exception(string.Join(Environment.NewLine, problems.Select(problem => problem.ToString())))
{
    public IReadOnlyList<ConfigProblem> Problems { get; } = problems;
}
