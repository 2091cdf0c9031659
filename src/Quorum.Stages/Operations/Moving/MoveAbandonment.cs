using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Clients.Sharing;
using Quorum.Base.Running;
using Quorum.Base.Running.Unfinished;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Lifecycles;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;

namespace Quorum.Operations.Moving;

/// <summary>Abandons an unfinished move of indices from an old cluster. This needs neither the old cluster nor its snapshots.</summary>
internal sealed class MoveAbandonment(CommandRun run, ElasticsearchClient client, MoveRequest request)
{
    private const string Name = "MoveIn";

    private bool Deletes => request.AbandonAction == UnfinishedMove.Delete;

    public async Task<StageOutcome> PreviewAsync() =>
        StageOutcome.Planned(
            Name,
            UnfinishedMove.FindIn(await CopiesAsync()) is { } move
                ? DescribePlan(move)
                : "would change nothing, because there is no move to give up");

    public async Task<StageOutcome> RunAsync(string? confirm)
    {
        var copies = await CopiesAsync();
        var outcome = StageOutcome.Unchanged(Name, "no move is under way");
        if (UnfinishedMove.FindIn(copies) is { } move)
        {
            if (!run.Settings.Consent.Confirms(confirm))
                throw new StageException(
                    $"Nothing was changed. This command needs confirmation, because it {DescribePlan(move)}.",
                    $"to confirm: {run.Settings.Consent.CommandWithConfirm}");

            outcome = Deletes ? await DeleteAsync(move) : await KeepAsync(move, copies);
        }

        // Unregister the old cluster's snapshot repository, which an interrupted MoveIn run leaves registered.
        foreach (var from in run.Work.HandledAs(WorkHandling.Supersedes).Select(round => round.ValueOf("--move-from")).OfType<string>())
            await client.DeleteRepositoryAsync(RestoreSource.NameOf(from), run.Cancellation);
        return outcome;
    }

    private string DescribePlan(UnfinishedMove move) =>
        Deletes ? $"would delete {move} from this cluster" : $"would give up the move, but keep {move} on this cluster, ready for writes";

    private async Task<List<IndexSettings>> CopiesAsync()
    {
        var source = request.From == "" ? null : RestoreSource.KeyOf(request.From);
        var indices = await client.IndexSettingsAsync(run.Cancellation);
        var copies = indices.Where(index => request.Selects(index.Name) && MoveMark.Of(index, source) is not null).ToList();
        if (Deletes) await RequireNoLocalWritesAsync(copies);
        return copies;
    }

    private async Task RequireNoLocalWritesAsync(List<IndexSettings> copies)
    {
        var primaries = await client.PrimaryStatisticsAsync(copies, run.Cancellation);
        var maybeModified = copies.Where(MayHaveWrites).Select(copy => copy.Name).ToList();
        if (maybeModified.Count == 0) return;

        throw new MoveRefusedException(
            $"Nothing was deleted, because {Words.ShortList(maybeModified)} may hold writes that only this cluster has.",
            $"to keep that data and delete only the other copied indices, "
                + $"run {UnfinishedMove.KeepAdvice(maybeModified)}, then run {Advice.Rerun}");

        bool MayHaveWrites(IndexSettings copy)
        {
            var mark = MoveMark.Of(copy)!;
            var writes = MoveMark.WriteCountOf(primaries[copy.Name]);
            return !copy.IsOn(MoveMark.BlockSetting) || mark.ShowsLaterWrites(writes) || mark.MayHaveUnseenWrites(copy, writes);
        }
    }

    private async Task<StageOutcome> DeleteAsync(UnfinishedMove move)
    {
        await client.DeleteIndicesAsync(move.Indices, run.Cancellation);
        return StageOutcome.Changed(Name, $"gave the move up, and deleted {Words.ShortList(move.Indices)} from this cluster");
    }

    private async Task<StageOutcome> KeepAsync(UnfinishedMove move, List<IndexSettings> copies)
    {
        var closed = copies.Where(copy => copy.IsClosed);
        await Concurrently.ForEachAsync(closed, copy => client.OpenIndexAsync(copy.Name, run.Cancellation), run.Cancellation);

        // The copies still have the old cluster's ILM progress, which a later policy would resume.
        var completionSettings = MoveMark.CompletionSettings;
        completionSettings[LifecycleMark.Setting] = $"{LifecycleMark.Blank}";
        await client.ChangeSettingsOfAsync(move.Indices, completionSettings, run.Cancellation);
        return StageOutcome.Changed(Name, $"gave the move up, and kept the copied indices, which are now ready for writes: {move}")
            .Warn("the old cluster's aliases, its lifecycle policies and any writes after the last snapshot were not copied");
    }
}
