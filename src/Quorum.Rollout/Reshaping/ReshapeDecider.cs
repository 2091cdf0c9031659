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
        Preparation.EcsIsUnreadable,
        Preparation.AWriteMayNotBeVisibleYet,
        Preparation.SlotsThatAreDownAreNeeded,
        Preparation.ElasticsearchIsUnreadable,

        // Start no change that cannot be finished.
        Preparation.IsRefused,
        MarkCleanup.MarksAreNoLongerNeeded,
        Departures.SlotsAreStopping,
        Departures.RecordsPauseSnapshots,

        // Add nodes before removing any.
        Preparation.NewSlotsJoin,
        Departures.ASlotChangesItsRoles,
        Departures.LeavingSlotsHoldCopies,
        Departures.SlotsWithoutAVoteLeave,
        Departures.AMasterLeaves,
        Departures.AllHaveLeft,
    ];

    public static ReshapeDecision Decide(ReshapeView view)
    {
        var decision = CasesInOrder.Select(applies => applies(view)).First(each => each is not null)!;
        return OutOfTime(view, decision) is { } timeout ? Halt(timeout) : decision;
    }

    public static ReshapeDecision Halt(Finding why) => new(ReshapeKind.Halt) { Why = [why] };

    /// <summary>
    /// Returns a decision to wait, or to halt if the wait has timed out. Also halts if the run as a whole has made no progress for too
    /// long. Otherwise a run that alternates between two short waits would never time out.
    /// </summary>
    public static ReshapeDecision Wait(ReshapeView view, Finding why, TimeSpan timeout, SlotSet slots = default)
    {
        var haltReason = StuckClusterCheck.FindHaltReason(why, view.Slots);
        if (haltReason is not null) return Wait(view, haltReason, StuckClusterCheck.GracePeriod(view.Policy), slots);

        var wait = new ReshapeDecision(ReshapeKind.Wait, slots) { Why = [why] };
        var memory = view.Slots.Memory;
        var now = view.Slots.Now;

        var cannotHelp = timeout <= TimeSpan.Zero;
        var hasWaitedTooLong = memory.Waited(wait.Key, why, now) > timeout;
        var makesNoProgress = memory.Idle(now) > view.Policy.NoProgressBudget;
        return cannotHelp || hasWaitedTooLong || makesNoProgress ? wait with { Kind = ReshapeKind.Halt } : wait;
    }

    /// <summary>
    /// Returns a reason to halt if the run's deadline is too close. Halting during a drain is safe, because Elasticsearch continues the
    /// drain by itself. The run never halts while a slot is stopping.
    /// </summary>
    private static Finding? OutOfTime(ReshapeView view, ReshapeDecision decision)
    {
        if (view.Policy.StopsAt is null || !view.ShuttingDown.IsEmpty) return null;

        return decision.Kind switch
        {
            ReshapeKind.Wait => TimeLeft.For(view.Slots, TimeSpan.Zero, $"to wait any longer ({decision.Explain(view.Shape)})"),
            ReshapeKind.LeaveVoting or ReshapeKind.Stop or ReshapeKind.ChangeRoles =>
                TimeLeft.For(view.Slots, view.Policy.RestartTime, $"to {decision.Explain(view.Shape)}"),
            _ => null,
        };
    }
}
