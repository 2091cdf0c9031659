using Quorum.Foundation;

namespace Quorum.Rollout.Cases;

/// <summary>Halts a run before its job or its credentials end. Otherwise a zone could stay down with nobody watching.</summary>
internal static class TimeLeft
{
    public const string Name = "out-of-time";

    /// <returns>Why the run halts in the place of this decision; null when it has the time.</returns>
    public static Finding? Against(RollView view, Decision decision)
    {
        if (view.Policy.StopsAt is null) return null;

        // A slot that is down comes back first. The time for that was there when it was stopped.
        var down = view.Stopping | view.Stopped | view.ToReplace | view.AwaitingInstance | view.Starting;
        if (!down.IsEmpty) return null;

        var restart = view.Policy.RestartTime + (view.Goal.Refreshes ? view.Policy.InstanceBudget : TimeSpan.Zero);
        var stopsRunningNodes = decision.Slots.Overlaps(view.Cluster.Joined);
        return decision switch
        {
            { Kind: DecisionKind.OpenSet } when stopsRunningNodes => ForARestart(restart + view.DrainOf(decision.Slots)),
            { Kind: DecisionKind.Prepare or DecisionKind.Stop } when stopsRunningNodes => ForARestart(restart),
            { Kind: DecisionKind.Wait } => For(view, TimeSpan.Zero, decision.Why is { } why ? $"to wait: {why.Text}" : "to wait"),
            _ => null,
        };

        Finding? ForARestart(TimeSpan needed) =>
            For(view, needed, $"to restart {view.Goal.Names(decision.Slots)}, which may take {Words.Span(needed)}");
    }

    /// <param name="work">Completes "too little time is left".</param>
    public static Finding? For(RollView view, TimeSpan needed, string work) => view.Now + needed > view.Policy.StopsAt
        ? new(Name, $"too little time is left {work}", "run again to continue from there")
        {
            HasProgressed = view.Memory.ProgressAt > view.Memory.StartedAt,
        }
        : null;
}
