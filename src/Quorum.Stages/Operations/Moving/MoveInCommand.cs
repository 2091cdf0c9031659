using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Running;
using Quorum.Features.Declarations.Indices;
using Quorum.Features.Snapshots;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Lifecycles;
using Quorum.Foundation;
using Quorum.Operations.Restore.Lifecycles;
using Quorum.Operations.Restore.Steps;

namespace Quorum.Operations.Moving;

/// <summary>
/// Migrates indices from another cluster by restoring one of that cluster's snapshots. With <c>--move-give-up</c>, it abandons the
/// migration instead.
/// </summary>
internal sealed record MoveInCommand(
    string? MoveFrom,
    string? MoveIndices,
    string? MoveExcept,
    string? MoveSnapshot,
    string? MoveOldCluster,
    bool MoveLast,
    string? MoveGiveUp,
    string? Confirm)
    : Command
{
    public override bool UsesFactCache => false;

    public override Effect Effect => Effect.ChangesCluster;

    public override string Example => "--move-from my-backups/prod/ --move-indices books";

    private MoveRequest Request => MoveRequest.Read(MoveFrom, MoveIndices, MoveExcept, MoveSnapshot, MoveOldCluster, MoveLast, MoveGiveUp);

    public override void Check() => _ = Request;

    /// <summary>
    /// Returns whether to record the failed run as unfinished work to resume. A run that Quorum's own checks refused is not recorded,
    /// because resuming it would only be refused again.
    /// </summary>
    public override async Task<bool> LeavesUnfinishedWorkAsync(CommandRun run, Exception failure) =>
        failure is not MoveRefusedException || await new LifecycleHold(await ClientAsync(run), run.Cancellation).IsActiveAsync();

    public override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        var client = await ClientAsync(run);
        var lifecycles = new RestoredLifecycles(run, client);
        MoveRound? startedRound = null;
        try
        {
            var outcome = MoveGiveUp is not null
                ? await new MoveAbandonment(run, client, Request).RunAsync(Confirm)
                : await WithRoundAsync(run, client, await SourceOfAsync(run), RunRoundAsync);

            // ILM gets the indices after the move has lifted its write blocks, which would also lift the block of a shrink.
            outcome = outcome.Warn(await lifecycles.ResumePoliciesAsync());
            if (!MoveLast) return outcome;

            var sourceIndices = startedRound?.SourceIndices ?? [];
            var check = new ResultCheck(client, run.Cancellation)
            {
                MayBeReadOnly = true,
                IsLikeItsOriginal = _ => MoveOldCluster is not null,
                SourceIndices = sourceIndices,
            };
            var moved = lifecycles.Released.Where(Request.Selects).Union(startedRound?.FinishedIndices ?? []);
            var problems = await check.RunAsync([.. moved]);
            var declared = await IndexStore.OpenAsync(run.Context, run.Cancellation);
            problems.AddRange(await new DeclaredResult(run, client, declared, [.. moved]).RecordAndCheckAsync());
            return outcome.WithProblems(problems);
        }
        catch (MoveRefusedException refusal) when (RestoredLifecycles.MayResumeIlmAfter(run, refusal))
        {
            await lifecycles.TryResumePoliciesAsync();
            throw;
        }

        Task<StageOutcome> RunRoundAsync(MoveRound round)
        {
            startedRound = round;
            return round.RunAsync();
        }
    }

    public override async Task<StageOutcome> PreviewAsync(CommandRun run)
    {
        var client = await ClientAsync(run);
        if (MoveGiveUp is not null) return await new MoveAbandonment(run, client, Request).PreviewAsync();

        // Even a dry run needs the lock, because it temporarily registers the snapshot repository in order to read it.
        var source = await SourceOfAsync(run);
        await using var hold = await run.Context.Lock.HoldAsync(run.Cancellation);
        return await WithRoundAsync(run, client, source, round => round.PreviewAsync());
    }

    private Task<RestoreSource> SourceOfAsync(CommandRun run) => new SourceFinder(run, "--move-from").FindAsync(Request.From);

    private static async Task<ElasticsearchClient> ClientAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();
        if (await cluster.HasFormedAsync(run.Cancellation)) return await cluster.ClientAsync(ClusterUse.Admin, run.Cancellation);

        throw new StageException($"{cluster.Infra.ClusterName} is not deployed yet, so no indices can be moved into it.", Advice.Deploy);
    }

    private async Task<StageOutcome> WithRoundAsync(
        CommandRun run, ElasticsearchClient client, RestoreSource source, Func<MoveRound, Task<StageOutcome>> work)
    {
        var request = Request;
        using var old = request.OldCluster is null ? null : new OldCluster(request.OldCluster, RunEnvironment.Get, run.Context.Clock);
        try
        {
            await source.OpenAsync(client, run.Cancellation);
            return await work(new(run, client, source, request, old));
        }
        catch (ElasticsearchException e)
        {
            throw new StageException($"This round of the move failed: {e.MessageWithCause}", $"fix the cause, then run {Advice.Rerun}", e);
        }
        finally
        {
            await source.CloseAsync(client);
        }
    }
}
