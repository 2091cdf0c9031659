using Quorum.Foundation;

namespace Quorum.Rollout.Cases;

/// <summary>Halts a run before its CI job times out or its credentials expire. Otherwise a zone could be left down unattended.</summary>
internal static class TimeLeft
{
    public const string Name = "out-of-time";

    /// <returns>The reason to halt instead of carrying out the decision, or null if enough time remains.</returns>
    public static Finding? Check(RollView view, Decision decision)
    {
        if (view.Policy.StopsAt is null) return null;

        // Ignore the deadline while a slot is down. The roll stops a slot only if there is enough time to start it again.
        var down = view.Stopping | view.Stopped | view.ToReplace | view.AwaitingInstance | view.Starting;
        if (!down.IsEmpty) return null;

        var restartTime = view.Policy.RestartTime + (view.Goal.Refreshes ? view.Policy.InstanceBudget : TimeSpan.Zero);
        var stopsRunningNodes = decision.Slots.Overlaps(view.Cluster.Joined);
        return decision switch
        {
            { Kind: DecisionKind.OpenSet } when stopsRunningNodes => CheckRestart(restartTime + view.DrainOf(decision.Slots)),
            { Kind: DecisionKind.Prepare or DecisionKind.Stop } when stopsRunningNodes => CheckRestart(restartTime),
            { Kind: DecisionKind.Wait } =>
                CheckFor(view, TimeSpan.Zero, decision.Why is { } why ? $"to wait any longer ({why.Text})" : "to wait any longer"),
            _ => null,
        };

        Finding? CheckRestart(TimeSpan needed) =>
            CheckFor(view, needed, $"to restart {view.Goal.Names(decision.Slots)}, which may take {Words.RoundedDuration(needed)}");
    }

    /// <param name="purpose">The text that follows "too little time is left" in the message.</param>
    public static Finding? CheckFor(RollView view, TimeSpan needed, string purpose) => view.Now + needed > view.Policy.StopsAt
        ? new(Name, $"too little time is left {purpose}", "run again to resume the roll, in a new CI job or with fresh credentials")
        {
            HasProgressed = view.Memory.ProgressAt > view.Memory.StartedAt,
        }
        : null;
}
