using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Running;
using Quorum.Foundation;
using Quorum.Hosting.Reports;
using Quorum.Pipeline.RollService;

namespace Quorum.Hosting.Runner;

/// <summary>Records a run's result in the deployment history. A run that changed nothing has no history entry.</summary>
internal sealed class HistoryRecorder(IReadOnlyList<Command> plan)
{
    private const int MaxChangesReported = 30;
    private const string RefusedResult = "refused, but its urgent changes were applied";

    /// <summary>
    /// Marks the run's history entry as completed, unless a roll follows later in the run. The caller must hold the lock.
    /// </summary>
    public async Task<StageOutcome> CloseAsync(Command command, CommandRun run, StageOutcome outcome, string result)
    {
        var rollFollows = plan.SkipWhile(each => each.Name != command.Name).Skip(1).Any(each => each is RollServiceCommand);
        if (!command.HoldsLock || rollFollows || run.Context.Deployed.Entry is not { Result: null } entry) return outcome;

        await run.Context.Deployed.CloseAsync(run.Results.IsHeldBack ? RefusedResult : result, run.Cancellation);
        if (!entry.IsListed) return outcome;

        return outcome.With($"Deployment {entry.Number}", Words.List(entry.Lines(), MaxChangesReported, none: "no changes"));
    }

    /// <summary>Records that a target did not succeed, for the run's deployment and for the target's own entry.</summary>
    /// <param name="mayTakeLock">False if the lock is known to be busy, or the process is about to exit.</param>
    public static async Task FailAsync(StageContext context, string target, Exception failure, FailureKind kind, bool mayTakeLock)
    {
        var ending = kind == FailureKind.Interrupted ? "was interrupted" : "failed";
        if (context.Deployed.Entry is { IsListed: true } entry && ResultOf(entry, target, failure, kind, ending) is { } result)
        {
            var mayWrite = context.Lock.LostTo is null && (mayTakeLock || context.Lock.IsHeld);
            var isRecorded = mayWrite && await TryCloseAsync(context, result);
            if (!isRecorded && entry.IsCompleted) await context.Runs.BeginAsync($"{target}, after deployment {entry.Number},");
        }

        await context.Runs.EndAsync(ending);
    }

    private static async Task<bool> TryCloseAsync(StageContext context, string result)
    {
        try
        {
            // A smoke test or a team's target may have run without the lock.
            await using var hold = await context.Lock.HoldAsync(CancellationToken.None);
            await context.Deployed.CloseAsync(result, CancellationToken.None);
            return true;
        }
        catch (Exception)
        {
            // An error in updating the history must not hide the original failure.
            return false;
        }
    }

    /// <returns>Null if the entry stays as it is. An interrupted deployment is listed as not finished.</returns>
    private static string? ResultOf(HistoryEntry entry, string target, Exception failure, FailureKind kind, string ending) => failure switch
    {
        _ when entry.IsCompleted => $"{entry.Result}, {(entry.Result == HistoryEntry.Completed ? "but" : "and")} {NameOf(target)} {ending}",
        _ when entry.Result is not null || kind == FailureKind.Interrupted => null,
        RollEndedException { IsRolledBack: true } => HistoryEntry.RolledBack,
        RollEndedException { Report.Outcome: var outcome } => $"{outcome} during the roll",
        { InnerException: OutOfTimeException } => "stopped early: the job's timeout or the credentials' expiry was near",
        _ => $"failed in {target}",
    };

    private static string NameOf(string target) => target is "Smoke" or "SmokeTestCluster" ? "the smoke test" : target;
}
