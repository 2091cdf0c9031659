using Quorum.Rollout.Observing;
using Quorum.Rollout.Rules;

namespace Quorum.Rollout.Cases;

/// <summary>
/// Finds the long moves that keep a set's copies from returning. A copy that returns takes seconds, and until then its shard has one
/// copy too few. So these moves are cancelled, and Elasticsearch begins them again afterwards.
/// </summary>
internal static class MovesInTheWay
{
    /// <summary>A shorter move is waited for.</summary>
    private static readonly TimeSpan LongMove = TimeSpan.FromMinutes(2);

    /// <summary>Elasticsearch gets this long to begin the recoveries by itself.</summary>
    private static readonly TimeSpan Start = TimeSpan.FromSeconds(30);

    /// <summary>It is done once for a set, because a copy may also be missing for a reason that no cancel cures.</summary>
    public static Decision? AreCancelled(RollView view)
    {
        var (memory, cluster, set) = (view.Memory, view.Cluster, view.Record.OpenSet);
        if (memory.CancelledAt > memory.OpenedAt || view.Now - memory.LastActionAt < Start || cluster.InFlightFetches > 0) return null;

        var copies = cluster.Shards.SelectMany(shard => shard.Copies);
        if (copies.Any(copy => copy.State == CopyState.Initializing && set.Contains(copy.Slot))) return null;

        var targets = SlotSet.Of(Of(view).Select(move => move.Slot));
        return targets.IsEmpty ? null : new(DecisionKind.CancelMoves, targets);
    }

    /// <summary>
    /// A replica's move outlasts the stop of its source, and the shard lacks that copy until the move ends. A source that may
    /// not hold the shard any more, such as a hot node, could not take it back.
    /// </summary>
    public static IEnumerable<Arrival> OutlastingAStopOf(RollView view, SlotSet set) =>
        from shard in view.Cluster.Shards
        where shard.IsMoving
        from copy in shard.Copies
        where copy is { Primary: false, Target: >= 0 } && set.Contains(copy.Slot) && PlacementRules.MayHold(view, shard, copy.Slot)
        select new Arrival(shard.Index, shard.Number, copy.Target!.Value);

    /// <summary>A node sends two copies at a time and receives two, and moves count among them.</summary>
    public static List<Arrival> Of(RollView view)
    {
        var shards = view.Cluster.Shards;
        var needed = SlotSet.Of(shards.Where(shard => shard is { Unassigned: > 0, PrimarySlot: >= 0 }).Select(shard => shard.PrimarySlot));
        var moves =
            from shard in shards
            where !needed.IsEmpty && shard.IsMoving
            from copy in shard.Copies
            where copy.Target is >= 0 and var target && (needed.Contains(shard.PrimarySlot) || view.Record.OpenSet.Contains(target))
            select (shard, Slot: copy.Target!.Value);
        var outlasting =
            from shard in shards
            from copy in shard.Copies
            where copy is { Primary: false, State: CopyState.Initializing }
            where view.Memory.Outlasting.Contains(new(shard.Index, shard.Number, copy.Slot))
            select (shard, copy.Slot);
        var longOnes = moves.Concat(outlasting).Where(move => IsLong(view, move.Slot, move.shard.Bytes));
        return [.. longOnes.Select(move => new Arrival(move.shard.Index, move.shard.Number, move.Slot))];
    }

    /// <summary>Returns true when a slot needs long to receive these bytes.</summary>
    public static bool IsLong(RollView view, int slot, long bytes) =>
        view.Cluster.Nodes[slot]?.CopyRate is { } rate && bytes > rate * LongMove.TotalSeconds;
}
