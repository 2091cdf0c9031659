using static Quorum.Rollout.Reshaping.ReshapeDecider;

namespace Quorum.Rollout.Reshaping;

/// <summary>
/// Decides how slots depart. A slot gives up its copies and then its vote. Only then is it stopped, or restarted with
/// other roles.
/// </summary>
internal static class Departures
{
    public static ReshapeDecision? SlotsAreStopping(ReshapeView view)
    {
        var slots = view.Ending & (view.Shape.Leaving | view.Marks.All);
        if (slots.IsEmpty) return null;

        var patience = view.Policy.StopTimeout + view.Policy.StopGrace;
        return Wait(view, ReshapeReason.Stopping(view, slots), patience, slots);
    }

    public static ReshapeDecision? ASlotChangesItsRoles(ReshapeView view)
    {
        var slot = view.Next(view.Changing);
        if (slot.IsEmpty) return null;

        return Drain(view, slot.Where(view.MustBeEmptied))
            ?? LeaveVoting(view, slot & view.LosingVote)
            ?? Blocked(view, slot)
            ?? new(ReshapeKind.ChangeRoles, slot);
    }

    /// <summary>Drains all leaving slots at once, so that no copy moves twice.</summary>
    public static ReshapeDecision? LeavingSlotsHoldCopies(ReshapeView view) => Drain(view, view.ToStop);

    public static ReshapeDecision? SlotsWithoutAVoteLeave(ReshapeView view)
    {
        var slots = view.ToStop - view.LosingVote;
        return slots.IsEmpty ? null : Stop(view, slots);
    }

    public static ReshapeDecision? AMasterLeaves(ReshapeView view)
    {
        var slot = view.Next(view.ToStop);
        if (slot.IsEmpty) return null;

        return LeaveVoting(view, slot) ?? Stop(view, slot);
    }

    /// <summary>Checks the rules once more, because somebody else may have stopped a slot that was not empty.</summary>
    public static ReshapeDecision AllHaveLeft(ReshapeView view)
    {
        var leaving = view.Shape.Leaving;
        var blocked = leaving.IsEmpty ? null : Blocked(view, leaving);
        if (blocked is not null) return blocked;

        var services = leaving - view.Slots.Missing;
        return services.IsEmpty ? new(ReshapeKind.Complete, leaving) : new(ReshapeKind.Remove, services);
    }

    /// <summary>
    /// Drains the slots until the shard table shows them empty. A shutdown record cannot tell that: it says COMPLETE
    /// even for a node that holds copies which cannot move.
    /// </summary>
    private static ReshapeDecision? Drain(ReshapeView view, SlotSet slots)
    {
        var (needRecord, needFilter) = view.Unmarked(slots);
        var unmarked = needRecord | needFilter;
        if (!unmarked.IsEmpty) return new(ReshapeKind.Drain, unmarked);

        // A copy may have set out for these slots before the drain began.
        var holdCopies = view.Cluster.Shards.Any(shard => shard.Touches(slots));
        if (!holdCopies) return null;

        // A shard does not move while it is being copied into a snapshot.
        var isStalled = view.Cluster is { Relocating: 0, Initializing: 0, SnapshotsInFlight: 0 };
        return isStalled
            ? Wait(view, ReshapeReason.Stalled(view, slots), view.Policy.ShortBudget, slots)
            : Wait(view, ReshapeReason.Draining(view, slots), TimeSpan.MaxValue, slots);
    }

    private static ReshapeDecision? LeaveVoting(ReshapeView view, SlotSet slot)
    {
        if (!slot.IsWithin(view.Marks.Excluded)) return ExcludeFromVoting(view, slot);
        if (!view.Cluster.Voters.Overlaps(slot)) return null;

        return Wait(view, ReshapeReason.StillVotes(view, slot), view.Policy.ShortBudget, slot);
    }

    private static ReshapeDecision ExcludeFromVoting(ReshapeView view, SlotSet slot)
    {
        var theirs = ReshapeReason.ExclusionOfOthers(view);
        if (theirs is not null) return Wait(view, theirs, view.Policy.ShortBudget, slot);

        return Blocked(view, slot) ?? new(ReshapeKind.LeaveVoting, slot);
    }

    private static ReshapeDecision Stop(ReshapeView view, SlotSet slots)
    {
        var recordedAt = view.Slots.Memory.PreparedAt ?? view.Slots.Memory.StartedAt;
        var mayGetConnections = slots.Overlaps(view.Marks.Recorded)
            && view.Slots.Now - recordedAt < view.Policy.BalancerDrain;
        if (mayGetConnections) return Wait(view, ReshapeReason.Balancer, TimeSpan.MaxValue, slots);

        return Blocked(view, slots) ?? new(ReshapeKind.Stop, slots);
    }

    private static ReshapeDecision? Blocked(ReshapeView view, SlotSet slots)
    {
        var finding = ReshapeRules.Check(view, slots);
        return finding is null ? null : Wait(view, finding, finding.Patience, slots);
    }
}
