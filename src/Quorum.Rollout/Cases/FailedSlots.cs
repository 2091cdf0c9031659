using Quorum.Foundation;
using Quorum.Rollout.Observing;

namespace Quorum.Rollout.Cases;

/// <summary>A slot did not come back. There is a way back only if no newer version has opened its data path.</summary>
internal static class FailedSlots
{
    public static Decision? NeedAWayOut(RollView view)
    {
        if (view.Failed.IsEmpty) return null;
        if (!view.IsEcsBelieved)
            return new Decision(DecisionKind.Wait, view.Failed, WaitFor.Join, HaltReason.ClusterUnreadable(view.Cluster.Unread!));
        if (Untried(view) is { IsEmpty: false } again) return new Decision(DecisionKind.Stop, again, Next: Reads.Ecs);
        var touched = view.Failed & view.Record.TouchedSlots;
        if (!touched.IsEmpty) return OfThisRoll(view, touched);

        var added = view.Failed.Where(slot => IsNewAndGivenUp(view, slot));
        return added.IsEmpty ? OfOthers(view) : Decider.Halt(HaltReason.NewSlotFailed, view, added.First);
    }

    /// <summary>Waiting does not help a slot that this roll added, once ECS has stopped starting its task.</summary>
    private static bool IsNewAndGivenUp(RollView view, int slot) => view.Record.Direction == RollDirection.Forward
        && view.Record.PreviousOf(slot) is null
        && view.Ecs.Slots[slot] is { InstanceReady: true, Rollout: RolloutState.Failed };

    private static Decision OfOthers(RollView view)
    {
        var slot = view.Failed.First;
        return view.Record.Direction == RollDirection.Back && IsOldAmongNew(view, slot)
            ? Decider.Halt(HaltReason.OldAmongNew, view, slot)
            : Decider.Wait(view, WaitFor.Join, HaltReason.SlotNotUp(view, slot), view.Policy.JoinBudget, view.Failed);
    }

    private static Decision OfThisRoll(RollView view, SlotSet failed)
    {
        var slot = failed.First;
        if (!view.Ecs.Slots[slot].InstanceReady)
        {
            return Decider.Wait(view, WaitFor.Join, HaltReason.InstanceLost(view, slot), view.Policy.JoinBudget, failed);
        }
        if (view.Goal.Slots[slot].Launch is not null) return Decider.Halt(HaltReason.NewInstanceFailed, view, slot);
        if (view.Record.Direction == RollDirection.Back) return Decider.Halt(HaltReason.BackFailed, view, slot);
        if (view.Record.PreviousOf(slot) is null) return Decider.Halt(HaltReason.NewSlotFailed, view, slot);
        if (!view.MayGoBack) return Decider.Halt(HaltReason.VersionCannotGoBack, view, slot);
        if (view.Record.ChangesRoles) return Decider.Halt(RolesCannotGoBack, view, slot);
        return view.Policy.AutomaticRollback
            ? new Decision(DecisionKind.TurnBack, failed, Why: HaltReason.SlotFailed(view, slot))
            : Decider.Halt(HaltReason.SlotFailed, view, slot);
    }

    private static Finding RolesCannotGoBack(RollView view, int slot) => new(
        "roles-cannot-go-back",
        $"{view.NameOf(slot)} did not start{SlotFailure.Why(view, slot)}. A roll that changes node roles is not rolled back automatically",
        $"correct the cause and run again; to read the slot's log, run {Advice.Logs.With("--logs-of", view.NameOf(slot))}"
            + $"\nif the log reports shard data on a node without a data role, "
            + $"deploy the previous roles so that the node can delete those files, then deploy the new roles again"
            + $"\nsee {Advice.Docs("slot-will-not-start")}");

    /// <summary>Elasticsearch lets no node join whose version is below the lowest in the cluster.</summary>
    private static bool IsOldAmongNew(RollView view, int slot)
    {
        var (version, joined) = (view.Ecs.Slots[slot].Version, view.Cluster.Joined);
        return version.IsKnown && !joined.IsEmpty && joined.All(other => view.Cluster.Nodes[other]!.Version > version);
    }

    /// <summary>
    /// Failed slots that this run has not tried itself. An earlier run, or ECS alone, gave them up. The cause may be gone, which nobody
    /// learns without another start, and ECS starts nothing more for a deployment that its circuit breaker ended.
    /// </summary>
    internal static SlotSet Untried(RollView view) => (view.Failed - view.Cluster.Joined).Where(slot =>
    {
        var service = view.Ecs.Slots[slot];
        var isAway = view.ClusterRead || service.Task is not { Health: TaskHealth.Healthy };
        return isAway && service.InstanceReady && view.Memory.WriteOf(slot) is null;
    });
}
