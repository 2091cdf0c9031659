using Quorum.Elasticsearch;
using Quorum.Features.Moving;
using Quorum.Foundation;
using Quorum.Secrets;
using Quorum.Snapshots;

namespace Quorum.Commands.Moving;

/// <summary>Runs one round of a move from another cluster's snapshots.</summary>
internal sealed record MoveInCommand(
    string? MoveFrom, string? MoveIndices, string? MoveExcept, string? MoveSnapshot, string? MoveOldCluster, bool MoveLast)
    : Command
{
    public override Effect Effect => Effect.ChangesCluster;

    public override string Example => "--move-from my-backups/prod/ --move-indices books";

    private MoveRequest Request => MoveRequest.Read(MoveFrom, MoveIndices, MoveExcept, MoveSnapshot, MoveOldCluster, MoveLast);

    public override void Check() => _ = Request;

    /// <summary>An interrupted round stays named while only the old cluster's login keeps it from being finished.</summary>
    public override Task<bool> LeavesWorkAsync(CommandRun run, Exception failure) =>
        Task.FromResult(failure is not MoveRefusedException);

    public override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        var source = await SourceAsync(run);
        return await WithRoundAsync(run, source, round => round.RunAsync());
    }

    public override async Task<StageOutcome> PreviewAsync(CommandRun run)
    {
        var source = await SourceAsync(run);

        // The repository is registered while it is read. That needs the lock, also in a dry run.
        await using var hold = await run.Context.Lock.HoldAsync(run.Cancellation);
        return await WithRoundAsync(run, source, round => round.PreviewAsync());
    }

    private async Task<RestoreSource> SourceAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();
        if (await cluster.HasFormedAsync(run.Cancellation)) return new(Request.From, run.Settings, "--move-from");

        throw new StageException($"{cluster.Infra.ClusterName} is not deployed: a move needs a cluster.", Advice.Deploy);
    }

    private async Task<StageOutcome> WithRoundAsync(CommandRun run, RestoreSource source, Func<MoveRound, Task<StageOutcome>> work)
    {
        var request = Request;
        var cluster = await run.ClusterAsync();
        var client = await cluster.ClientAsync(ClusterUse.Admin, run.Cancellation);
        using var old = request.OldCluster is null
            ? null
            : new OldCluster(request.OldCluster, Environment.GetEnvironmentVariable, run.Context.Clock);
        try
        {
            await source.OpenAsync(client, run.Cancellation);
            return await work(new(run, client, source, request, old));
        }
        catch (ElasticsearchException e)
        {
            var cause = e.Cause is null ? "" : $": {e.Cause}";
            throw new StageException($"The round stopped: {e.Message}{cause}", $"remove the cause, then {Advice.Again}", e);
        }
        finally
        {
            await source.CloseAsync(client);
        }
    }
}
