using Quorum.Rollout.Observing;
using Quorum.Rollout.Rules;

namespace Quorum.Rollout.Cases;

/// <summary>
/// Finds long shard relocations that use up a node's limit of concurrent recoveries. They delay the quick recovery of a missing shard copy,
/// such as a restarted node's copy. The roll cancels these relocations, and Elasticsearch starts them again later.
/// </summary>
internal static class BlockingMoves
{
    /// <summary>Elasticsearch's default limit on a node's concurrent recoveries, in each direction.</summary>
    private const int RecoveriesPerNode = 2;

    /// <summary>The roll cancels a relocation only if it needs more than this time to finish.</summary>
    private static readonly TimeSpan LongMove = TimeSpan.FromMinutes(2);

    /// <summary>
    /// The time that unassigned shard copies get to start recovering. After that, the roll assumes that they are queued behind shard
    /// relocations, and may cancel those relocations.
    /// </summary>
    private static readonly TimeSpan Start = TimeSpan.FromSeconds(30);

    public static Decision? AreCancelled(RollView view)
    {
        var longOnes = view.Memory.BytesLeft is { } left ? LongMoves(view, left) : [];
        var targets = SlotSet.Of(longOnes.Concat(MovesDuringAStop.OfLastCopies(view)).Select(move => move.Slot));
        return targets.IsEmpty ? null : new(DecisionKind.CancelMoves, targets);
    }

    /// <summary>Returns the relocations that block the recovery of a missing shard copy and will not finish soon.</summary>
    /// <param name="bytesLeft">The bytes that each shard's recoveries must still copy.</param>
    public static IEnumerable<Arrival> LongMoves(RollView view, IReadOnlyDictionary<string, long> bytesLeft) => Of(view).Where(move =>
        bytesLeft.GetValueOrDefault($"[{move.Index}][{move.Shard}]") > view.Cluster.Nodes[move.Slot]?.CopyRate * LongMove.TotalSeconds);

    /// <summary>
    /// Returns the replicas that Elasticsearch is rebalancing away from slots that are about to stop. The roll may cancel these relocations
    /// after the restart, so that it need not wait for a full copy on another node.
    /// </summary>
    public static IEnumerable<Arrival> OutlastingAStopOf(RollView view, SlotSet set) =>
        from shard in view.Cluster.Shards
        where shard.IsMoving
        from copy in shard.Copies
        where copy is { Primary: false, Target: >= 0 } && set.Contains(copy.Slot) && PlacementRules.MayHold(view, shard, copy.Slot)
        select new Arrival(shard.Index, shard.Number, copy.Target!.Value);

    /// <summary>
    /// Returns the relocations that keep an unassigned shard copy waiting. A node runs only a few recoveries at once, and each relocation
    /// counts towards that limit.
    /// </summary>
    public static IEnumerable<Arrival> Of(RollView view)
    {
        var (memory, cluster, set) = (view.Memory, view.Cluster, view.Record.OpenSet);
        if (cluster.Relocating == 0 && memory.Outlasting.IsEmpty) return [];
        if (!view.Stopping.IsEmpty) return BeforeAnExit(view);
        if (memory.HasCancelled || view.Now - memory.LastActionAt < Start || cluster.InFlightFetches > 0) return [];

        return set.IsEmpty || set.Overlaps(view.Outdated) ? BeforeAStop(view) : AfterARestart(view, set);
    }

    /// <summary>
    /// Returns the relocations that use up a stopping node's recovery limit while the node has the only copy of a shard. That shard needs a
    /// replica before the node exits, or its index turns red.
    /// </summary>
    private static IEnumerable<Arrival> BeforeAnExit(RollView view)
    {
        var needed = SendersFor(view.Cluster.Shards.Where(shard => !shard.HasStartedOutside(view.Stopping))) & view.Stopping;
        return Moves(view).Where(move => needed.Contains(move.Sender)).Select(move => move.Arrival);
    }

    /// <summary>
    /// Returns the relocations that may keep a replica unassigned, and so delay the next restart. These are relocations on nodes that have
    /// reached their limit of concurrent recoveries.
    /// </summary>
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

    /// <summary>Returns all relocations with their sending slots. The primary always sends the files, even when a replica moves.</summary>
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
