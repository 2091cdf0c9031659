namespace Quorum.Rollout.Cases;

/// <summary>
/// The instance of a slot that is down is ended, and the next one awaited. When a slot is stopped for that is decided where all stops are,
/// by the same rules. Its data volume outlives the instance, and the next one attaches it.
/// </summary>
internal static class InstanceRefresh
{
    public static Decision? IsNotPossible(RollView view)
    {
        if (!view.Goal.Refreshes) return null;
        if (view.Bootstrapped is null)
        {
            return Decider.Halt(HaltReason.NotDeployed("the cluster has not formed yet, so its instances cannot be replaced in a roll"));
        }
        if (!view.Missing.IsEmpty)
            return Decider.Halt(
                HaltReason.NotDeployed($"{view.NameOf(view.Missing.First)} has no ECS service"), SlotSet.Of(view.Missing.First));
        return view.Observation.Instances is { Unread: { } why }
            ? Decider.Wait(view, WaitFor.Reading, HaltReason.InstancesUnreadable(why), view.Policy.ShortBudget)
            : null;
    }

    /// <summary>The slot was started all the same, for whenever its instance comes.</summary>
    public static Decision? NoInstanceCame(RollView view)
    {
        var overdue = view.Memory.Overdue & view.Starting;
        return !overdue.IsEmpty && !view.Ecs.Slots[overdue.First].InstanceReady
            ? Decider.Halt(HaltReason.InstanceLate, view, overdue.First)
            : null;
    }

    public static Decision? StoppedSlotsAreBehind(RollView view)
    {
        if (view.ToReplace.IsEmpty) return null;
        // EC2 may list for a moment what was ended; and what is to be ended must have been seen stopped just now.
        var mayStillBeListed = view.Now - view.Memory.ReplacedAt < view.Policy.StaleReadWindow;
        if (mayStillBeListed) return new Decision(DecisionKind.Wait, view.ToReplace, WaitFor.Settling, Next: Reads.Ecs);
        return view.Observation.EcsAge <= view.Policy.MaxReadAge
            ? new Decision(DecisionKind.Replace, view.ToReplace, Next: Reads.Ecs)
            : new Decision(DecisionKind.Wait, view.ToReplace, WaitFor.Reading, Next: Reads.Ecs);
    }

    public static Decision? InstancesAreAwaited(RollView view)
    {
        if (view.AwaitingInstance.IsEmpty) return null;
        var (memory, budget) = (view.Memory, view.Policy.InstanceBudget);
        var late = view.AwaitingInstance.Where(slot => view.Now - memory.AwaitedSince(slot, memory.ReplacedAt) > budget);
        // With a desired count of 1 ECS starts the slot when its instance comes, also if nobody looks any more by then.
        if (!late.IsEmpty) return new Decision(DecisionKind.Start, late, Why: HaltReason.InstanceLate(view, late.First), Next: Reads.Ecs);
        var why = HaltReason.InstanceLate(view, view.AwaitingInstance.First);
        return new Decision(DecisionKind.Wait, view.AwaitingInstance, WaitFor.Instance, why, Reads.Ecs);
    }

    /// <summary>Asked only when every slot is up: whatever the new instance was started from, with it the cluster is whole.</summary>
    public static Decision? NewInstanceIsBehind(RollView view) =>
        view.CameBehind is { } slot ? Decider.Halt(HaltReason.InstanceCameBehind, view, slot) : null;
}
