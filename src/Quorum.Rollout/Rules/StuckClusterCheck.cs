using Quorum.Foundation;
using Quorum.Rollout.Observing;

namespace Quorum.Rollout.Rules;

/// <summary>
/// Detects when the cluster cannot become green by itself, so that the roll halts early. Otherwise the roll would wait for hours while it
/// holds the cluster's lock, which blocks a restore.
/// </summary>
internal static class StuckClusterCheck
{
    /// <summary>
    /// Returns how long to wait before concluding that the cluster cannot become green. The master needs this time to find the shards on a
    /// node that has just joined.
    /// </summary>
    public static TimeSpan GracePeriod(Finding why, Policy policy) =>
        why.Patience > TimeSpan.Zero ? why.Patience : policy.StaleReadWindow * 2;

    /// <param name="waitReason">The condition that currently blocks the roll.</param>
    /// <returns>The reason to halt, or null if the condition may clear by itself.</returns>
    public static Finding? FindHaltReason(Finding? waitReason, RollView view)
    {
        if (waitReason?.Name != AllRules.Green.Name || AwaitsANode(view)) return null;

        return Disabled(view) ?? (view.Cluster.IsStill ? LostShard(view) : null) ?? UnassignableCopies(view);
    }

    /// <summary>
    /// Returns the shards whose missing copies keep the roll waiting, and whose refusal would last. It omits those that an upgrade, a
    /// shrink, a move of the same shard or the end of Quorum's own drain may still help.
    /// </summary>
    public static IEnumerable<ShardView> AwaitedShards(RollView view)
    {
        if (AwaitsANode(view) || !MayHalt(view) || NodeNames.IsDraining(view.Cluster.Settings)) return [];

        return view.Cluster.Shards.Where(shard =>
            shard is { Unassigned: > 0, IsMoving: false, AwaitsItsData: false }
            && shard.Placed == shard.Started
            && !ClusterRules.OnlyOlderNodesAreFree(view, shard)
            && !IlmWork.IsPartOfAShrink(view.Cluster, shard.Index));
    }

    /// <summary>An upgrade creates new slots only at its end, so they cannot help before.</summary>
    private static bool AwaitsANode(RollView view) => !(view.IsVersionChange ? view.Away - view.Missing : view.Away).IsEmpty;

    /// <summary>A restart that is still to come may let the copies start, as when a rollback restores a node attribute.</summary>
    private static bool MayHalt(RollView view)
    {
        var isRollback = view.Record.Direction == RollDirection.Back || view.Policy.TakesBack;
        var mayHelp = isRollback ? view.Outdated : (view.Unfit & view.Outdated) | NodeRules.BesideTheirData(view, view.Outdated);
        return mayHelp.IsEmpty && !view.Policy.SkipRules.Contains(PlacementRules.Name);
    }

    private static Finding? Disabled(RollView view)
    {
        var isSkipped = view.Policy.SkipRules.Contains(ClusterRules.NoLeftoversName);
        if (isSkipped || view.Cluster.Shards.All(shard => shard.Unassigned == 0)) return null;

        return ClusterRules.Disabled(view) is { } setting ? new(ClusterRules.NoLeftoversName, setting.Text, setting.WayOut) : null;
    }

    private static Finding? LostShard(RollView view)
    {
        var lost = view.Cluster.Shards.FirstOrDefault(shard => shard.AwaitsItsData);
        if (lost is null) return null;

        return new(
            "shard-lost",
            $"every slot is in the cluster, but shard {lost} is lost, so the cluster cannot become green",
            $"to see how to recover the shard, run {Advice.Status}");
    }

    private static Finding? UnassignableCopies(RollView view)
    {
        var constrained = MayHalt(view) ? PlacementRules.FindUnderReplicated(view) : PlacementRules.FindSwitchedOff(view);
        if (constrained is null || IlmWork.IsPartOfAShrink(view.Cluster, constrained.Index)) return RefusedCopy(view);

        return new(
            PlacementRules.Name,
            $"some shard copies of {constrained.Index} cannot be allocated to any node: {constrained.Why}",
            $"{PlacementRules.ResetAdvice(constrained)}, then {Advice.Rerun}");
    }

    private static Finding? RefusedCopy(RollView view)
    {
        if (view.Memory.Refusal is not { } refusal || !AwaitedShards(view).Any(refusal.Shard.IsSameShard)) return null;

        return new(
            PlacementRules.Name,
            $"no node may take the missing copy of shard {refusal.Shard}: {refusal.Explanation}",
            $"{RuleAdvice.For(refusal, view)}, then {Advice.Rerun}")
        {
            Patience = refusal.IsAboutRoom ? view.Policy.ShortBudget : TimeSpan.Zero,
            AwaitsWork = refusal.IsAboutRoom,
        };
    }
}
