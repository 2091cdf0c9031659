using Quorum.Elasticsearch;
using Quorum.Foundation;

namespace Quorum.Snapshots;

/// <summary>Follows indices that are being restored. It waits as long as bytes arrive.</summary>
public sealed class RestoreWatch(ElasticsearchClient client, IClock clock, IProgress<StageProgress> progress)
{
    /// <summary>
    /// A copy must be idle for this many looks, because it is also without a node between two attempts.
    /// </summary>
    private const int IdleLooks = 5;

    private static readonly TimeSpan StallLimit = TimeSpan.FromMinutes(30);
    private static readonly TimeSpan ShortestLook = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan LongestLook = TimeSpan.FromSeconds(10);

    internal IClock Clock => clock;

    /// <exception cref="StageException">A shard cannot be restored, or nothing moves.</exception>
    public async Task PrimariesAsync(IEnumerable<string> indices, CancellationToken cancellation)
    {
        var why = await WaitAsync([.. indices], primary: true, cancellation);
        if (why is not null)
            throw new StageException(why, $"remove the cause and what is left of that index, then {Advice.Again}");
    }

    /// <returns>Why a replica has no node; null when all have started.</returns>
    public Task<string?> ReplicasAsync(IEnumerable<string> indices, CancellationToken cancellation) =>
        WaitAsync([.. indices], primary: false, cancellation);

    private async Task<string?> WaitAsync(HashSet<string> indices, bool primary, CancellationToken cancellation)
    {
        var kind = primary ? "primaries" : "replicas";
        var activity = primary ? "restoring" : "copying";
        var wait = new Wait($"the restored {kind}", Wait.NoLimit, Wait.Growing(ShortestLook, LongestLook), clock);

        var idleLooks = 0;
        var last = (Started: -1, Bytes: 0L);
        var movedAt = clock.Now;
        await foreach (var _ in wait.LooksAsync(cancellation))
        {
            var all = await client.ShardsAsync(cancellation);
            var copies = all.Where(copy => copy.Primary == primary && indices.Contains(copy.Index)).ToList();
            var waiting = copies.Find(copy => !copy.Serves);
            if (waiting is null) break;

            var recovered = await client.RecoveredBytesAsync(cancellation);
            var now = (Started: copies.Count(copy => copy.Serves), Bytes: recovered.Sum(index => index.Sum()));
            var started = $"{now.Started} of {copies.Count} started";
            var copied = RestoreSite.Size(indices.Sum(index => recovered[index].Sum()));
            var share = (double)now.Started / copies.Count;
            progress.Report(new(kind, activity, share, $"{started}, {copied} of the next ones copied"));

            var hasMoved = now != last;
            var isBusy = all.Any(copy => copy.State is ShardState.Initializing or ShardState.Relocating);
            idleLooks = hasMoved || isBusy ? 0 : idleLooks + 1;
            if (hasMoved)
            {
                last = now;
                movedAt = clock.Now;
            }

            if (idleLooks >= IdleLooks && (!primary || await IsRedAsync(waiting, cancellation)))
            {
                var subject = primary ? "Shard" : "A replica of";
                var why = await client.WhyUnassignedAsync(waiting, cancellation);
                return $"{subject} {waiting.ShardName} starts on no node: {why}";
            }

            if (clock.Now - movedAt >= StallLimit)
                throw new StageException(
                    $"The restore has not moved for {StallLimit.TotalMinutes:0} min: "
                        + $"{started}, and {waiting.ShardName} has not.",
                    $"{Advice.Status} shows disks and shards; then {Advice.Again}");
        }

        return null;
    }

    private async Task<bool> IsRedAsync(ShardCopy copy, CancellationToken cancellation)
    {
        var view = await client.LocalViewAsync(cancellation);
        return view.RedShards.Contains(copy.ShardName);
    }
}
