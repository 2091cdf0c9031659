using Quorum.Rollout.Observing;
using Quorum.Rollout.Planning;

namespace Quorum.Rollout;

internal enum DecisionKind
{
    Wait,

    /// <summary>Create the services of slots that have none.</summary>
    Create,

    /// <summary>Note the set in the roll record: its slots count as touched.</summary>
    OpenSet,

    /// <summary>Keep Elasticsearch from rebuilding the set's copies elsewhere, and flush unless that was done just now.</summary>
    Prepare,

    /// <summary>Desired count 0.</summary>
    Stop,

    /// <summary>End the instances of stopped slots; their groups start others.</summary>
    Replace,

    /// <summary>Desired count 1 with the target revision.</summary>
    Start,

    /// <summary>Delete our shutdown records, reset our allocation setting.</summary>
    Unsuppress,

    /// <summary>Give a chosen set up before anything was stopped.</summary>
    ReleaseSet,

    CloseSet,

    MarkBootstrapped,

    TurnBack,

    Complete,

    RolledBack,

    Halt,

    Superseded,

    /// <summary>Have Elasticsearch try again the copies that it has given up.</summary>
    Retry,

    /// <summary>Cancel the long moves that keep missing copies from starting. The slots are their targets.</summary>
    CancelMoves,

    /// <summary>Give the next set its restart records while the open set recovers, so that it leaves the load balancer.</summary>
    DrainEarly,

    /// <summary>Delete the restart records of slots that left the load balancer early, and do not restart now.</summary>
    PutBack,

    /// <summary>Set or clear the persistent values that override disabling settings of <c>elasticsearch.yml</c>.</summary>
    Override,
}

internal enum WaitFor
{
    Nothing,
    Reading,
    Settling,
    Formation,
    TaskStopped,
    Join,
    Rule,
    Soak,
    Recovery,
    Voters,
    Instance,
    Balancer,
    WholeZone,
    BackInBalancer,
}

/// <summary>What must be read again before the next decision.</summary>
[Flags]
internal enum Reads
{
    None = 0,
    Ecs = 1,
    Cluster = 2,
    Both = Ecs | Cluster,
}

/// <summary>The next thing to do, and why.</summary>
/// <param name="Slots">What it is about.</param>
/// <param name="Why">Null for actions that follow from the plan.</param>
/// <param name="Next">What to read before the next decision.</param>
/// <param name="Until">For a wait whose end is known: not later than this.</param>
internal sealed record Decision(
    DecisionKind Kind,
    SlotSet Slots,
    WaitFor For = WaitFor.Nothing,
    Finding? Why = null,
    Reads Next = Reads.Both,
    DateTimeOffset? Until = null)
{
    public bool IsEnd => Kind is DecisionKind.Complete or DecisionKind.RolledBack or DecisionKind.Halt or DecisionKind.Superseded;

    /// <summary>It is a wait in which long moves may hold back a missing copy.</summary>
    internal bool MayWaitForMoves => Kind == DecisionKind.Wait && (For == WaitFor.TaskStopped || Why?.Name == Rules.AllRules.Green.Name);

    public WaitKey Key => new(For, Why?.Name);

    /// <summary>Same meaning as another one. A decision is reported only when its meaning changes.</summary>
    public bool SaysSameAs(Decision? other) => other is not null && this with { Next = other.Next, Until = other.Until } == other;

    public string Explain(Observation observation, Goal goal, Policy policy) => DecisionText.Of(this, observation, goal, policy);
}
