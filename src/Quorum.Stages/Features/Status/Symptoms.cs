using Quorum.Base.Cluster.Security;
using Quorum.Base.Running;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Rules;

namespace Quorum.Features.Status;

/// <summary>Holds everything that the <see cref="Diagnosis"/> is based on.</summary>
/// <param name="ParameterFile">The parameter file of this run's profile.</param>
internal sealed record Symptoms(string ClusterName, string ParameterFile, IReadOnlyList<SlotSymptoms> Slots)
{
    /// <summary>The infrastructure settings of this run's profile.</summary>
    public InfraConfig? Infra { get; init; }

    /// <summary>The reason why ECS could not be read, or null if it responded.</summary>
    public string? EcsReadError { get; init; }

    /// <summary>True if a node is outside the cluster, and this run's role may not read the logs that would say why.</summary>
    public bool AreLogsDenied { get; init; }

    /// <summary>The cluster UUID that the first deployment recorded, or null if that deployment has not finished.</summary>
    public string? BootstrappedUuid { get; init; }

    /// <summary>The cluster UUID that Elasticsearch reports now, or null if no elected master was found.</summary>
    public string? CurrentUuid { get; init; }

    /// <summary>Why no master was found.</summary>
    public string WhyUnreachable { get; init; } = "";

    public HealthStatus Health { get; init; }

    /// <summary>The number of nodes that the master reports, or null if unknown.</summary>
    public int? MemberCount { get; init; }

    /// <summary>
    /// The reason why Elasticsearch returned an incomplete node list, or null if the list is complete. A slot that is missing from an
    /// incomplete list may still be in the cluster.
    /// </summary>
    public string? WhyNodeListPartial { get; init; }

    /// <summary>Another run holds the lock.</summary>
    public bool IsBeingChanged { get; init; }

    /// <summary>The changes that an earlier run left unfinished, and that a deployment will finish.</summary>
    public IReadOnlyList<string> UnfinishedChanges { get; init; } = [];

    /// <summary>Elasticsearch's allocation explanations for unassigned shards, with primaries first.</summary>
    public IReadOnlyList<UnassignedShards> Unassigned { get; init; } = [];

    /// <summary>An index whose settings prevent shard copies from being allocated, or a roll from continuing.</summary>
    public ConstrainedIndex? Constrained { get; init; }

    /// <summary>The settings that disable the cluster, except for one that a roll has set.</summary>
    public IReadOnlyList<DisablingSetting> Disabling { get; init; } = [];

    /// <summary>The indices that a restore has started but not finished repairing.</summary>
    public IReadOnlyList<string> UnfinishedRepairs { get; init; } = [];

    /// <summary>The declared indices that clients cannot use.</summary>
    public IReadOnlyList<DiagnosedProblem> IndexFaults { get; init; } = [];

    /// <summary>Indices that a full disk has blocked.</summary>
    public IReadOnlyList<string> ReadOnlyIndices { get; init; } = [];

    /// <summary>A description of the certificates that expire soon, or null if there are none.</summary>
    public string? ExpiringCertificates { get; init; }

    /// <summary>The certificates that have expired according to the dates in SSM, and the next step. Null if none has expired.</summary>
    public (string What, Remedy Remedy)? ExpiredCertificates { get; init; }

    /// <summary>The current step of a secret rotation, or null if no rotation is in progress.</summary>
    public RotationStep? Rotation { get; init; }

    /// <summary>The nodes that trust a CA that has been replaced.</summary>
    public IReadOnlyList<string> NodesWithPreviousCa { get; init; } = [];

    /// <summary>Names the command in the reason, because the nightly workflow's issue shows the reason without the advice.</summary>
    /// <param name="slot">Null for all slots.</param>
    public string WithLogsHint(string why, string? slot = null)
    {
        var logs = slot is null ? Advice.Logs : Advice.Logs.With("--logs-of", slot);
        return AreLogsDenied ? $"{why}; this role may not read the nodes' logs, but the deploy role may: {logs}" : why;
    }
}

/// <param name="IsLost">No node of the cluster has a copy.</param>
internal sealed record UnassignedShards(string Index, IReadOnlyList<string> Shards, bool IsLost, string Why)
{
    /// <summary>
    /// The feature that a system index belongs to, or null for other indices. A system index can be restored only with its entire feature
    /// state.
    /// </summary>
    public string? Feature { get; init; }

    /// <summary>The locations of outdated copies of the lost shards.</summary>
    public IReadOnlyList<string> StaleCopies { get; init; } = [];

    /// <summary>True if Elasticsearch has stopped retrying the allocation of these copies.</summary>
    public bool HasExhaustedRetries { get; init; }

    /// <summary>If the index has too many replicas, the number of nodes that can hold a copy of its shards. Otherwise null.</summary>
    public int? MaxCopies { get; init; }

    /// <summary>True for the index that holds the users and roles.</summary>
    public bool IsSecurityIndex => IsSecurity(Index);

    public static bool IsSecurity(string index) => index.StartsWith(".security-7", StringComparison.Ordinal);
}

internal enum SlotState { Joined, Stopped, WithoutInstance, Failing, Starting, NotJoined, Unknown }

internal sealed record SlotSymptoms(string Name, SlotState State)
{
    public bool IsMasterEligible { get; init; }

    public string Zone { get; init; } = "";

    public string InstanceType { get; init; } = "";

    /// <summary>True if the slot's node is in the cluster, even if ECS has been instructed to stop it.</summary>
    public bool IsMember { get; init; }

    /// <summary>
    /// The state of the slot's instance and volumes. It is set only if the ECS agent is disconnected or the volume is impaired. Null if EC2
    /// could not be read.
    /// </summary>
    public SlotMachine? Machine { get; init; }

    /// <summary>Advice on giving the slot more memory. Null unless the slot keeps running out of memory.</summary>
    public Remedy? MemoryRemedy { get; init; }

    /// <summary>True if the slot is stopped and has no ECS service.</summary>
    public bool LacksService { get; init; }

    /// <summary>The reason why the slot is not in the cluster, from ECS or the node's log.</summary>
    public string? Cause { get; init; }

    /// <summary>The UUID of the cluster that the slot's data belongs to, or null if unknown.</summary>
    public string? DataClusterUuid { get; init; }

    /// <summary>True if the slot's node reports that it has never been in a cluster.</summary>
    public bool HasNeverJoined { get; init; }

    /// <summary>True for the data node that started last.</summary>
    public bool IsLastStarted { get; init; }

    /// <summary>True if the slot's disk usage is above the low watermark.</summary>
    public bool IsDiskFull { get; init; }

    /// <summary>True if the slot's volume is a folder on this machine's disk.</summary>
    public bool UsesLocalFolder { get; init; }

    /// <summary>The size of the slot's volume in GiB.</summary>
    public int VolumeSize { get; init; }

    /// <summary>True if the slot's file system has not yet grown to the size of its volume.</summary>
    public bool IsResizePending { get; init; }

    /// <summary>The node group that sets the slot's volume size, or null if the <c>VolumeSize</c> parameter sets it.</summary>
    public string? SizingGroup { get; init; }
}
