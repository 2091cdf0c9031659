using Quorum.Foundation;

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
    public static TimeSpan GracePeriod(Policy policy) => policy.StaleReadWindow * 2;

    /// <param name="waitReason">The condition that currently blocks the roll.</param>
    /// <returns>The reason to halt, or null if the condition may clear by itself.</returns>
    public static Finding? FindHaltReason(Finding? waitReason, RollView view)
    {
        if (waitReason?.Name != AllRules.Green.Name || !view.Away.IsEmpty || !view.Cluster.IsStill) return null;

        return LostShard(view) ?? UnassignableCopies(view);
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
        // Do not halt a rollback. It may restore the node attributes that an allocation filter requires, which lets the shards start.
        var isRollback = view.Record.Direction == RollDirection.Back || view.Policy.TakesBack;
        if (isRollback || view.Policy.SkipRules.Contains(PlacementRules.Name)) return null;

        var constrained = PlacementRules.FindUnderReplicated(view);
        if (constrained is null || view.Cluster.Shrinking.Contains(constrained.Index)) return null;

        return new(
            PlacementRules.Name,
            $"some shard copies of {constrained.Index} cannot be allocated to any node: {constrained.Why}",
            $"{PlacementRules.ResetAdvice(constrained)}, then {Advice.Rerun}");
    }
}
