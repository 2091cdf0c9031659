using Quorum.Foundation;
using Quorum.Rollout.Observing;

namespace Quorum.Rollout.Driving;

/// <summary>How a roll ended: exactly one of completed, rolled back, halted with a reason, superseded.</summary>
/// <param name="Last">The last observation; its record says which slots were touched.</param>
/// <param name="Created">Slots whose service this run created.</param>
internal sealed record RollResult(
    RollEnd End,
    Decision Decision,
    Observation Last,
    Goal Goal,
    Policy Policy,
    SlotSet Created,
    TimeSpan Took)
{
    public RollRecord Record => Last.Record;

    public bool ChangedNothing => End == RollEnd.Completed && Record.TouchedSlots.IsEmpty && Created.IsEmpty;

    /// <summary>One sentence; for a way back it is why it turned.</summary>
    public string Reason => End switch
    {
        RollEnd.RolledBack => $"{Record.BackReason}. "
            + (Record.TouchedSlots.Count == 1 ? "The slot runs" : $"{Goal.Names(Record.TouchedSlots)} run")
            + " the earlier revision again.",
        RollEnd.Completed => Decision.Explain(Last, Goal, Policy),
        _ => Decision.Why?.Text ?? "",
    };

    public string WayOut => End switch
    {
        RollEnd.RolledBack => $"correct images/elasticsearch, then run {Advice.Deploy}\nsee {Advice.Docs("slot-will-not-start")}",
        RollEnd.Completed => "",
        _ => Decision.Why?.WayOut ?? "",
    };
}

/// <summary>Somebody else is changing this cluster.</summary>
internal sealed class RollLockedException(string cluster, LockAnswer held, TimeSpan age) : StageException(
    $"{held.Holder} is changing {cluster}: that run's last heartbeat was {age.TotalSeconds:0} s ago",
    "let the other run finish, then run again; if the other run has died, its lock expires automatically");

/// <summary>Cancelled between two steps; says where things stand.</summary>
internal sealed class RollCancelledException(string state)
    : StageException(state, "run the same command again: the roll continues where it stopped");
