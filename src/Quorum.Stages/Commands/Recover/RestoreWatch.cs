using Quorum.Elasticsearch;
using Quorum.Foundation;

namespace Quorum.Snapshots;

/// <summary>Follows indices that are being restored. It waits as long as bytes arrive.</summary>
public sealed class RestoreWatch(ElasticsearchClient client, IClock clock, IProgress<StageProgress> progress)
{
    /// <summary>A copy is also without a node between two attempts, so one look proves nothing.</summary>
    private const int IdleLooks = 5;

    private static readonly TimeSpan StallLimit = TimeSpan.FromMinutes(30);
    private static readonly TimeSpan ShortestLook = TimeSpan.FromMilliseconds(200), LongestLook = TimeSpan.FromSeconds(10);

    /// <exception cref="StageException">A shard cannot be restored, or nothing moves.</exception>
    public async Task PrimariesAsync(IEnumerable<string> indices, CancellationToken cancellation)
    {
        if (await WaitAsync([.. indices], primary: true, cancellation) is { } why)
            throw new StageException(why, $"remove the cause and what is left of that index, then {Advice.Again}");
    }

    /// <returns>Why a replica has no node; null when all have started.</returns>
    public Task<string?> ReplicasAsync(IEnumerable<string> indices, CancellationToken cancellation) =>
        WaitAsync([.. indices], primary: false, cancellation);

    private async Task<string?> WaitAsync(HashSet<string> indices, bool primary, CancellationToken cancellation)
    {
        var (idle, last, movedAt) = (0, (Started: -1, Bytes: 0L), clock.Now);
        var what = $"the restored {(primary ? "primaries" : "replicas")}";
        await foreach (var _ in new Wait(what, Wait.NoLimit, Wait.Growing(ShortestLook, LongestLook), clock).LooksAsync(cancellation))
        {
            var all = await client.ShardsAsync(cancellation);
            var copies = all.Where(copy => copy.Primary == primary && indices.Contains(copy.Index)).ToList();
            if (copies.Find(copy => !copy.Serves) is not { } waiting) break;
            var recovered = await client.RecoveredBytesAsync(cancellation);
            var now = (Started: copies.Count(copy => copy.Serves), Bytes: recovered.Sum(index => index.Sum()));
            var told = $"{now.Started} of {copies.Count} started";
            progress.Report(new(
                primary ? "primaries" : "replicas", primary ? "restoring" : "copying", (double)now.Started / copies.Count,
                $"{told}, {RestoreSite.Size(indices.Sum(index => recovered[index].Sum()))} of the next ones copied"));

            idle = now != last || all.Any(copy => copy.State is ShardState.Initializing or ShardState.Relocating) ? 0 : idle + 1;
            if (now != last) (last, movedAt) = (now, clock.Now);
            if (idle >= IdleLooks && (!primary || (await client.LocalViewAsync(cancellation)).RedShards.Contains(waiting.ShardName)))
                return $"{(primary ? "Shard" : "A replica of")} {waiting.ShardName} starts on no node: "
                    + await client.WhyUnassignedAsync(waiting, cancellation);
            if (clock.Now - movedAt >= StallLimit)
                throw new StageException(
                    $"The restore has not moved for {StallLimit.TotalMinutes:0} min: {told}, and {waiting.ShardName} has not.",
                    $"{Advice.Status} shows disks and shards; then {Advice.Again}");
        }
        return null;
    }
}
