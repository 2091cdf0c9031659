using System.Collections.Immutable;

namespace Quorum.Rollout.Rules;

/// <summary>Every rule, in the order in which they are asked: what refuses for good comes before what only waits.</summary>
internal static class AllRules
{
    private static readonly Func<Policy, TimeSpan>
        NoWait = _ => TimeSpan.Zero,
        ShortWait = policy => policy.ShortBudget,
        Recovery = policy => policy.RecoveryBudget,
        BackgroundWork = policy => policy.BackgroundWorkBudget;

    /// <summary>Whether what was restarted came back with its data.</summary>
    internal static readonly RollRule SameNode = new(
        "same-node", "a restarted slot has a new node id, which means that it is not using its previous data", NoWait, NodeRules.SameNode);

    internal static readonly RollRule PlannedRoles = new(
        "planned-roles",
        "a slot that this roll restarted reports different master or data roles than planned (not checked in a rollback)",
        NoWait,
        NodeRules.PlannedRoles);

    internal static readonly RollRule KeepsShards = new(
        ShardRules.Name,
        "a shard copy fails to start on a slot, or a restarted slot's new node attributes fail an allocation filter of its indices",
        NoWait,
        ShardRules.KeepsShards);

    /// <summary>The only rule that concerns a slot that is down anyway.</summary>
    internal static readonly RollRule UpgradePath = new(
        "upgrade-path",
        "a slot would be downgraded, skip a major version, or make another version change that Quorum lists as unsafe",
        NoWait,
        NodeRules.UpgradePath);

    internal static readonly RollRule GracefulStop = new(
        "graceful-stop",
        "a node that this roll stopped exited with code 137 or exceeded the stop timeout (not checked in a rollback)",
        NoWait,
        NodeRules.GracefulStop);

    /// <summary>Whether the cluster has recovered.</summary>
    internal static readonly RollRule Green = new(
        "green",
        "the cluster is not green; during an upgrade, yellow is accepted if the unassigned replicas need more nodes to be upgraded",
        Recovery,
        ClusterRules.Green)
    {
        AwaitsWork = true,
    };

    public static readonly ImmutableArray<RollRule> InOrder =
    [
        new("same-cluster", "the nodes report a different cluster UUID than when the cluster formed", NoWait, ClusterRules.SameCluster)
        {
            CanBeSwitchedOff = false,
        },
        SameNode,
        PlannedRoles,
        KeepsShards,
        UpgradePath,
        new(
            "ha-cluster",
            "the cluster has fewer than three master-eligible slots, or has only one zone",
            NoWait,
            TopologyRules.HighlyAvailable),
        new(
            ClusterRules.NoLeftoversName,
            "someone else has left a setting that blocks the roll, a voting exclusion or a shutdown record, or is draining a slot",
            NoWait,
            ClusterRules.NoLeftovers),
        new(
            PlacementRules.Name,
            "an index's `allocation.enable`, a filter, a tier preference or `total_shards_per_node` "
                + "would leave a shard copy unassigned after a restart",
            NoWait,
            (view, _) => view.CannotReturn),
        GracefulStop,
        new("capacity", "a slot that would restart has no ACTIVE ECS instance with a connected agent", ShortWait, NodeRules.Capacity),
        Green,
        new("pending-tasks", "the master has more than 20 pending tasks", ShortWait, ClusterRules.PendingTasks),
        new("one-zone", "slots in more than one zone would be down at the same time", Recovery, TopologyRules.OneZone),
        new(
            "voters-under-half",
            "restarting a master-eligible slot would leave at least half of the voting nodes down, "
                + "or Elasticsearch has yet to add a master-eligible node back to the voting configuration",
            ShortWait,
            TopologyRules.VotersUnderHalf),
        new(
            CopyRules.ZeroReplicasName,
            "an index without replicas, other than a mounted snapshot, has a shard on a slot that is to restart",
            NoWait,
            CopyRules.ZeroReplicas),
        new(
            "copy-outside-set",
            "all started in-sync copies of a shard are on slots that would restart together, **even if the cluster is green**",
            ShortWait,
            CopyRules.CopyOutsideSet),
        new("tier-keeps-a-member", "a tier has several nodes, and all would restart together", ShortWait, TopologyRules.TierKeepsMember),
        new(
            "wait-for-active-shards",
            "an index would have fewer active shard copies than its setting `index.write.wait_for_active_shards` requires",
            NoWait,
            CopyRules.WaitForActiveShards),
        new(
            "disk-low-watermark",
            "a data disk is above the low watermark, or the cluster refuses to report the disks",
            NoWait,
            NodeRules.DiskLowWatermark),
        new(
            WorkRules.SnapshotRuleName,
            "a slot that would restart has a primary shard that a running snapshot still needs (not checked by `Rollback`)",
            BackgroundWork,
            WorkRules.NoSnapshotRunning)
        {
            AwaitsWork = true,
        },
        new("no-ilm-shrink", "ILM is shrinking an index that has a copy on a slot that would restart", BackgroundWork, WorkRules.NoShrink)
        {
            AwaitsWork = true,
        },
    ];

    /// <summary>The first rule that stands against taking <paramref name="set"/> down now; null when none does.</summary>
    public static Finding? Check(RollView view, SlotSet set)
    {
        foreach (var rule in InOrder)
        {
            if (rule.Check(view, set) is { } finding) return finding;
        }
        return null;
    }
}
