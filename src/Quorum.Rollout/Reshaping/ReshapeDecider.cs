using Quorum.Rollout.Cases;
using Quorum.Rollout.Rules;

namespace Quorum.Rollout.Reshaping;

/// <summary>
/// Decides the next step of a reshaping. Like <see cref="Decider"/>, it is a pure function of what was observed.
/// </summary>
internal static class ReshapeDecider
{
    /// <summary>The first case that applies decides, and the last one always applies.</summary>
    private static readonly Func<ReshapeView, ReshapeDecision?>[] CasesInOrder =
    [
        // Can what was read be believed?
        Preparation.EcsIsUnreadable,
        Preparation.AWriteMayNotBeVisibleYet,
        Preparation.SlotsThatAreDownAreNeeded,
        Preparation.ElasticsearchIsUnreadable,

        // Nothing begins that cannot end.
        Preparation.IsRefused,
        Tidying.MarksAreNoLongerNeeded,
        Departures.SlotsAreStopping,
        Departures.RecordsPauseSnapshots,

        // The cluster gains before it loses.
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
        return OutOfTime(view, decision) is { } late ? Halt(late) : decision;
    }

    public static ReshapeDecision Halt(Finding why) => new(ReshapeKind.Halt) { Why = [why] };

    /// <summary>
    /// Waits as long as the patience lasts, and then halts with the same finding. The budget for progress also ends
    /// waits whose reasons alternate.
    /// </summary>
    public static ReshapeDecision Wait(ReshapeView view, Finding why, TimeSpan patience, SlotSet slots = default)
    {
        var hopeless = HopelessWait.InsteadOf(why, view.Slots);
        if (hopeless is not null) return Wait(view, hopeless, HopelessWait.Patience(view.Policy), slots);

        var wait = new ReshapeDecision(ReshapeKind.Wait, slots) { Why = [why] };
        var memory = view.Slots.Memory;
        var now = view.Slots.Now;

        var cannotHelp = patience <= TimeSpan.Zero;
        var hasWaitedTooLong = memory.Waited(wait.Key, why, now) > patience;
        var makesNoProgress = memory.Idle(now) > view.Policy.NoProgressBudget;
        return cannotHelp || hasWaitedTooLong || makesNoProgress ? wait with { Kind = ReshapeKind.Halt } : wait;
    }

    /// <summary>A drain goes on without the run. A slot that has begun to leave is seen to its end.</summary>
    private static Finding? OutOfTime(ReshapeView view, ReshapeDecision decision)
    {
        if (view.Policy.StopsAt is null || !view.Ending.IsEmpty) return null;

        return decision.Kind switch
        {
            ReshapeKind.Wait => TimeLeft.For(view.Slots, TimeSpan.Zero, $"to wait: {decision.Explain(view.Shape)}"),
            ReshapeKind.LeaveVoting or ReshapeKind.Stop or ReshapeKind.ChangeRoles =>
                TimeLeft.For(view.Slots, view.Policy.RestartTime, $"to {decision.Explain(view.Shape)}"),
            _ => null,
        };
    }
}
