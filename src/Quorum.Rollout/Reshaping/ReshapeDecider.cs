using Quorum.Rollout.Cases;
using Quorum.Rollout.Rules;

namespace Quorum.Rollout.Reshaping;

/// <summary>
/// Decides the next step in adding slots, removing slots or changing their roles. Like <see cref="Decider"/>, it is a pure function of the
/// observed state.
/// </summary>
internal static class ReshapeDecider
{
    /// <summary>
    /// The functions that choose the next step. They are called in order until one returns a decision. The last one always does.
    /// </summary>
    private static readonly Func<ReshapeView, ReshapeDecision?>[] CasesInOrder =
    [
        // First make sure that the observed state is reliable.
        Preparation.WaitIfEcsUnreadable,
        Preparation.WaitForEcsConsistency,
        Preparation.StartNeededSlots,
        Preparation.HandleUnreadableCluster,

        // Start no change that cannot be finished.
        Preparation.HaltIfRefused,
        DecommissionCleanup.ClearObsoleteExclusions,
        Departures.WaitForStoppingSlots,
        Departures.ReplaceLegacyDrain,

        // Add nodes before removing any.
        Preparation.RunInitialRoll,
        Departures.ChangeRolesOfNextSlot,
        Departures.DrainLeavingSlots,
        Departures.StopLeavingNonMasters,
        Departures.StopNextLeavingMaster,
        Departures.FinishRemoval,
    ];

    public static ReshapeDecision Decide(ReshapeView view)
    {
        var decision = CasesInOrder.Select(decide => decide(view)).First(each => each is not null)!;
        return CheckDeadline(view, decision) is { } deadlineFinding ? Halt(deadlineFinding) : decision;
    }

    public static ReshapeDecision Halt(Finding reason) => new(ReshapeKind.Halt) { Why = [reason] };

    /// <summary>
    /// Returns a decision to wait, or to halt if the wait has timed out. Also halts if the run as a whole has made no progress for too
    /// long. Otherwise a run that alternates between two short waits would never time out.
    /// </summary>
    public static ReshapeDecision Wait(ReshapeView view, Finding reason, TimeSpan timeout, SlotSet slots = default)
    {
        var haltReason = StuckClusterCheck.FindHaltReason(reason, view.RollView);
        if (haltReason is not null) return Wait(view, haltReason, StuckClusterCheck.GracePeriod(haltReason, view.Policy), slots);

        var wait = new ReshapeDecision(ReshapeKind.Wait, slots) { Why = [reason] };
        var memory = view.RollView.Memory;
        var now = view.RollView.Now;

        var allowsNoWait = timeout <= TimeSpan.Zero;
        var hasWaitedTooLong = memory.Waited(wait.Key, reason, now) > timeout;
        var makesNoProgress = memory.Idle(now) > view.Policy.NoProgressBudget;
        return allowsNoWait || hasWaitedTooLong || makesNoProgress ? wait with { Kind = ReshapeKind.Halt } : wait;
    }

    /// <summary>
    /// Returns a reason to halt if the run's deadline is too close. Halting during a drain is safe, because Elasticsearch continues the
    /// drain by itself. The run never halts while a slot is stopping.
    /// </summary>
    private static Finding? CheckDeadline(ReshapeView view, ReshapeDecision decision)
    {
        if (view.Policy.StopsAt is null || !view.ShuttingDown.IsEmpty) return null;

        return decision.Kind switch
        {
            ReshapeKind.Wait => TimeLeft.CheckFor(view.RollView, TimeSpan.Zero, $"to wait any longer ({decision.Explain(view.Shape)})"),
            ReshapeKind.LeaveVoting or ReshapeKind.Stop or ReshapeKind.ChangeRoles =>
                TimeLeft.CheckFor(view.RollView, view.Policy.RestartTime, $"to {decision.Explain(view.Shape)}"),
            _ => null,
        };
    }
}
