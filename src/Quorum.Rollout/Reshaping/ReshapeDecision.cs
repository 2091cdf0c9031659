using System.Collections.Immutable;

namespace Quorum.Rollout.Reshaping;

public enum ReshapeKind
{
    Wait,

    /// <summary>The ordinary roll: new slots join, and slots that keep their roles get their revision.</summary>
    Roll,

    /// <summary>Start slots that are down, as they are: the cluster lacks their vote or their data.</summary>
    Revive,

    /// <summary>Tell Elasticsearch to move every copy off the slots.</summary>
    Drain,

    LeaveVoting,

    /// <summary>Roll one slot to its declared roles.</summary>
    ChangeRoles,

    Stop,

    /// <summary>Delete the services of stopped slots.</summary>
    Remove,

    /// <summary>Take back our remove records and filters, except those of the decision's slots.</summary>
    EndDrain,

    ClearVotingExclusions,

    Complete,

    Halt,

    /// <summary>Give empty leaving slots their remove records, which take them out of the load balancer.</summary>
    MarkForRemoval,
}

/// <summary>The next thing to do, and why.</summary>
public sealed record ReshapeDecision(ReshapeKind Kind, SlotSet Slots = default)
{
    /// <summary>Holds what the run waits for, or every reason not to go on.</summary>
    public ImmutableArray<Finding> Why { get; init; } = [];

    internal WaitKey Key => new(WaitFor.Rule, Why.FirstOrDefault()?.Name);

    public string Explain(Shape shape)
    {
        var names = shape.Goal.Names(Slots);
        return Kind switch
        {
            ReshapeKind.Roll => Slots.IsEmpty ? "bring the slots that keep their roles up to date" : $"start {names}",
            ReshapeKind.Revive => $"start {names} again: the cluster lacks a master or a copy",
            ReshapeKind.Drain => $"drain {names}",
            ReshapeKind.MarkForRemoval => $"mark {names} for removal",
            ReshapeKind.LeaveVoting => $"take {names} out of the voting configuration",
            ReshapeKind.ChangeRoles => $"restart {names} with its new roles",
            ReshapeKind.Stop => $"stop {names}",
            ReshapeKind.Remove => $"remove {names}",
            ReshapeKind.EndDrain => "delete the remove records and filters that are no longer needed",
            ReshapeKind.ClearVotingExclusions => "clear the voting exclusion",
            ReshapeKind.Complete => "the cluster has its declared shape",
            _ => string.Join("; ", Why.Select(finding => finding.Text)),
        };
    }
}
