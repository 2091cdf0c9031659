using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Foundation;

namespace Quorum.Operations.Restore.Steps;

/// <summary>Waits for indices that are being restored, for as long as the restore makes progress.</summary>
internal sealed class RestoreWatch(ElasticsearchClient client, IClock clock, IProgress<StageProgress> progress)
{
    /// <summary>
    /// The number of polls without activity after which a shard copy counts as stuck. One poll is not enough, because a copy is also
    /// unassigned between two allocation attempts.
    /// </summary>
    private const int MaxIdlePolls = 5;

    private static readonly TimeSpan StallLimit = TimeSpan.FromMinutes(30);
    private static readonly TimeSpan MinPollInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan MaxPollInterval = TimeSpan.FromSeconds(10);

    internal IClock Clock => clock;

    /// <exception cref="StageException">A shard cannot be restored, or the restore has stalled.</exception>
    public async Task PrimariesAsync(IEnumerable<string> indices, CancellationToken cancellation)
    {
        var why = await WaitAsync([.. indices], primary: true, cancellation);
        if (why is not null)
            throw new StageException(
                why, $"fix the cause and delete the partly restored index or data stream if it still exists, then {Advice.Rerun}");
    }

    /// <param name="warn">Receives the reason why a replica is unassigned, unless all replicas start.</param>
    public async Task ReplicasAsync(IEnumerable<string> indices, Action<string> warn, CancellationToken cancellation)
    {
        if (await WaitAsync([.. indices], primary: false, cancellation) is { } whyYellow) warn(whyYellow);
    }

    private async Task<string?> WaitAsync(HashSet<string> indices, bool primary, CancellationToken cancellation)
    {
        var kind = primary ? "primaries" : "replicas";
        var activity = primary ? "restoring" : "copying";
        var wait = new Wait($"the restored {kind}", StallLimit, Wait.ExponentialBackoff(MinPollInterval, MaxPollInterval), clock);
        var meter = new CopyMeter(clock);
        var (idlePolls, statusText) = (0, "");
        await foreach (var _ in wait.PollsAsync(cancellation))
        {
            var all = await client.ShardsOfAsync(indices, cancellation);
            var copies = all.Where(copy => copy.Primary == primary).ToList();
            var waiting = copies.Find(copy => !copy.Serves);
            if (waiting is null) return null;

            // Recoveries of other indices also count as progress, because the restored shards may be queued behind them.
            var recoveries = await client.RecoveriesAsync(cancellation);
            var startedCount = copies.Count(copy => copy.Serves);
            var hasProgressed = wait.RecordProgress(
                (startedCount, recoveries.Sum(each => each.BytesRecovered + each.TranslogOpsRecovered)));

            var started = $"{startedCount} of {copies.Count} started";
            var step = new StageProgress(kind, activity, (double)startedCount / copies.Count, started);
            progress.Report(
                WithBytes(step, meter, copies.Count, startedCount, [.. recoveries.Where(each => indices.Contains(each.Index))]));
            statusText = $"{startedCount} of {copies.Count} {kind} have started, and {waiting.ShardName} is still waiting";

            var isBusy = recoveries.Count > 0 || all.Any(copy => copy.State is ShardState.Initializing or ShardState.Relocating);
            idlePolls = hasProgressed || isBusy ? 0 : idlePolls + 1;
            if (idlePolls >= MaxIdlePolls && (!primary || await IsRedAsync(waiting, cancellation)))
            {
                var subject = primary ? "Shard" : "A replica of";
                var why = await client.WhyUnassignedAsync(waiting, cancellation);
                return $"{subject} {waiting.ShardName} cannot start on any node: {why}";
            }
        }

        throw new StageException(
            $"The restore has made no progress for {StallLimit.TotalMinutes:0} min: {statusText}.",
            $"check the disks and shards with {Advice.Status}; then {Advice.Rerun}");
    }

    /// <summary>
    /// Adds estimated bytes to the progress. Elasticsearch only reports the sizes of recovering shards, so the other shards are assumed to
    /// have the same average size.
    /// </summary>
    private static StageProgress WithBytes(StageProgress step, CopyMeter meter, int copies, int startedCount, List<RunningRecovery> running)
    {
        var average = running.Count == 0 ? 0 : running.Sum(each => each.Bytes) / running.Count;
        return average == 0
            ? step
            : meter.Describe(step, (startedCount * average) + running.Sum(each => each.BytesRecovered), copies * average);
    }

    private async Task<bool> IsRedAsync(ShardCopy copy, CancellationToken cancellation)
    {
        var view = await client.LocalViewAsync(cancellation);
        return view.RedShards.Contains(copy.ShardName);
    }
}
