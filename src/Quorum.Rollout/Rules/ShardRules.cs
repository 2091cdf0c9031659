using Quorum.Foundation;
using static Quorum.Rollout.Rules.WaysOut;

namespace Quorum.Rollout.Rules;

/// <summary>Whether slots can hold what they held. Health does not tell: other nodes may take the copies, until none is left.</summary>
internal static class ShardRules
{
    public const string Name = "keeps-shards";

    public const string TryAgain = "correct the cause, then POST /_cluster/reroute?retry_failed=true";

    public static Obstacle? KeepsShards(RollView view, SlotSet set)
    {
        // Halting half way back would leave two revisions.
        if (view.Record.Direction == RollDirection.Back && !view.Outdated.IsEmpty) return null;
        return (view.Unfit & view.Up) is { IsEmpty: false } unfit ? CannotTake(view, unfit.First) : view.WouldLose;
    }

    /// <summary>Slots that cannot take a shard: its copy failed there, or a filter that admitted them does so no longer.</summary>
    public static SlotSet Unfit(RollView view)
    {
        if (view.Policy.SkipRules.Contains(Name)) return SlotSet.Empty;
        var failed = Failed(view).Aggregate(SlotSet.Empty, (slots, shard) => slots | shard.Failure!.On);
        var barred = view.Record.Held.IsEmpty ? SlotSet.Empty : view.Cluster.Joined.Where(slot => Barring(view, slot) is not null);
        return (failed | barred) & view.Cluster.Joined;
    }

    /// <summary>Who rolls a cluster that is not green has accepted the copies that it lacks.</summary>
    public static IEnumerable<ShardView> Failed(RollView view) =>
        view.Cluster.Health == HealthStatus.Green || view.Policy.SkipRules.Contains(AllRules.Green.Name)
            ? []
            : view.Cluster.Shards.Where(shard => shard.Failure is not null);

    /// <summary>The filters that let the slot hold what it holds now, each with one of those shards.</summary>
    public static IEnumerable<(AllocationFilter Filter, ShardView Shard)> Admitting(ClusterSnapshot cluster, int slot) =>
        cluster.Nodes[slot] is { } node
            ? Filters(cluster, cluster.Shards.Where(shard => shard.Placed.Contains(slot))).Where(each => each.Filter.Admits(node))
            : [];

    private static IEnumerable<(AllocationFilter Filter, ShardView Shard)> Filters(ClusterSnapshot cluster, IEnumerable<ShardView> shards)
    {
        var own = shards.Where(shard => shard.Filter is not null).Select(shard => (Filter: shard.Filter!, Shard: shard));
        var common = cluster.Filter is { } filter ? shards.Take(1).Select(shard => (Filter: filter, Shard: shard)) : [];
        return own.DistinctBy(each => each.Filter.Key).Concat(common);
    }

    private static (AllocationFilter Filter, ShardView Shard)? Barring(RollView view, int slot)
    {
        var held = view.Record.HeldBy(slot);
        if (held.Length == 0) return null;
        foreach (var each in Filters(view.Cluster, view.Cluster.Shards))
        {
            if (held.Contains(each.Filter.Key) && !each.Filter.AdmitsAttributesOf(view.Cluster.Nodes[slot]!)) return each;
        }
        return null;
    }

    private static Obstacle CannotTake(RollView view, int slot)
    {
        var isNew = view.Record.Direction == RollDirection.Forward && view.Record.TouchedSlots.Contains(slot) && !view.Goal.Refreshes;
        var what = $"{view.NameOf(slot)} {(isNew ? "joined with the new revision" : "is in the cluster")}, but cannot take";
        var orBack = isNew && view.MayGoBack && !view.Record.ChangesRoles ? $"; or go back: {Advice.Rollback}" : "";
        if (Barring(view, slot) is var (filter, barred))
            return new($"{what} {barred.Index} any more: it does not match {filter}", ChangeOneOfThem(barred) + orBack);
        var shard = Failed(view).First(each => each.Failure!.On.Contains(slot));
        return new(
            $"{what} shard {shard}: {shard.Failure!.Reason}",
            $"if a file or plugin is missing, add it to images/elasticsearch, then {Advice.Deploy}{orBack}\nelse {TryAgain}");
    }

    /// <summary>What the next revision would do is refused before the first slot is touched.</summary>
    public static Obstacle? WouldLose(RollView view)
    {
        foreach (var slot in view.Outdated)
        {
            if (view.Goal.Slots[slot] is not { Attributes: not null } planned) continue;
            foreach (var (filter, shard) in Admitting(view.Cluster, slot))
            {
                if (filter.Admits(planned, view.Cluster.Nodes[slot])) continue;
                return new(
                    $"{planned.Name} holds shard {shard}, but its new node.attr settings would not match {filter}", ChangeOneOfThem(shard));
            }
        }
        return null;
    }

    private static string ChangeOneOfThem(ShardView shard) =>
        $"keep the attribute as it was, or first change the filter (PUT /{shard.Index}/_settings) so that it admits both values; "
            + $"then {Advice.Deploy}; {OrSkip(Name)}";
}
