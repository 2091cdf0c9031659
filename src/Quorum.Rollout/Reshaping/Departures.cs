using static Quorum.Rollout.Reshaping.ReshapeDecider;

namespace Quorum.Rollout.Reshaping;

/// <summary>A slot gives up its copies, then its vote. Only then is it stopped, or restarted with other roles.</summary>
internal static class Departures
{
    public static ReshapeDecision? SlotsAreStopping(ReshapeView view)
    {
        var slots = view.Ending & (view.Shape.Leaving | view.Marks.All);
        if (slots.IsEmpty) return null;
        return Wait(view, ReshapeReason.Stopping(view, slots), view.Policy.StopTimeout + view.Policy.StopGrace, slots);
    }

    public static ReshapeDecision? ASlotChangesItsRoles(ReshapeView view)
    {
        if (view.Next(view.Changing) is not { IsEmpty: false } slot) return null;
        return Drain(view, slot.Where(view.MustBeEmptied))
            ?? LeaveVoting(view, slot & view.LosingVote)
            ?? Blocked(view, slot)
            ?? new(ReshapeKind.ChangeRoles, slot);
    }

    /// <summary>All at once, so that no copy moves twice.</summary>
    public static ReshapeDecision? LeavingSlotsHoldCopies(ReshapeView view) => Drain(view, view.ToStop);

    public static ReshapeDecision? SlotsWithoutAVoteLeave(ReshapeView view) =>
        view.ToStop - view.LosingVote is { IsEmpty: false } slots ? Stop(view, slots) : null;

    public static ReshapeDecision? AMasterLeaves(ReshapeView view) =>
        view.Next(view.ToStop) is { IsEmpty: false } slot ? LeaveVoting(view, slot) ?? Stop(view, slot) : null;

    /// <summary>The rules are asked once more, because somebody else may have stopped a slot that was not empty.</summary>
    public static ReshapeDecision AllHaveLeft(ReshapeView view)
    {
        var (leaving, services) = (view.Shape.Leaving, view.Shape.Leaving - view.Slots.Missing);
        if (!leaving.IsEmpty && Blocked(view, leaving) is { } blocked) return blocked;
        return services.IsEmpty ? new(ReshapeKind.Complete, leaving) : new(ReshapeKind.Remove, services);
    }

    /// <summary>Goes by the shard table: a shutdown record says COMPLETE even of a node that holds copies which cannot move.</summary>
    private static ReshapeDecision? Drain(ReshapeView view, SlotSet slots)
    {
        var (record, filter) = view.Unmarked(slots);
        if (!(record | filter).IsEmpty) return new(ReshapeKind.Drain, record | filter);
        if (!view.Cluster.Shards.Any(shard => shard.Placed.Overlaps(slots))) return null;
        // A shard does not move while it is being copied into a snapshot.
        return view.Cluster is { Relocating: 0, Initializing: 0, SnapshotsInFlight: 0 }
            ? Wait(view, ReshapeReason.Stalled(view, slots), view.Policy.ShortBudget, slots)
            : Wait(view, ReshapeReason.Draining(view, slots), TimeSpan.MaxValue, slots);
    }

    private static ReshapeDecision? LeaveVoting(ReshapeView view, SlotSet slot)
    {
        if (!slot.IsWithin(view.Marks.Excluded))
        {
            if (ReshapeReason.ExclusionOfOthers(view) is { } theirs) return Wait(view, theirs, view.Policy.ShortBudget, slot);
            return Blocked(view, slot) ?? new(ReshapeKind.LeaveVoting, slot);
        }
        return view.Cluster.Voters.Overlaps(slot) ? Wait(view, ReshapeReason.StillVotes(view, slot), view.Policy.ShortBudget, slot) : null;
    }

    private static ReshapeDecision Stop(ReshapeView view, SlotSet slots)
    {
        var recorded = view.Slots.Memory.PreparedAt ?? view.Slots.Memory.StartedAt;
        if (slots.Overlaps(view.Marks.Recorded) && view.Slots.Now - recorded < view.Policy.BalancerDrain)
            return Wait(view, ReshapeReason.Balancer, TimeSpan.MaxValue, slots);
        return Blocked(view, slots) ?? new(ReshapeKind.Stop, slots);
    }

    private static ReshapeDecision? Blocked(ReshapeView view, SlotSet slots) =>
        ReshapeRules.Check(view, slots) is { } found ? Wait(view, found, found.Patience, slots) : null;
}
