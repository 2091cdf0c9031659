using Quorum.Elasticsearch;
using Quorum.Foundation;

namespace Quorum.Snapshots;

/// <summary>
/// Makes up for a snapshot that a restart has cut short. A rollback waits for no snapshot, and any roll can meet one that began
/// between its last look and its stop.
/// </summary>
internal sealed class CutSnapshot(ClusterSnapshots snapshots)
{
    /// <summary>The roll has succeeded, so a failure here is only a warning.</summary>
    public async Task<StageOutcome> ReplaceAsync(StageOutcome rolled, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        string? cut = null;
        try
        {
            cut = await snapshots.NewestIfPartialAsync(cancellation);
            if (cut is null) return rolled;

            var whole = await snapshots.TakeOrAdoptAsync("after-roll", progress, cancellation);
            return rolled.With(StageOutcome.Warning, $"snapshot {cut} lacks shards, so the whole snapshot {whole.Snapshot} was taken");
        }
        catch (Exception failure) when (failure is StageException or ElasticsearchException)
        {
            // A repository that is missing or cannot be read is the smoke test's business.
            return cut is null
                ? rolled
                : rolled.With(StageOutcome.Warning, $"snapshot {cut} lacks shards. {failure.Message} Take one: {Advice.Snapshot}");
        }
    }
}
