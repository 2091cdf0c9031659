using Quorum.Rollout.Observing;
using Quorum.Rollout.Rules;

namespace Quorum.Rollout.Cases;

/// <summary>
/// Finds the long moves that hold back a missing copy: one that returns after a restart, or the replica of a new index. Such a copy
/// takes seconds, and until then its shard has one too few. So these moves are cancelled, and Elasticsearch begins them again afterwards.
/// </summary>
internal static class MovesInTheWay
{
    /// <summary>By default a node sends this many copies at a time, and receives as many.</summary>
    private const int RecoveriesPerNode = 2;

    /// <summary>A shorter move is waited for.</summary>
    private static readonly TimeSpan LongMove = TimeSpan.FromMinutes(2);

    /// <summary>Elasticsearch gets this long to begin the recoveries by itself.</summary>
    private static readonly TimeSpan Start = TimeSpan.FromSeconds(30);

    public static Decision? AreCancelled(RollView view)
    {
        var longOnes = view.Memory.BytesLeft is { } left ? LongOnes(view, left) : [];
        var targets = SlotSet.Of(longOnes.Concat(MovesDuringAStop.OfLastCopies(view)).Select(move => move.Slot));
        return targets.IsEmpty ? null : new(DecisionKind.CancelMoves, targets);
    }

    /// <summary>Returns the moves in the way that are far from their end.</summary>
    /// <param name="bytesLeft">What each shard's recoveries must still copy.</param>
    public static IEnumerable<Arrival> LongOnes(RollView view, IReadOnlyDictionary<string, long> bytesLeft) => Of(view).Where(move =>
        bytesLeft.GetValueOrDefault($"[{move.Index}][{move.Shard}]") > view.Cluster.Nodes[move.Slot]?.CopyRate * LongMove.TotalSeconds);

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

    /// <summary>
    /// Returns the moves in the way, long or not. They are cancelled once in each step of the roll, because a copy may also be missing
    /// for a reason that no cancel fixes.
    /// </summary>
    public static IEnumerable<Arrival> Of(RollView view)
    {
        var (memory, cluster, set) = (view.Memory, view.Cluster, view.Record.OpenSet);
        if (cluster.Relocating == 0 && memory.Outlasting.IsEmpty) return [];
        if (!view.Stopping.IsEmpty) return BeforeAnExit(view);
        if (memory.HasCancelled || view.Now - memory.LastActionAt < Start || cluster.InFlightFetches > 0) return [];

        return set.IsEmpty || set.Overlaps(view.Outdated) ? BeforeAStop(view) : AfterARestart(view, set);
    }

    /// <summary>An index that was created after the last check turns red unless its replica starts before the node exits.</summary>
    private static IEnumerable<Arrival> BeforeAnExit(RollView view)
    {
        var needed = SendersFor(view.Cluster.Shards.Where(shard => !shard.HasStartedOutside(view.Stopping))) & view.Stopping;
        return Moves(view).Where(move => needed.Contains(move.Sender)).Select(move => move.Arrival);
    }

    /// <summary>Elasticsearch does not say which node a new replica waits for, so every occupied receiver counts.</summary>
    private static IEnumerable<Arrival> BeforeAStop(RollView view)
    {
        var needed = SendersFor(view.Cluster.Shards);
        if (needed.IsEmpty) return [];

        var moves = Moves(view).ToList();
        var senders = needed & Occupied(moves.Select(move => move.Sender));
        var receivers = Occupied(moves.Select(move => move.Arrival.Slot));
        return moves.Where(move => senders.Contains(move.Sender) || receivers.Contains(move.Arrival.Slot)).Select(move => move.Arrival);
    }

    private static IEnumerable<Arrival> AfterARestart(RollView view, SlotSet set)
    {
        var initializing = (
            from shard in view.Cluster.Shards
            where shard.Placed != shard.Started
            from copy in shard.Copies
            where copy.State == CopyState.Initializing
            select (copy.Primary, Arrival: new Arrival(shard.Index, shard.Number, copy.Slot))).ToList();
        if (initializing.Exists(copy => set.Contains(copy.Arrival.Slot))) return [];

        var needed = SendersFor(view.Cluster.Shards);
        var moves = Moves(view).Where(move => !needed.IsEmpty && (needed.Contains(move.Sender) || set.Contains(move.Arrival.Slot)));
        var outlasting = initializing.Where(copy => !copy.Primary && view.Memory.Outlasting.Contains(copy.Arrival));
        return moves.Select(move => move.Arrival).Concat(outlasting.Select(copy => copy.Arrival));
    }

    /// <summary>The primary sends the files, also when a replica moves.</summary>
    private static IEnumerable<(int Sender, Arrival Arrival)> Moves(RollView view) =>
        from shard in view.Cluster.Shards
        where shard.IsMoving
        from copy in shard.Copies
        where copy.Target >= 0
        select (shard.PrimarySlot, new Arrival(shard.Index, shard.Number, copy.Target!.Value));

    private static SlotSet SendersFor(IEnumerable<ShardView> shards) =>
        SlotSet.Of(shards.Where(shard => shard is { Unassigned: > 0, PrimarySlot: >= 0 }).Select(shard => shard.PrimarySlot));

    private static SlotSet Occupied(IEnumerable<int> slots) =>
        SlotSet.Of(slots.CountBy(slot => slot).Where(each => each is { Key: >= 0, Value: >= RecoveriesPerNode }).Select(each => each.Key));
}
