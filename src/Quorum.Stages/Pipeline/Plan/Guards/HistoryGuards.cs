using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Records;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running.Unfinished;
using Quorum.Features.History;
using Quorum.Features.Images;
using Quorum.Foundation;

namespace Quorum.Pipeline.Plan.Guards;

/// <summary>Keeps a deployment from undoing the work of other runs.</summary>
internal static class HistoryGuards
{
    public static async Task<ForeignChangeFacts?> ReadChangesAsync(GuardedRun run)
    {
        if (run.RemovalGuard is not { } guard) return null;

        var onlyTheStack = run.Stage == GuardPoint.Provision;
        return new(guard.Policy, await guard.ReadChangesAsync(run.Cancellation, onlyTheStack));
    }

    public static Problem? Evaluate(ForeignChangeFacts foreign) => Problem.Of(foreign.Policy.Refusal(foreign.Changes));

    public static void PrintRemovals(GuardedRun run, ForeignChangeFacts foreign) => run.RemovalGuard!.PrintRemovals(foreign.Changes);

    public static async Task<NextDeployment?> ReadNextDeploymentAsync(GuardedRun run)
    {
        if (run.RemovalGuard is null) return null;

        var tag = run.Results.Images.Built?.Tag ?? await run.Image.TagAsync(run.Cancellation);
        return await NextDeployment.ReadAsync(run.Context, tag, run.Cancellation);
    }

    public static Problem? Evaluate(NextDeployment next) => Problem.Of(next.Refusal);

    public static async Task<ReleaseFacts?> ReadReleaseAsync(GuardedRun run)
    {
        var deployed = run.IsPreview
            ? await run.Context.ReadDeployedOrEmptyAsync(run.Cancellation)
            : await run.Context.Deployed.ReadAsync(run.Cancellation);
        return new(deployed, run.Settings);
    }

    public static Problem? Evaluate(ReleaseFacts releases) => releases.Deployed.RefusalOfOlderRelease(releases.Settings);

    /// <summary>
    /// Reads who holds the cluster's lock. For the Plan command, it also lists the commands that were left unfinished. <c>Deploy
    /// --dry-run</c> needs no such list, because its stages look for unfinished commands themselves.
    /// </summary>
    public static async Task<OtherWork?> ReadOtherWorkAsync(GuardedRun run)
    {
        var unfinished = run.Stage is null ? await run.Context.UnfinishedWorkStore.ReadAsync(run.Cancellation) : null;
        return new(await new OtherRun(run.Context).HolderAsync(run.Cancellation), unfinished ?? []);
    }

    /// <summary>
    /// Predicts, for Plan or a dry run, whether another command would block a later deployment. A running command gives only a warning,
    /// because it will probably have finished by then. An interrupted command gives an error if it must be completed first.
    /// </summary>
    public static Problem? Evaluate(OtherWork work) => work.LockHolder is not null
        ? Problem.Warning(
            $"{work.LockHolder} holds the cluster's lock, so a deployment must wait, and the cluster may change in the meantime")
        : Problem.Of(work.Unfinished.FirstOrDefault(BlocksAStage)?.NotFinishedError());

    private static bool BlocksAStage(WorkRecord earlier) =>
        new[] { Advice.ProvisionInfra, Advice.RollService }.Any(
            stage => UnfinishedWorkRules.HandlingOf(stage, earlier) == WorkHandling.IsRefused);

    internal sealed record ForeignChangeFacts(RemovalPolicy Policy, List<ForeignChanges> Changes);

    internal sealed record ReleaseFacts(Deployed Deployed, QuorumSettings Settings);

    internal sealed record OtherWork(string? LockHolder, IReadOnlyList<WorkRecord> Unfinished);
}
