using Quorum.Clients.Elasticsearch;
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
        var wait = new Wait($"the restored {kind}", StallLimit, Wait.Growing(ShortestLook, LongestLook), clock);
        var meter = new CopyMeter(clock);
        var (idleLooks, where) = (0, "");
        await foreach (var _ in wait.LooksAsync(cancellation))
        {
            var all = await client.ShardsOfAsync(indices, cancellation);
            var copies = all.Where(copy => copy.Primary == primary).ToList();
            var waiting = copies.Find(copy => !copy.Serves);
            if (waiting is null) return null;

            // Other indices count too, because their recoveries may be what these wait for.
            var recoveries = await client.RecoveriesAsync(cancellation);
            var served = copies.Count(copy => copy.Serves);
            var hasMoved = wait.NoteWork((served, recoveries.Sum(each => each.BytesRecovered + each.TranslogOpsRecovered)));

            var started = $"{served} of {copies.Count} started";
            var step = new StageProgress(kind, activity, (double)served / copies.Count, started);
            progress.Report(WithBytes(step, meter, copies.Count, served, [.. recoveries.Where(each => indices.Contains(each.Index))]));
            where = $"{started}, and {waiting.ShardName} has not";

            var isBusy = recoveries.Count > 0 || all.Any(copy => copy.State is ShardState.Initializing or ShardState.Relocating);
            idleLooks = hasMoved || isBusy ? 0 : idleLooks + 1;
            if (idleLooks >= IdleLooks && (!primary || await IsRedAsync(waiting, cancellation)))
            {
                var subject = primary ? "Shard" : "A replica of";
                var why = await client.WhyUnassignedAsync(waiting, cancellation);
                return $"{subject} {waiting.ShardName} starts on no node: {why}";
            }
        }

        throw new StageException(
            $"The restore has not moved for {StallLimit.TotalMinutes:0} min: {where}.",
            $"{Advice.Status} shows disks and shards; then {Advice.Again}");
    }

    /// <summary>Elasticsearch tells only the sizes of the copies that are on their way, so the others are taken to be like them.</summary>
    private static StageProgress WithBytes(StageProgress step, CopyMeter meter, int copies, int served, List<RunningRecovery> running)
    {
        var usual = running.Count == 0 ? 0 : running.Sum(each => each.Bytes) / running.Count;
        return usual == 0 ? step : meter.Describe(step, (served * usual) + running.Sum(each => each.BytesRecovered), copies * usual);
    }

    private async Task<bool> IsRedAsync(ShardCopy copy, CancellationToken cancellation)
    {
        var view = await client.LocalViewAsync(cancellation);
        return view.RedShards.Contains(copy.ShardName);
    }
}
