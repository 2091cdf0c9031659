using Quorum.Rollout.Rules;

namespace Quorum.Rollout.Cases;

/// <summary>The set that was chosen: taken down step by step, and closed when it is back and has recovered.</summary>
internal static class OpenSet
{
    public static Decision? IsToBeStopped(RollView view)
    {
        var set = view.Record.OpenSet & view.Outdated;
        if (set.IsEmpty) return null;
        if (AllRules.Check(view, set) is { } blocked) return WaitOrRelease(view, set, blocked);

        var isSuppressed = view.UsesRecords ? set.IsWithin(view.OurRecords) : view.AllocationIsOurs;
        var drain = view.DrainOf(set);
        // Records that are there though their answer was lost, or that another run made: nobody knows how old they are.
        var isAgeKnown = drain == TimeSpan.Zero || view.Memory.PreparedAt is not null;
        if (!isSuppressed || !isAgeKnown || view.IsFlushDue) return new Decision(DecisionKind.Prepare, set);
        if (view.Memory.PreparedAt + drain is { } drained && view.Now < drained)
            return new Decision(DecisionKind.Wait, set, WaitFor.Balancer, Until: drained);
        return new Decision(DecisionKind.Stop, set, Next: Reads.Ecs);
    }

    public static Decision? IsBack(RollView view) => view.Memory.DrainedEarly.IsEmpty ? Unsuppress(view) : null;

    public static Decision? Unsuppress(RollView view) =>
        view.HasOurRecords || view.AllocationIsOurs ? new Decision(DecisionKind.Unsuppress, view.OurRecords) : null;

    public static Decision? HasOtherRoles(RollView view) =>
        AllRules.PlannedRoles.Check(view, SlotSet.Empty) is { } found ? Decider.Halt(found, NodeRules.WithOtherRoles(view)) : null;

    public static Decision? Recovers(RollView view)
    {
        var set = view.Record.OpenSet;
        if (set.IsEmpty) return null;
        // What is missing may be on data that another slot runs beside, or have failed there: that one is next.
        var next = NodeRules.BesideTheirData(view, view.Outdated) | (view.Unfit & view.Outdated);
        return AllRules.Green.Check(view, SlotSet.Empty) is { } notYet && next.IsEmpty
            ? EarlyDrain.TryBegin(view) ?? Decider.Wait(view, WaitFor.Recovery, notYet, view.Policy.RecoveryBudget, set)
            : new Decision(DecisionKind.CloseSet, set, Next: Reads.None);
    }

    /// <summary>A set that stays blocked is given up, so that another one may be chosen, unless no waiting helps.</summary>
    private static Decision WaitOrRelease(RollView view, SlotSet set, Finding blocked)
    {
        if (blocked.Name == AllRules.GracefulStop.Name) return Decider.Halt(blocked, set);
        // The set's slots are out of the load balancer, so they must not wait for as long as a snapshot makes progress.
        var wait = Decider.Wait(view, WaitFor.Rule, blocked with { AwaitsWork = false }, view.Policy.RecheckBudget, set);
        return wait.Kind == DecisionKind.Wait ? wait : new Decision(DecisionKind.ReleaseSet, set, Why: blocked);
    }
}
