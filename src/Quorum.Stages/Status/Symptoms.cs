using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Rollout;
using Quorum.Rollout.Rules;
using Quorum.Secrets;

namespace Quorum.Status;

/// <summary>Holds everything that the <see cref="Diagnosis"/> is based on.</summary>
/// <param name="ParameterFile">The parameter file of this run's profile.</param>
internal sealed record Symptoms(string ClusterName, string ParameterFile, IReadOnlyList<SlotSymptoms> Slots)
{
    /// <summary>What this run's profile declares.</summary>
    public InfraConfig? Infra { get; init; }

    /// <summary>Null when ECS has answered.</summary>
    public string? WhyEcsIsUnread { get; init; }

    /// <summary>The UUID that the first deployment noted; null until it has ended.</summary>
    public string? FormedAs { get; init; }

    /// <summary>The UUID of the cluster that has a master; null when none was found.</summary>
    public string? Uuid { get; init; }

    /// <summary>Why no master was found.</summary>
    public string WhyAway { get; init; } = "";

    public HealthStatus Health { get; init; }

    /// <summary>How many nodes the master counts; null when it did not say.</summary>
    public int? Members { get; init; }

    /// <summary>
    /// What the list of nodes lacked; null when it was whole. With a partial list, no slot is known to be in or out.
    /// </summary>
    public string? Partial { get; init; }

    /// <summary>Another run holds the lock.</summary>
    public bool IsBeingChanged { get; init; }

    /// <summary>The changes that a run began or left behind, and that a deployment finishes.</summary>
    public IReadOnlyList<string> Unfinished { get; init; } = [];

    /// <summary>Elasticsearch's explanations, those of primaries first.</summary>
    public IReadOnlyList<UnassignedShards> Unassigned { get; init; } = [];

    /// <summary>An index whose settings keep copies off the nodes, or keep a roll from going on.</summary>
    public CrampedIndex? Cramped { get; init; }

    /// <summary>The indices that a restore has begun to mend, and has not finished.</summary>
    public IReadOnlyList<string> Mending { get; init; } = [];

    /// <summary>Indices that a full disk has blocked.</summary>
    public IReadOnlyList<string> ReadOnly { get; init; } = [];

    /// <summary>Which certificates end soon; null when none does.</summary>
    public string? Expiring { get; init; }

    /// <summary>Which certificates have expired and when, by the dates in SSM; null when none has.</summary>
    public (string What, Remedy WayOut)? Expired { get; init; }

    /// <summary>The step at which a rotation stands; null when none is under way.</summary>
    public RotationStep? Rotation { get; init; }

    /// <summary>The nodes that trust a CA that has been replaced.</summary>
    public IReadOnlyList<string> WithFormerCa { get; init; } = [];
}

/// <param name="IsLost">No node of the cluster has a copy.</param>
internal sealed record UnassignedShards(string Index, IReadOnlyList<string> Shards, bool IsLost, string Why)
{
    /// <summary>
    /// The feature that a system index belongs to; null for other indices. Only the whole feature can be restored.
    /// </summary>
    public string? Feature { get; init; }

    /// <summary>Says for each lost shard with an outdated copy where that is.</summary>
    public IReadOnlyList<string> Outdated { get; init; } = [];

    /// <summary>Elasticsearch no longer retries these copies.</summary>
    public bool IsGivenUp { get; init; }

    /// <summary>How many copies of a shard fit; null unless the index wants more.</summary>
    public int? MostCopies { get; init; }

    /// <summary>True for the index that holds the users and roles.</summary>
    public bool IsSecurityIndex => IsSecurity(Index);

    public static bool IsSecurity(string index) => index.StartsWith(".security-7", StringComparison.Ordinal);
}

internal enum SlotState { In, Stopped, WithoutInstance, Failing, Starting, Outside, Unknown }

internal sealed record SlotSymptoms(string Name, SlotState State)
{
    public bool IsMasterEligible { get; init; }

    public string Zone { get; init; } = "";

    public string InstanceType { get; init; } = "";

    /// <summary>Its node is in the cluster, even if ECS was told to stop it.</summary>
    public bool IsMember { get; init; }

    /// <summary>Null when the slot has a connected agent, or EC2 could not be read.</summary>
    public SlotMachine? Machine { get; init; }

    /// <summary>How it gets more memory; null unless it keeps failing for lack of that.</summary>
    public Remedy? MoreMemory { get; init; }

    /// <summary>It is stopped, and ECS has no service that could be asked to start it.</summary>
    public bool LacksService { get; init; }

    /// <summary>What ECS or the node's log says of a slot that is not in the cluster.</summary>
    public string? Cause { get; init; }

    /// <summary>The UUID of the cluster that its data belongs to; null when that is not known.</summary>
    public string? DataOf { get; init; }

    /// <summary>Its node says that it has never been in a cluster.</summary>
    public bool IsEmpty { get; init; }

    /// <summary>True for the data node that started last.</summary>
    public bool IsYoungest { get; init; }

    /// <summary>Its disk is above the low watermark.</summary>
    public bool IsFull { get; init; }

    /// <summary>Its volume is a folder on this machine's disk.</summary>
    public bool IsOnAFolder { get; init; }

    /// <summary>The size of its volume in GiB.</summary>
    public int VolumeSize { get; init; }

    /// <summary>Its file system is still smaller than its volume.</summary>
    public bool IsGrowing { get; init; }

    /// <summary>The node group that sets its volume's size; null when the parameter <c>VolumeSize</c> does.</summary>
    public string? SizedBy { get; init; }
}
