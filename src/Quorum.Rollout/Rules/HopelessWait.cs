using Quorum.Foundation;

namespace Quorum.Rollout.Rules;

/// <summary>
/// Detects when the cluster cannot become green by itself. Waiting would then hide the cause for hours, and hold the lock that a restore
/// needs.
/// </summary>
internal static class HopelessWait
{
    /// <summary>Returns a short grace period, because the master may not yet have found the shards on a node that just joined.</summary>
    public static TimeSpan Patience(Policy policy) => policy.StaleReadWindow * 2;

    /// <param name="awaited">What the roll would wait for.</param>
    /// <returns>Null when waiting may help.</returns>
    public static Finding? InsteadOf(Finding? awaited, RollView view)
    {
        if (awaited?.Name != AllRules.Green.Name || !view.Away.IsEmpty || !view.Cluster.IsStill) return null;

        return LostShard(view) ?? CopiesWithoutAPlace(view);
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

    private static Finding? CopiesWithoutAPlace(RollView view)
    {
        // A rollback may restore the node attributes that a filter requires.
        var isRollback = view.Record.Direction == RollDirection.Back || view.Policy.TakesBack;
        if (isRollback || view.Policy.SkipRules.Contains(PlacementRules.Name)) return null;

        var cramped = PlacementRules.FindLacking(view);
        if (cramped is null || view.Cluster.Shrinking.Contains(cramped.Index)) return null;

        return new(
            PlacementRules.Name,
            $"some shard copies of {cramped.Index} cannot be allocated to any node: {cramped.Why}",
            $"{PlacementRules.HowToFree(cramped)}, then {Advice.Again}");
    }
}
