using static Quorum.Rollout.Reshaping.ReshapeDecider;

namespace Quorum.Rollout.Reshaping;

/// <summary>
/// Decides how slots leave the cluster or change roles. A slot is first drained of its shards and then removed from the voting
/// configuration. Only then is it stopped, or restarted with its new roles.
/// </summary>
internal static class Departures
{
    public static ReshapeDecision? WaitForStoppingSlots(ReshapeView view)
    {
        var slots = view.ShuttingDown & (view.Shape.Leaving | view.Marks.MarkedSlots);
        if (slots.IsEmpty) return null;

        var timeout = view.Policy.StopTimeout + view.Policy.StopGrace;
        return Wait(view, ReshapeReason.Stopping(view, slots), timeout, slots);
    }

    /// <summary>
    /// Takes over a drain that Quorum 1.3.0 or earlier began, by replacing its <c>remove</c> shutdown records with an allocation filter.
    /// Those records pause snapshots. They must be gone before a roll starts, because a roll waits for snapshots to finish.
    /// </summary>
    public static ReshapeDecision? ReplaceLegacyDrain(ReshapeView view)
    {
        var slots = view.WithCopies(view.Marks.WithShutdownRecord & view.ToStop);
        return slots.IsEmpty ? null : new(ReshapeKind.Drain, slots);
    }

    public static ReshapeDecision? ChangeRolesOfNextSlot(ReshapeView view)
    {
        var slot = view.FirstInOrder(view.ChangingRoles);
        if (slot.IsEmpty) return null;

        return Drain(view, slot.Where(view.MustBeEmptied))
            ?? LeaveVoting(view, slot & view.LosingVote)
            ?? WaitIfBlocked(view, slot)
            ?? new(ReshapeKind.ChangeRoles, slot);
    }

    /// <summary>Drains the slots that are being removed. They drain together, so that no shard moves from one of them to another.</summary>
    public static ReshapeDecision? DrainLeavingSlots(ReshapeView view) => Drain(view, view.ToStop);

    public static ReshapeDecision? StopLeavingNonMasters(ReshapeView view)
    {
        var slots = view.ToStop - view.LosingVote;
        return slots.IsEmpty ? null : Stop(view, slots);
    }

    public static ReshapeDecision? StopNextLeavingMaster(ReshapeView view)
    {
        var slot = view.FirstInOrder(view.ToStop);
        if (slot.IsEmpty) return null;

        return LeaveVoting(view, slot) ?? Stop(view, slot);
    }

    /// <summary>
    /// Returns the final step of removing slots: deleting their ECS services. The safety rules are checked again first, because a slot that
    /// was stopped by hand may still hold a shard's only copy.
    /// </summary>
    public static ReshapeDecision FinishRemoval(ReshapeView view)
    {
        var leaving = view.Shape.Leaving;
        var blocked = leaving.IsEmpty ? null : WaitIfBlocked(view, leaving);
        if (blocked is not null) return blocked;

        var services = leaving - view.RollView.Missing;
        return services.IsEmpty ? new(ReshapeKind.Complete, leaving) : new(ReshapeKind.Remove, services);
    }

    /// <summary>
    /// Drains the slots with the allocation filter until the shard table shows them empty. Each leaving slot then gets a shutdown record of
    /// type <c>remove</c>.
    /// </summary>
    private static ReshapeDecision? Drain(ReshapeView view, SlotSet slots)
    {
        var slotsNeedingFilter = view.NeedingFilter(slots - view.Shrinking);
        if (!slotsNeedingFilter.IsEmpty) return new(ReshapeKind.Drain, slotsNeedingFilter);

        var slotsNeedingRecord = view.NeedingShutdownRecord(slots - view.Shrinking);
        if (!slotsNeedingRecord.IsEmpty) return new(ReshapeKind.MarkForRemoval, slotsNeedingRecord);

        if (ReshapeReason.AwaitingIlmShrink(view, slots) is { } shrinking) return Wait(view, shrinking, view.Policy.RecoveryBudget, slots);
        if (view.WithCopies(slots).IsEmpty) return null;

        // A shard does not move while it is being copied into a snapshot.
        var isStalled = view.Cluster is { Relocating: 0, Initializing: 0, SnapshotsInFlight: 0 };
        return isStalled
            ? Wait(view, ReshapeReason.DrainStalled(view, slots), view.Policy.ShortBudget, slots)
            : Wait(view, ReshapeReason.Draining(view, slots), TimeSpan.MaxValue, slots);
    }

    private static ReshapeDecision? LeaveVoting(ReshapeView view, SlotSet slot)
    {
        if (!slot.IsWithin(view.Marks.ExcludedFromVoting)) return ExcludeFromVoting(view, slot);
        if (!view.Cluster.Voters.Overlaps(slot)) return null;

        return Wait(view, ReshapeReason.StillVotes(view, slot), view.Policy.ShortBudget, slot);
    }

    private static ReshapeDecision ExcludeFromVoting(ReshapeView view, SlotSet slot)
    {
        var foreignExclusion = ReshapeReason.ForeignVotingExclusion(view);
        if (foreignExclusion is not null) return Wait(view, foreignExclusion, view.Policy.ShortBudget, slot);

        return WaitIfBlocked(view, slot) ?? new(ReshapeKind.LeaveVoting, slot);
    }

    private static ReshapeDecision Stop(ReshapeView view, SlotSet slots)
    {
        var recordedAt = view.RollView.Memory.PreparedAt ?? view.RollView.Memory.StartedAt;
        var mayGetConnections = slots.Overlaps(view.Marks.WithShutdownRecord)
            && view.RollView.Now - recordedAt < view.Policy.BalancerDrain;
        if (mayGetConnections) return Wait(view, ReshapeReason.AwaitingBalancerDrain, TimeSpan.MaxValue, slots);

        return WaitIfBlocked(view, slots) ?? new(ReshapeKind.Stop, slots);
    }

    private static ReshapeDecision? WaitIfBlocked(ReshapeView view, SlotSet slots)
    {
        var finding = ReshapeRules.Check(view, slots);
        return finding is null ? null : Wait(view, finding, finding.Patience, slots);
    }
}
