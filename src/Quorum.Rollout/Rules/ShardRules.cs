using Quorum.Foundation;
using Quorum.Rollout.Observing;
using static Quorum.Rollout.Rules.RuleAdvice;

namespace Quorum.Rollout.Rules;

/// <summary>
/// Checks that a restarted slot can still hold the shards that it held before. Green health does not prove this, because Elasticsearch can
/// move those shards to nodes that have not restarted yet.
/// </summary>
internal static class ShardRules
{
    public const string Name = "keeps-shards";

    public const string TryAgain = "correct the cause, then POST /_cluster/reroute?retry_failed=true";

    public static Obstacle? KeepsShards(RollView view, SlotSet set)
    {
        // Never halt a running rollback here. Otherwise the remaining slots would keep the faulty revision.
        if (view.Record.Direction == RollDirection.Back && !view.Outdated.IsEmpty) return null;

        var rejectingSlots = view.Unfit & view.Up;
        return rejectingSlots.IsEmpty ? view.WouldLose : DescribeRejection(view, rejectingSlots.First);
    }

    /// <summary>Returns the slots on which a shard copy failed to start, or which no longer match a shard's allocation filter.</summary>
    public static SlotSet RejectingSlots(RollView view)
    {
        if (view.Policy.SkipRules.Contains(Name)) return SlotSet.Empty;

        var failed = FailedShards(view).Aggregate(SlotSet.Empty, (slots, shard) => slots | shard.Failure!.FailedSlots);
        var excluded = view.Record.Held.IsEmpty
            ? SlotSet.Empty
            : view.Cluster.Joined.Where(slot => FindExcludingFilter(view, slot) is not null);
        return (failed | excluded) & view.Cluster.Joined;
    }

    /// <summary>
    /// Returns the shards with a failed copy. Returns none with <c>--skip-rules green</c>, because the user has then accepted missing
    /// copies.
    /// </summary>
    public static IEnumerable<ShardView> FailedShards(RollView view) =>
        view.Cluster.Health == HealthStatus.Green || view.Policy.SkipRules.Contains(AllRules.Green.Name)
            ? []
            : view.Cluster.Shards.Where(shard => shard.Failure is not null);

    /// <summary>
    /// Returns the allocation filters that currently allow shards on this slot, each with one of those shards as an example.
    /// </summary>
    public static IEnumerable<(AllocationFilter Filter, ShardView Shard)> AllowingFilters(ClusterSnapshot cluster, int slot)
    {
        if (cluster.Nodes[slot] is not { } node) return [];

        var hostedShards = cluster.Shards.Where(shard => shard.Placed.Contains(slot));
        return Filters(cluster, hostedShards).Where(each => each.Filter.Admits(node));
    }

    private static IEnumerable<(AllocationFilter Filter, ShardView Shard)> Filters(
        ClusterSnapshot cluster, IEnumerable<ShardView> shards)
    {
        var indexFilters = shards
            .Where(shard => shard.Filter is not null)
            .Select(shard => (Filter: shard.Filter!, Shard: shard));
        var clusterFilters = cluster.Filter is { } filter ? shards.Take(1).Select(shard => (Filter: filter, Shard: shard)) : [];
        return indexFilters.DistinctBy(each => each.Filter.Key).Concat(clusterFilters);
    }

    private static (AllocationFilter Filter, ShardView Shard)? FindExcludingFilter(RollView view, int slot)
    {
        var previousFilterKeys = view.Record.HeldBy(slot);
        if (previousFilterKeys.Length == 0) return null;

        foreach (var each in Filters(view.Cluster, view.Cluster.Shards))
        {
            var admittedBefore = previousFilterKeys.Contains(each.Filter.Key);
            if (admittedBefore && !each.Filter.AdmitsAttributesOf(view.Cluster.Nodes[slot]!)) return each;
        }

        return null;
    }

    private static Obstacle DescribeRejection(RollView view, int slot)
    {
        var runsNewRevision = view.Record.Direction == RollDirection.Forward
            && view.Record.TouchedSlots.Contains(slot)
            && !view.Goal.Refreshes;
        var state = runsNewRevision ? "joined with the new revision" : "is in the cluster";
        var messageStart = $"{view.NameOf(slot)} {state}, but cannot take";
        var rollbackHint = runsNewRevision && view.MayGoBack && !view.Record.ChangesRoles ? $"; or roll back: {Advice.Rollback}" : "";

        if (FindExcludingFilter(view, slot) is { } exclusion)
        {
            return new(
                $"{messageStart} shards of {exclusion.Shard.Index} any more: "
                + $"the node does not match the index's allocation filter {exclusion.Filter}",
                FilterMismatchAdvice(exclusion.Shard) + rollbackHint);
        }

        var shard = FailedShards(view).First(each => each.Failure!.FailedSlots.Contains(slot));
        return new(
            $"{messageStart} shard {shard}: {shard.Failure!.Reason}",
            $"if a file or plugin is missing, add it to images/elasticsearch, then run {Advice.Deploy}{rollbackHint}\n"
                + $"if nothing is missing from the image, {TryAgain}");
    }

    /// <summary>
    /// Finds a shard whose allocation filter would not match its slot's new node attributes, so that the roll is refused before any slot
    /// restarts.
    /// </summary>
    public static Obstacle? FindPlannedFilterMismatch(RollView view)
    {
        foreach (var slot in view.Outdated)
        {
            var planned = view.Goal.Slots[slot];
            if (planned.Attributes is null) continue;

            foreach (var (filter, shard) in AllowingFilters(view.Cluster, slot))
            {
                if (filter.Admits(planned, view.Cluster.Nodes[slot])) continue;

                return new(
                    $"{planned.Name} holds shard {shard}, but its new node.attr settings would not match {filter}",
                    FilterMismatchAdvice(shard));
            }
        }

        return null;
    }

    private static string FilterMismatchAdvice(ShardView shard) =>
        $"keep the node attribute's old value, or first change the index's allocation filter (PUT /{shard.Index}/_settings) "
            + $"so that it allows both the old and the new value; then run {Advice.Deploy}; {OrSkip(Name)}";
}
