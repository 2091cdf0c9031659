using Quorum.Foundation;

namespace Quorum.Rollout.Rules;

/// <summary>
/// Finds out when waiting for a green cluster cannot help. Such a wait would hide the cause for hours, and keep the
/// lock from a restore.
/// </summary>
internal static class HopelessWait
{
    /// <summary>A node that has just joined may not have been asked for its copies yet.</summary>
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
            $"every slot is in the cluster, but shard {lost} is lost, so the cluster does not become green",
            $"{Advice.Status} says how to get it back");
    }

    private static Finding? CopiesWithoutAPlace(RollView view)
    {
        // The way back may bring the attributes that a filter asks for.
        var goesBack = view.Record.Direction == RollDirection.Back || view.Policy.TakesBack;
        if (goesBack || view.Policy.SkipRules.Contains(PlacementRules.Name)) return null;

        var cramped = PlacementRules.FindLacking(view);
        if (cramped is null || view.Cluster.Shrinking.Contains(cramped.Index)) return null;

        return new(
            PlacementRules.Name,
            $"copies of {cramped.Index} have no node that may take them: {cramped.Why}",
            $"{PlacementRules.HowToFree(cramped)}, then {Advice.Again}");
    }
}
