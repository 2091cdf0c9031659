using System.Collections.ObjectModel;
using System.Text.Json;
using System.Text.Json.Serialization;
using Quorum.Foundation;
using Quorum.Infra.Components;
using Quorum.Infra.Config;

namespace Quorum.Base.Stack.Graph;

/// <summary>
/// What later stages need to know about the provisioned infrastructure. Made from the outputs of the Pulumi program, for the embedded AWS
/// and for an account alike. Holds no secrets: those are in SSM below <see cref="ParameterPath"/>.
/// </summary>
internal sealed record InfraOutputs
{
    /// <summary>Name of the Elasticsearch cluster and of the ECS cluster.</summary>
    public required string ClusterName { get; init; }

    public required string Region { get; init; }

    /// <summary>12 digits.</summary>
    public required string AccountId { get; init; }

    /// <summary>The declared and the leaving slots, ordered by zone, group and number.</summary>
    public required IReadOnlyList<SlotOutputs> Slots { get; init; }

    /// <summary>Removed slots whose volume is still in the stack.</summary>
    public IReadOnlyList<SlotOutputs> KeptVolumes { get; init; } = [];

    /// <summary>The zones of the stack's own network. They are known only where the stack's resources were read.</summary>
    internal IReadOnlyList<StackZone> Network { get; init; } = [];

    /// <summary>The only branch that gets the deploy role. Null without such a role, or if the stack's resources were not read.</summary>
    internal string? TrustedBranch { get; init; }

    /// <summary>A declared slot is a seed host or behind the load balancer only because it was before.</summary>
    public bool Unsettled { get; init; }

    /// <summary>Tasks may read the seed hosts and the first voters from SSM; false in a stack that is older than this output.</summary>
    public bool MastersInParameters { get; init; }

    /// <summary>CloudWatch log group of the Elasticsearch containers, e.g. <c>/quorum/quorum-local/elasticsearch</c>.</summary>
    public required string LogGroup { get; init; }

    /// <summary>Role the ECS agent uses to pull the image, write the log stream and read the secrets.</summary>
    public required string ExecutionRoleArn { get; init; }

    /// <summary>Role of the Elasticsearch container itself (snapshot bucket).</summary>
    public required string TaskRoleArn { get; init; }

    /// <summary>SSM path without a trailing slash, e.g. <c>/quorum/quorum-local</c>.</summary>
    public required string ParameterPath { get; init; }

    /// <summary>Private DNS zone of the slots without a trailing dot, e.g. <c>quorum-local.internal</c>.</summary>
    public required string DiscoveryZone { get; init; }

    public required string SnapshotBucket { get; init; }

    /// <summary>ARN of the customer's KMS key; null when AWS-managed keys are used.</summary>
    public string? KmsKeyArn { get; init; }

    public required string VpcId { get; init; }

    /// <summary>Its members may reach the load balancer; null in a stack that is older than this output.</summary>
    public string? ClientSecurityGroupId { get; init; }

    /// <summary>DNS name of the internal network load balancer in front of port 9200; null when it is switched off.</summary>
    public string? LoadBalancerDnsName { get; init; }

    /// <summary>The load balancer's address where it is known beforehand (embedded AWS); null on AWS.</summary>
    public string? BalancerAddress { get; init; }

    /// <summary>The addresses that were subscribed to the alarms, with commas between them; null when there are none.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal string? AlarmEmails { get; init; }

    /// <summary>Null when the cluster has no Kibana.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal KibanaOutputs? Kibana { get; init; }

    /// <summary>Null in a stack that has the default plan.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal SnapshotPlan? Snapshots { get; init; }

    internal SnapshotPlan SnapshotPlan => Snapshots ?? SnapshotPlan.Default;

    /// <summary>Name of the cluster's endpoint in the private zone; null without a load balancer.</summary>
    public string? EndpointName => LoadBalancerDnsName is null ? null : Discovery.ClientName(DiscoveryZone);

    public IEnumerable<SlotOutputs> MasterEligible => Slots.Where(slot => slot.MasterEligible);

    public IEnumerable<string> Zones => Slots.Select(slot => slot.Zone).Distinct();

    public string ParameterArn(string name) => $"arn:aws:ssm:{Region}:{AccountId}:parameter{name}";
}

/// <summary>One slot: one instance, one data volume, one ECS service of the same name.</summary>
internal sealed record SlotOutputs
{
    // An older stack has only the short form, and does not say what follows from it.
    private readonly bool? _seed, _balanced;

    /// <summary>E.g. <c>es-a1</c> or <c>es-hot-a1</c>.</summary>
    public required string Name { get; init; }

    /// <summary>Availability zone, e.g. <c>us-east-1a</c>.</summary>
    public required string Zone { get; init; }

    public required bool MasterEligible { get; init; }

    /// <summary>Value of <c>node.roles</c>; empty means all of Elasticsearch's default roles.</summary>
    public required IReadOnlyList<string> Roles { get; init; }

    public required string InstanceType { get; init; }

    public required string VolumeId { get; init; }

    /// <summary>Name of the Auto Scaling group that keeps the slot's one instance.</summary>
    public required string AutoScalingGroup { get; init; }

    /// <summary>Private DNS name, e.g. <c>es-a1.quorum-local.internal</c>; the instance registers it itself.</summary>
    public required string HostName { get; init; }

    /// <summary>Private IPv4 address where it is known beforehand (embedded AWS); null on AWS.</summary>
    public string? Address { get; init; }

    public string Group { get => field ?? (HoldsData ? NodeGroup.Data : NodeGroup.Master); init; }

    /// <summary>No longer declared.</summary>
    public bool Leaving { get; init; }

    /// <inheritdoc cref="SlotSpec.Seed"/>
    public bool Seed { get => _seed ?? MasterEligible; init => _seed = value; }

    /// <inheritdoc cref="SlotSpec.Balanced"/>
    public bool Balanced { get => _balanced ?? HoldsData; init => _balanced = value; }

    /// <summary>In GiB. Like IOPS and throughput, it is 0 in a stack that is older than this output.</summary>
    public int VolumeSize { get; init; }

    public int VolumeIops { get; init; }

    public int VolumeThroughput { get; init; }

    /// <inheritdoc cref="SlotSpec.HeapMiB"/>
    public int? HeapMiB { get; init; }

    /// <inheritdoc cref="SlotSpec.Attributes"/>
    public IReadOnlyDictionary<string, string> Attributes { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    public bool HoldsData => NodeRole.HoldsData(Roles);
}

/// <summary>Turns the outputs of the Pulumi program into a typed record, for a graph and for a stack alike.</summary>
internal static class OutputsReader
{
    /// <exception cref="StageException">An output is missing: the stack was made by another version of the program.</exception>
    public static InfraOutputs Read(JsonElement outputs)
    {
        try
        {
            return outputs.Deserialize<InfraOutputs>(JsonSerializerOptions.Web)! with { BalancerAddress = null };
        }
        catch (JsonException missing)
        {
            throw new StageException(
                $"The stack's outputs do not match the program in infra/: {missing.Message}",
                $"if you changed that program, check that it still exports all of Quorum's outputs; "
                    + $"to update the outputs, run {Advice.ProvisionInfra}",
                missing);
        }
    }
}
