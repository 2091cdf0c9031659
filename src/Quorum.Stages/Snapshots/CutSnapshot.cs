using Quorum.Elasticsearch;
using Quorum.Foundation;

namespace Quorum.Snapshots;

/// <summary>
/// Makes up for a snapshot that a restart has cut short. A rollback waits for no snapshot, a roll interrupts a backup when it finds no
/// gap, and any snapshot can begin between the last poll and a stop.
/// </summary>
internal sealed class CutSnapshot(ClusterSnapshots snapshots)
{
    private const string Reason = "after-roll";

    /// <summary>The roll has failed, and its report must not wait for a snapshot. Elasticsearch finishes it alone.</summary>
    public async Task BeginAnotherAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        if (await snapshots.NewestIfPartialAsync(cancellation) is not { } cut) return;

        var another = await snapshots.BeginAsync(Reason, indices: null, notes: null, cancellation);
        progress.Report(new($"snapshot {cut}", $"lacks shards, so the snapshot {another} was begun"));
    }

    /// <summary>The roll has succeeded, so a failure here is only a warning.</summary>
    public async Task<StageOutcome> ReplaceAsync(StageOutcome rolled, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        string? cut = null;
        try
        {
            cut = await snapshots.NewestIfPartialAsync(cancellation);
            if (cut is null) return rolled;

            var whole = await snapshots.TakeOrAdoptAsync(Reason, progress, cancellation);
            return rolled.Warn($"snapshot {cut} lacks shards, so the whole snapshot {whole.Snapshot} was taken");
        }
        catch (Exception failure) when (failure is StageException or ElasticsearchException)
        {
            // A repository that is missing or cannot be read is the smoke test's business.
            return cut is null
                ? rolled
                : rolled.Warn($"snapshot {cut} lacks shards. {failure.Message} Take one: {Advice.Snapshot}");
        }
    }
}
