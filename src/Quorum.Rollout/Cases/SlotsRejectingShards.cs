using Quorum.Rollout.Rules;

namespace Quorum.Rollout.Cases;

/// <summary>Handles a slot that has joined the cluster but cannot host its shards. Waiting does not fix such a slot.</summary>
internal static class SlotsRejectingShards
{
    /// <summary>
    /// Retries failed shard allocations once, because a node restart may have removed the cause. A slot is considered faulty only if the
    /// allocation fails again.
    /// </summary>
    public static Decision? RetryFailedAllocations(RollView view)
    {
        if (!RollAffectsAnySlot(view)) return null;

        var failure = ShardRules.FailedShards(view).FirstOrDefault()?.Failure;
        if (failure is null) return null;
        if (view.Memory.RetriedAt is not { } retriedAt) return new Decision(DecisionKind.Retry, failure.FailedSlots);

        var settledAt = retriedAt + view.Policy.StaleReadWindow;
        if (view.Now >= settledAt) return null;

        var finding = new Finding(AllRules.KeepsShards.Name, failure.Reason, ShardRules.TryAgain);
        return new Decision(DecisionKind.Wait, failure.FailedSlots, WaitFor.Recovery, finding, Until: settledAt);
    }

    public static Decision? RollBackOrHalt(RollView view)
    {
        var rejectingSlots = view.Unfit & view.Up;
        if (rejectingSlots.IsEmpty || !RollAffectsAnySlot(view)) return null;

        var finding = AllRules.KeepsShards.Check(view, SlotSet.Empty);
        if (finding is null) return null;

        return ShouldRollBack(view, rejectingSlots)
            ? new Decision(DecisionKind.TurnBack, rejectingSlots, Why: finding)
            : Decider.Halt(finding, rejectingSlots);
    }

    private static bool ShouldRollBack(RollView view, SlotSet rejectingSlots)
    {
        var record = view.Record;
        var mayRollBack = view.Policy.AutomaticRollback
            && record is { Direction: RollDirection.Forward, ChangesRoles: false }
            && view.MayGoBack
            && !view.Goal.Refreshes;
        if (!mayRollBack) return false;

        var withPreviousRevision = (rejectingSlots & record.TouchedSlots).Where(slot => record.PreviousOf(slot) is not null);
        return !withPreviousRevision.IsEmpty;
    }

    private static bool RollAffectsAnySlot(RollView view) => !(view.Outdated | view.Record.TouchedSlots).IsEmpty;
}
