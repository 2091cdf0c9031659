using System.Collections.Immutable;
using Quorum.Rollout.Observing;

namespace Quorum.Rollout.Reshaping;

internal enum ReshapeKind
{
    Wait,

    /// <summary>Run an ordinary roll, which starts new slots and updates the slots whose roles do not change.</summary>
    Roll,

    /// <summary>Start slots that are down, because the cluster needs their vote or their data. They keep their task definition.</summary>
    Revive,

    /// <summary>Tell Elasticsearch to move every copy off the slots.</summary>
    Drain,

    LeaveVoting,

    /// <summary>Restart one slot with its newly configured roles.</summary>
    ChangeRoles,

    Stop,

    /// <summary>Delete the services of stopped slots.</summary>
    Remove,

    /// <summary>
    /// Let shards return to slots that Quorum was draining. For this step, <c>ReshapeDecision.Slots</c> lists the exceptions: the slots
    /// that keep draining.
    /// </summary>
    EndDrain,

    ClearVotingExclusions,

    Complete,

    Halt,

    /// <summary>
    /// Register a node shutdown of type <c>remove</c> for drained slots. Elasticsearch then closes their readiness ports, so they fail the
    /// load balancer's health check and get no new connections.
    /// </summary>
    MarkForRemoval,
}

/// <summary>The next step in adding slots, removing slots or changing their roles.</summary>
internal sealed record ReshapeDecision(ReshapeKind Kind, SlotSet Slots = default)
{
    /// <summary>What the run waits for, or all reasons why it halts.</summary>
    public ImmutableArray<Finding> Why { get; init; } = [];

    internal WaitKey Key => new(WaitFor.Rule, Why.FirstOrDefault()?.Name);

    public string Explain(Shape shape)
    {
        var names = shape.Goal.Names(Slots);
        return Kind switch
        {
            ReshapeKind.Roll => Slots.IsEmpty ? "deploy to the slots whose node roles do not change" : $"start {names}",
            ReshapeKind.Revive => $"start {names} again, to help the cluster elect a master or recover missing shards",
            ReshapeKind.Drain => $"drain {names}",
            ReshapeKind.MarkForRemoval => $"mark {names} for removal",
            ReshapeKind.LeaveVoting => $"take {names} out of the voting configuration",
            ReshapeKind.ChangeRoles => $"restart {names} with its new roles",
            ReshapeKind.Stop => $"stop {names}",
            ReshapeKind.Remove => $"remove {names}",
            ReshapeKind.EndDrain => "delete the shutdown records and allocation filters that are no longer needed",
            ReshapeKind.ClearVotingExclusions => "clear the voting exclusion",
            ReshapeKind.Complete => "the cluster has the declared slots and roles",
            _ => string.Join("; ", Why.Select(finding => finding.Text)),
        };
    }
}
