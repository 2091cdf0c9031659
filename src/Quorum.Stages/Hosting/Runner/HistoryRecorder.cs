using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Running;
using Quorum.Features.History;
using Quorum.Foundation;
using Quorum.Pipeline.RollService;
using Quorum.Pipeline.SmokeTestCluster;

namespace Quorum.Hosting.Runner;

/// <summary>Records a run's result in the deployment history. A run that changed nothing has no history entry.</summary>
internal sealed class HistoryRecorder(IReadOnlyList<Command> plan)
{
    private const int MaxChangesReported = 30;
    private const string RefusedResult = "refused, but its urgent changes were applied";

    /// <summary>
    /// Marks the run's history entry as completed, unless a roll follows later in the run. The caller must hold the lock.
    /// </summary>
    public async Task<StageOutcome> CloseAsync(Command command, CommandRun run, StageOutcome outcome)
    {
        var rollFollows = plan.SkipWhile(each => each.Name != command.Name).Skip(1).Any(each => each is RollServiceCommand);
        if (!command.HoldsLock || rollFollows || run.Context.Deployed.Entry is not { Result: null } entry) return outcome;

        var isRefused = run.Results.Of<HeldBackException>() is not null;
        await run.Context.Deployed.CloseAsync(isRefused ? RefusedResult : HistoryEntry.Completed, run.Cancellation);
        if (!entry.IsListed) return outcome;

        return outcome.With($"Deployment {entry.Number}", Words.List(entry.Lines(), MaxChangesReported, none: "no changes"));
    }

    /// <summary>
    /// Marks the run as failed in the deployment history. Does nothing if the run was interrupted, because the process must then exit
    /// quickly.
    /// </summary>
    public static async Task FailAsync(Command command, CommandRun run, Exception failure)
    {
        if (run.Cancellation.IsCancellationRequested || run.Context.Lock.LostTo is not null) return;
        if (run.Context.Deployed.Entry is not { IsListed: true } entry || ResultOf(entry, command, failure) is not { } result) return;

        try
        {
            // Take the cluster's lock to update the history, because a failed smoke test may have run without the lock.
            await using var hold = await run.Context.Lock.HoldAsync(run.Cancellation);
            await run.Context.Deployed.CloseAsync(result, run.Cancellation);
        }
        catch (Exception)
        {
            // An error in updating the history must not hide the command's original failure.
        }
    }

    private static string? ResultOf(HistoryEntry entry, Command command, Exception failure) => failure switch
    {
        _ when entry.IsCompleted && command is SmokeCommand => $"{HistoryEntry.Completed}, but the smoke test failed",
        _ when entry.Result is not null => null,
        RollEndedException { IsRolledBack: true } => HistoryEntry.RolledBack,
        RollEndedException { Report.Outcome: var outcome } => $"{outcome} during the roll",
        { InnerException: OutOfTimeException } => "stopped early: the job's timeout or the credentials' expiry was near",
        _ => $"failed in {command.Name}",
    };
}
