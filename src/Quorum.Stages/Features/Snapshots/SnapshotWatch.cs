using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Foundation;

namespace Quorum.Features.Snapshots;

/// <summary>Waits for a snapshot to finish, for as long as it makes progress. A first snapshot may take a day.</summary>
internal sealed class SnapshotWatch(ElasticsearchClient client, IClock clock, IProgress<StageProgress> progress)
{
    private static readonly TimeSpan StallLimit = TimeSpan.FromHours(2), AppearanceTimeout = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan MinPollInterval = TimeSpan.FromMilliseconds(250), MaxPollInterval = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long to wait before querying how many bytes a snapshot has copied. The query involves every data node, and the delay avoids it
    /// for most snapshots.
    /// </summary>
    private static readonly TimeSpan ProgressQueryDelay = TimeSpan.FromSeconds(10);

    /// <exception cref="StageException">The snapshot has made no progress for a long time.</exception>
    public async Task<SnapshotInfo> WaitForEndAsync(string repository, string name, CancellationToken cancellation)
    {
        SnapshotInfo? snapshot = null;
        var meter = new CopyMeter(clock);
        var wait = new Wait($"the snapshot {name}", StallLimit, Wait.ExponentialBackoff(MinPollInterval, MaxPollInterval), clock);
        await foreach (var waited in wait.PollsAsync(cancellation))
        {
            // The first polls request the snapshot's full details, because most snapshots finish quickly. Later polls omit the long list of
            // indices until the snapshot has finished.
            var isLongRunning = waited >= ProgressQueryDelay;
            if (isLongRunning) snapshot = await client.SnapshotHeadsAsync(repository, name, cancellation).FirstOrDefaultAsync(cancellation);
            if (!isLongRunning || snapshot is { IsRunning: false })
                snapshot = (await client.SnapshotsAsync(repository, name, cancellation)).SingleOrDefault();

            var step = new StageProgress($"snapshot {name}", snapshot?.State.ToLowerInvariant() ?? "starting");
            if (isLongRunning && snapshot is { IsRunning: true } && await ReadProgressAsync(name, cancellation) is { } running)
            {
                wait.RecordProgress((running.CopiedBytes, running.SavedShardCount));
                step = meter.Describe(step, running.CopiedBytes, running.Bytes);
            }

            progress.Report(step);
            if (snapshot is { IsRunning: false }) return snapshot;
            if (snapshot is null && waited > AppearanceTimeout)
                throw new StageException($"Snapshot {repository}/{name} was requested, but is not listed in the repository.", Advice.Rerun);
        }

        throw new StageException(
            $"Snapshot {repository}/{name} is {snapshot?.State}, and has copied nothing for {Words.RoundedDuration(StallLimit)}.",
            $"find the stalled shards with GET /_snapshot/{repository}/{name}/_status; then {Advice.Rerun}");
    }

    private async Task<SnapshotProgress?> ReadProgressAsync(string name, CancellationToken cancellation)
    {
        try
        {
            return (await client.SnapshotProgressAsync(cancellation)).FirstOrDefault(each => each.Name == name);
        }
        catch (ElasticsearchException busy) when (busy.IsTemporary)
        {
            // One slow data node can fail the progress request while the snapshot itself continues.
            return null;
        }
    }
}
