using Quorum.Cluster;
using Quorum.Cluster.Deployments;
using Quorum.Deploy;
using Quorum.Foundation;
using Quorum.Roll;
using Quorum.Running;
using Quorum.Smoke;

namespace Quorum.Hosting;

/// <summary>Notes in the history how a run has ended. A run that has changed nothing has no entry there.</summary>
internal sealed class HistoryKeeper(IReadOnlyList<Command> plan)
{
    private const int ChangesReported = 30;

    /// <summary>Completes the run's entry, unless the roll is still to come. The caller holds the lock.</summary>
    public async Task<StageOutcome> CloseAsync(Command command, CommandRun run, StageOutcome outcome)
    {
        var rollFollows = plan.SkipWhile(each => each.Name != command.Name).Skip(1).Any(each => each is RollServiceCommand);
        if (!command.HoldsLock || rollFollows || run.Context.Deployed.Entry is not { Result: null } entry) return outcome;

        await run.Context.Deployed.AmendAsync(open => open with { Result = HistoryEntry.Completed }, run.Cancellation);
        return outcome.With($"Deployment {entry.Number}", Words.List(entry.Changes, ChangesReported, none: "no changes"));
    }

    /// <summary>An interrupted run has no time for this, so its entry stays unfinished.</summary>
    public static async Task FailAsync(Command command, CommandRun run, Exception failure)
    {
        if (run.Cancellation.IsCancellationRequested || run.Context.Lock.LostTo is not null) return;
        if (run.Context.Deployed.Entry is not { } entry || ResultOf(entry, command, failure) is not { } result) return;

        try
        {
            // The smoke test may run without the lock.
            await using var hold = await run.Context.Lock.HoldAsync(run.Cancellation);
            await run.Context.Deployed.AmendAsync(open => open with { Result = result }, run.Cancellation);
        }
        catch (Exception)
        {
            // The command's own failure matters more.
        }
    }

    private static string? ResultOf(HistoryEntry entry, Command command, Exception failure) => failure switch
    {
        _ when entry.IsCompleted && command is SmokeCommand => $"{HistoryEntry.Completed}, but the smoke test failed",
        _ when entry.Result is not null => null,
        RollEndedException { Report.Outcome: "rolled back" } => HistoryEntry.RolledBack,
        RollEndedException { Report.Outcome: var outcome } => $"{outcome} during the roll",
        { InnerException: OutOfTimeException } => "stopped at the end of its job or credentials",
        _ => $"failed in {command.Name}",
    };
}
