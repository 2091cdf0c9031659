using System.Diagnostics;
using Quorum.Rollout.Cases;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Rules;

namespace Quorum.Rollout;

/// <summary>
/// The decision: a pure function of what was observed, of the goal and of the policy. The same input always gives the same answer, so a
/// runner that died is replaced by running again.
/// </summary>
internal static class Decider
{
    /// <summary>
    /// Situations that a roll can be in, each with what to do then, or null when the roll is not in it. Asked in this order: the first that
    /// applies decides, and the last one always applies.
    /// </summary>
    private static readonly Func<RollView, Decision?>[] CasesInOrder =
    [
        // Can what was read be believed, and is this still our roll?
        Reading.EcsIsUnreadable,
        Reading.OwnWriteIsNotVisibleYet,
        Reading.WritesOfADeadRunnerMayNotBeVisibleYet,
        Surprises.SomebodyElseDeployed,
        Surprises.WrongImageRuns,
        Surprises.AnotherNodeCameBack,
        InstanceRefresh.IsNotPossible,
        FirstDeployment.HasNotFormedTheCluster,
        EarlyDrain.IsAbandoned,

        // Slots that are down come back before anything else is touched.
        DownSlots.StoppedByOthers,
        DownSlots.Stopped,
        InstanceRefresh.NoInstanceCame,
        InstanceRefresh.StoppedSlotsAreBehind,
        DownSlots.Stopping,
        InstanceRefresh.InstancesAreAwaited,
        DownSlots.WithoutService,
        FailedSlots.NeedAWayOut,
        DownSlots.Starting,
        InstanceRefresh.NewInstanceIsBehind,

        // From here on every slot is up or outdated. Outdated ones outside the cluster have nothing to lose.
        OutsideTheCluster.SlotsOfTheOpenSet,
        OutsideTheCluster.OtherSlots,
        Reading.ElasticsearchIsUnreadable,
        FileOverrides.AreDue,

        // The open set is carried through, then the next one is chosen.
        OpenSet.IsToBeStopped,
        OpenSet.IsBack,
        OpenSet.HasOtherRoles,
        SlotsRejectingShards.RetryFailedAllocations,
        SlotsRejectingShards.RollBackOrHalt,
        OpenSet.Recovers,
        End.EverySlotIsUp,
        NextSet.IsToBeChosen,
    ];

    public static Decision Decide(Observation observation, Goal goal, Policy policy)
    {
        var view = new RollView(observation, goal, policy);
        var decision = FirstThatApplies(view);
        // The last look before a stop must be a fresh one: what was down may be back.
        if (decision.Kind == DecisionKind.Stop && !view.IsFresh) decision = new(DecisionKind.Wait, decision.Slots, WaitFor.Reading);
        if (decision.MayWaitForMoves) decision = BlockingMoves.TryCancel(view) ?? decision;
        var hopeless = decision.Kind == DecisionKind.Wait ? StuckClusterCheck.FindHaltReason(decision.Why, view) : null;
        if (hopeless is not null)
            decision = Wait(view, decision.For, hopeless, StuckClusterCheck.GracePeriod(hopeless, policy), decision.Slots);
        return WithinBudgets(view, decision);
    }

    /// <summary>What is still to be taken back after an end other than success; null when nothing of ours is left.</summary>
    public static Decision? CleanUp(Observation observation, Goal goal, Policy policy) =>
        OpenSet.Unsuppress(new RollView(observation, goal, policy));

    private static Decision FirstThatApplies(RollView view)
    {
        foreach (var applies in CasesInOrder)
        {
            if (applies(view) is { } decision) return decision;
        }
        throw new UnreachableException("The last case always applies.");
    }

    /// <summary>Two waits that take turns would each be short for ever. The time since the last action is reset by neither.</summary>
    private static Decision WithinBudgets(RollView view, Decision decision)
    {
        var (memory, policy) = (view.Memory, view.Policy);
        if (decision.IsEnd) return decision;
        if (TimeLeft.Check(view, decision) is { } late) return Halt(late);
        if (view.Now - memory.StartedAt > policy.RollBudget) return Halt(HaltReason.RollBudget(policy.RollBudget));
        if (decision.Kind != DecisionKind.Wait || memory.Idle(view.Now) <= policy.NoProgressBudget) return decision;
        return Halt(decision.Why ?? HaltReason.NoProgress(view, decision), decision.Slots);
    }

    internal static Decision Halt(Finding why, SlotSet slots = default) => new(DecisionKind.Halt, slots, Why: why);

    /// <summary>Halts because of one slot.</summary>
    internal static Decision Halt(Func<RollView, int, Finding> reason, RollView view, int slot) =>
        Halt(reason(view, slot), SlotSet.Of(slot));

    /// <summary>Waits for a condition as long as its patience lasts, then halts with the same finding.</summary>
    internal static Decision Wait(RollView view, WaitFor what, Finding why, TimeSpan patience, SlotSet slots = default)
    {
        var wait = new Decision(DecisionKind.Wait, slots, what, why);
        var waitedTooLong = view.Memory.Waited(wait.Key, why, view.Now) > patience;
        return patience <= TimeSpan.Zero || waitedTooLong ? Halt(why, slots) : wait;
    }
}
