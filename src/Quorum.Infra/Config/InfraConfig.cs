using System.ComponentModel.DataAnnotations;
using System.Globalization;
using Quorum.Infra.Config;
using static Quorum.Infra.Config.InfraConfigValidator;

namespace Quorum.Infra;

/// <summary>
/// Holds the whole configuration of the infrastructure. It is made from the keys of <c>Pulumi.&lt;stack&gt;.yaml</c> or
/// from the pipeline's settings. Each settable property is a key, and docs/infrastructure.md describes the keys in this
/// order. The validator and the JSON schema both read the attributes.
/// </summary>
public sealed record InfraConfig
{
    public required string ClusterName { get; init; }
    public required string Region { get; init; }
    public required string AccountId { get; init; }

    public IReadOnlyList<string> ZoneLetters { get; init; } = ["a", "b", "c"];
    [Range(1, 30)] public int SlotsPerZone { get; init; } = 1;
    public bool DedicatedMasters { get; init; }
    public string InstanceType { get; init; } = "m6i.large";
    public string MasterInstanceType { get; init; } = "m6i.large";
    [Range(MinVolume, MaxVolume)] public int VolumeSize { get; init; } = 100;
    [Range(MinIops, MaxIops)] public int VolumeIops { get; init; } = 3000;
    [Range(MinThroughput, MaxThroughput)] public int VolumeThroughput { get; init; } = 125;
    [Range(MinVolume, MaxVolume)] public int MasterVolumeSize { get; init; } = 20;
    public string AmiId { get; init; } = "";

    /// <summary>
    /// Declares the groups in JSON; see docs/node-groups.md. When it is empty, the keys above declare the slots alone,
    /// which is called the short form.
    /// </summary>
    public string NodeGroups { get; init; } = "";

    /// <summary>Says what the stack keeps beyond the declared slots. The pipeline writes it.</summary>
    public string KeptSlots { get; init; } = "";

    public string VpcCidr { get; init; } = "10.42.0.0/16";
    [AllowedValues("zone", "one")] public string NatGateways { get; init; } = "zone";
    public string VpcId { get; init; } = "";
    public IReadOnlyList<string> SubnetIds { get; init; } = [];
    public bool InterfaceEndpoints { get; init; }
    public bool ContainerInsights { get; init; } = true;
    public bool LoadBalancer { get; init; } = true;
    public IReadOnlyList<string> ClientCidrs { get; init; } = [];
    public IReadOnlyList<string> EndpointPrincipals { get; init; } = [];
    public bool Bastion { get; init; } = true;
    public string BastionInstanceType { get; init; } = "t3.micro";
    public string BastionAmiId { get; init; } = "";
    public string BastionSshCidr { get; init; } = "";
    public string ReindexFrom { get; init; } = "";

    // CloudWatch Logs accepts only these values.
    [AllowedValues(
        1, 3, 5, 7, 14, 30, 60, 90, 120, 150, 180, 365, 400, 545, 731, 1096, 1827, 2192, 2557, 2922, 3288, 3653)]
    public int LogRetentionDays { get; init; } = 30;
    public string KmsKey { get; init; } = "aws";
    public string HttpsCertificate { get; init; } = "";
    public string PermissionsBoundary { get; init; } = "own";
    [Range(1, 3650)] public int SnapshotVersionDays { get; init; } = 30;
    public IReadOnlyList<string> RestoreFrom { get; init; } = [];
    public IReadOnlyList<string> RestoreKeys { get; init; } = [];
    public string AlarmTopicArn { get; init; } = "";
    public IReadOnlyList<string> AlarmEmails { get; init; } = [];
    public string RepositoryName { get; init; } = "quorum/elasticsearch";
    public bool Kibana { get; init; }

    public string GitHubRepository { get; init; } = "";
    public string GitHubEnvironment { get; init; } = "production";
    public string GitHubBranch { get; init; } = "main";
    public bool GitHubPlans { get; init; }
    public bool CreateGitHubProvider { get; init; } = true;
    public string StateBackend { get; init; } = "";
    public string SecretsProvider { get; init; } = "";

    public IReadOnlyList<string> Zones => [.. ZoneLetters.Select(letter => Region + letter)];

    /// <summary>The declared slots.</summary>
    public IReadOnlyList<SlotSpec> Slots => NodeGroup.SlotsOf(Groups, this);

    internal IReadOnlyList<NodeGroup> Groups
    {
        get
        {
            if (NodeGroups != "") return new NodeGroupReader(NodeGroups).Groups;

            return DedicatedMasters ? [new(NodeGroup.Master), new(NodeGroup.Data)] : [new(NodeGroup.Data)];
        }
    }

    internal KeptSlots Kept => Config.KeptSlots.Read(KeptSlots) ?? throw new InfraConfigException(Validate());

    /// <summary><see cref="AmiId"/> is for slots with the processor architecture of this type.</summary>
    internal string AmiInstanceType =>
        Slots.FirstOrDefault(slot => NodeRole.IsInTier(slot.Roles, NodeRole.Content))?.InstanceType ?? InstanceType;

    internal string KibanaRepositoryName => $"{RepositoryName}/kibana";

    public string DnsZone => $"{ClusterName}.internal";

    public string ParameterPath => $"/quorum/{ClusterName}";

    /// <summary>
    /// This path is outside <see cref="ParameterPath"/>, so that a reader of the slots' secrets cannot issue
    /// certificates.
    /// </summary>
    public string CaPath => $"/quorum-ca/{ClusterName}";

    public string LogGroup => $"/quorum/{ClusterName}/elasticsearch";

    public string SnapshotBucket => $"{ClusterName}-snapshots-{AccountId}-{Region}";

    /// <summary>IAM names are global to the account, so they carry the region.</summary>
    public string RoleName(string role) => $"{ClusterName}-{Region}-{role}";

    /// <summary>Returns the ARN of a resource in this account and region.</summary>
    public string Arn(string service, string rest) => $"arn:aws:{service}:{Region}:{AccountId}:{rest}";

    /// <summary>
    /// Returns all values as text, in the order of the keys, for the engine's configuration and the graph.
    /// </summary>
    public IReadOnlyList<KeyValuePair<string, string>> ToKeys() =>
        [.. InfraConfigKeys.All.Select(key => KeyValuePair.Create(key.Name, key.Get(this)))];

    /// <exception cref="InfraConfigException">A value is missing, unreadable or wrong; all problems are
    /// listed.</exception>
    public static InfraConfig FromKeys(Func<string, string?> value)
    {
        var problems = new List<ConfigProblem>();
        var config = new InfraConfig { ClusterName = "", Region = "", AccountId = "" };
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

    public IReadOnlyList<ConfigProblem> Validate() => [.. InfraConfigValidator.Validate(this)];

    /// <summary>Returns <see cref="VolumeIops"/>, limited to what a volume of this size can have.</summary>
    internal int IopsFor(int size) => (int)Math.Min(VolumeIops, (long)size * IopsPerGiB);

    internal int ThroughputFor(int iops) => Math.Min(VolumeThroughput, iops / IopsPerThroughput);

    internal bool PinsAmiOf(string instanceType) =>
        AmiId.Length > 0 && InstanceTypes.Find(instanceType)?.Arm == InstanceTypes.Find(AmiInstanceType)?.Arm;

    internal static string Text(int value) => value.ToString(CultureInfo.InvariantCulture);
}

/// <param name="Key">The configuration key without its namespace, e.g. <c>vpcCidr</c>.</param>
/// <param name="Right">Says what would be right, with an example.</param>
public sealed record ConfigProblem(string Key, string Value, string Right)
{
    public override string ToString() => $"quorum:{Key} = {(Value.Length == 0 ? "(empty)" : Value)}: {Right}";
}

public sealed class InfraConfigException(IReadOnlyList<ConfigProblem> problems)
    : Exception(string.Join(Environment.NewLine, problems.Select(problem => problem.ToString())))
{
    public IReadOnlyList<ConfigProblem> Problems { get; } = problems;
}
