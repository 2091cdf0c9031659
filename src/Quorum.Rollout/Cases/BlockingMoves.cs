using Quorum.Rollout.Observing;
using Quorum.Rollout.Rules;

namespace Quorum.Rollout.Cases;

/// <summary>
/// Finds long shard relocations that use up a node's limit of concurrent recoveries. They delay the quick recovery of a missing shard copy,
/// such as a restarted node's copy. The roll cancels these relocations, and Elasticsearch starts them again later.
/// </summary>
internal static class BlockingMoves
{
    /// <summary>The roll cancels a relocation only if it needs more than this time to finish.</summary>
    private static readonly TimeSpan LongMoveThreshold = TimeSpan.FromMinutes(2);

    /// <summary>
    /// The time that unassigned shard copies get to start recovering. After that, the roll assumes that they are queued behind shard
    /// relocations, and may cancel those relocations.
    /// </summary>
    private static readonly TimeSpan RecoveryStartDelay = TimeSpan.FromSeconds(30);

    public static Decision? TryCancel(RollView view)
    {
        var longRelocations = view.Memory.Recoveries is { } recoveries ? LongRelocations(view, recoveries) : [];
        var targets = SlotSet.Of(longRelocations.Concat(MovesDuringAStop.FindLastCopyRelocations(view)).Select(move => move.Slot));
        return targets.IsEmpty ? null : new(DecisionKind.CancelMoves, targets);
    }

    /// <summary>Returns the relocations that block the recovery of a missing shard copy and will not finish soon.</summary>
    public static IEnumerable<IncomingCopy> LongRelocations(RollView view, Recoveries recoveries) =>
        Of(view, shard => recoveries.ThrottledOn.GetValueOrDefault($"{shard}")).Where(move =>
            view.Cluster.Nodes[move.Slot] is { } target
            && recoveries.BytesLeft(move, target) > target.CopyRate * LongMoveThreshold.TotalSeconds);

    /// <summary>Returns true if a relocation would be in the way, provided that the missing copies are throttled.</summary>
    public static bool MayExist(RollView view) => Of(view, _ => view.Goal.All).Any();

    /// <summary>Returns the shards whose missing replicas the roll needs now. During a stop, those are the ones about to be red.</summary>
    public static IEnumerable<ShardView> AwaitedShards(RollView view) => view.Cluster.Shards.Where(shard =>
        shard.Unassigned > 0
        && shard.Started.Contains(shard.PrimarySlot)
        && (view.Stopping.IsEmpty || !shard.HasStartedOutside(view.Stopping)));

    /// <summary>
    /// Returns the replicas that Elasticsearch is rebalancing away from slots that are about to stop. The roll may cancel these relocations
    /// after the restart, so that it need not wait for a full copy on another node.
    /// </summary>
    public static IEnumerable<IncomingCopy> ReplicasRelocatingFrom(RollView view, SlotSet set) =>
        from shard in view.Cluster.Shards
        where shard.IsMoving
        from copy in shard.Copies
        where copy is { Primary: false, Target: >= 0 } && set.Contains(copy.Slot) && PlacementRules.MayHold(view, shard, copy.Slot)
        select new IncomingCopy(shard.Index, shard.Number, copy.Target!.Value);

    /// <summary>
    /// Returns the relocations that keep an unassigned shard copy waiting. A node runs only a few recoveries at once, and each relocation
    /// counts towards that limit.
    /// </summary>
    /// <param name="throttledOn">Returns the slots that would take a shard's replica if it were not for that limit.</param>
    private static IEnumerable<IncomingCopy> Of(RollView view, Func<ShardView, SlotSet> throttledOn)
    {
        var (memory, cluster, set) = (view.Memory, view.Cluster, view.Record.OpenSet);
        if (cluster.Relocating == 0 && memory.Outlasting.IsEmpty) return [];

        // A shard whose only copy is on a stopping node needs its replica before the node exits.
        if (!view.Stopping.IsEmpty) return FindBlocking(view, throttledOn, receivers: SlotSet.Empty, InitializingCopies(view));
        if (memory.HasCancelled || view.Now - memory.LastActionAt < RecoveryStartDelay || cluster.InFlightFetches > 0) return [];

        var isBeforeAStop = set.IsEmpty || set.Overlaps(view.Outdated);
        if (isBeforeAStop) return FindBlocking(view, throttledOn, receivers: view.Goal.All, otherRecoveries: []);

        var initializing = InitializingCopies(view);
        if (initializing.Exists(copy => set.Contains(copy.Incoming.Slot))) return [];

        var replicas = initializing.Where(copy => copy.Sender != copy.Incoming.Slot).Select(copy => copy.Incoming);
        return FindBlocking(view, throttledOn, receivers: set, initializing).Concat(replicas.Where(memory.Outlasting.Contains));
    }

    /// <summary>Returns the relocations of the nodes that must send or receive a throttled replica, and are at their limit.</summary>
    /// <param name="otherRecoveries">Further recoveries that count towards the limits.</param>
    private static IEnumerable<IncomingCopy> FindBlocking(
        RollView view, Func<ShardView, SlotSet> throttledOn, SlotSet receivers, List<(int Sender, IncomingCopy Incoming)> otherRecoveries)
    {
        var throttled = AwaitedShards(view).Where(shard => !throttledOn(shard).IsEmpty).ToList();
        if (throttled is []) return [];

        var moves = Relocations(view).ToList();
        var running = moves.Concat(otherRecoveries).ToList();
        var (incomingLimit, outgoingLimit) = view.Cluster.RecoveryLimits;
        var senders =
            SlotSet.Of(throttled.Select(shard => shard.PrimarySlot)) & SaturatedSlots(running.Select(each => each.Sender), outgoingLimit);
        var throttledReceivers = receivers.Where(slot => throttled.Exists(shard => throttledOn(shard).Contains(slot)));
        var targets = throttledReceivers & SaturatedSlots(running.Select(each => each.Incoming.Slot), incomingLimit);
        return moves.Where(move => senders.Contains(move.Sender) || targets.Contains(move.Incoming.Slot)).Select(move => move.Incoming);
    }

    private static List<(int Sender, IncomingCopy Incoming)> InitializingCopies(RollView view) =>
    [
        .. from shard in view.Cluster.Shards
           where shard.Placed != shard.Started
           from copy in shard.Copies
           where copy.State == CopyState.Initializing
           select (shard.PrimarySlot, new IncomingCopy(shard.Index, shard.Number, copy.Slot)),
    ];

    /// <summary>Returns all relocations with their sending slots. The primary always sends the files, even when a replica moves.</summary>
    private static IEnumerable<(int Sender, IncomingCopy Incoming)> Relocations(RollView view) =>
        from shard in view.Cluster.Shards
        where shard.IsMoving
        from copy in shard.Copies
        where copy.Target >= 0
        select (shard.PrimarySlot, new IncomingCopy(shard.Index, shard.Number, copy.Target!.Value));

    private static SlotSet SaturatedSlots(IEnumerable<int> slots, int limit) =>
        SlotSet.Of(slots.CountBy(slot => slot).Where(each => each.Key >= 0 && each.Value >= limit).Select(each => each.Key));
}
