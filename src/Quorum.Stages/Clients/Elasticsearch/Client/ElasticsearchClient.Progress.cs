using Quorum.Clients.Elasticsearch;

namespace Quorum.Elasticsearch;

// How far snapshots and recoveries have come.
public sealed partial class ElasticsearchClient
{
    private const string RunningSnapshotsPath = "/_snapshot/_status?filter_path=snapshots.snapshot,snapshots.repository"
        + ",snapshots.stats.incremental,snapshots.stats.processed,snapshots.indices.*.shards.*.stage";

    private const string RecoveriesPath =
        "/_cat/recovery?format=json&active_only=true&bytes=b&h=index,shard,bytes,bytes_recovered,translog_ops_recovered";

    /// <returns>Number of snapshots being taken now.</returns>
    public async Task<int> SnapshotsUnderWayAsync(CancellationToken cancellation) => (await RunningSnapshotsAsync(cancellation)).Count;

    /// <summary>Returns the bytes that the running recoveries have copied, by index.</summary>
    public async Task<ILookup<string, long>> RecoveredBytesAsync(CancellationToken cancellation) =>
        (await RecoveriesAsync(cancellation)).ToLookup(each => each.Index, each => each.BytesRecovered);

    internal async Task<IReadOnlyList<RunningSnapshot>> RunningSnapshotsAsync(CancellationToken cancellation)
    {
        var wire = await GetIfKnownAsync<WireStatuses>(RunningSnapshotsPath, cancellation);
        return [.. (wire?.Snapshots ?? []).Select(Running)];
    }

    internal async Task<IReadOnlyList<RunningRecovery>> RecoveriesAsync(CancellationToken cancellation) =>
        await GetAsync<List<RunningRecovery>>(RecoveriesPath, cancellation);

    private static RunningSnapshot Running(WireStatus status)
    {
        var bytes = status.Stats?.Incremental?.SizeInBytes ?? 0;

        // Elasticsearch leaves this out once every file is copied.
        var copied = status.Stats?.Processed?.SizeInBytes ?? bytes;
        var unsaved = status.Indices?.SelectMany(index => index.Value.Shards
            .Where(shard => shard.Value.Stage is not ("DONE" or "FAILURE"))
            .Select(shard => (index.Key, ParseNumber(shard.Key))));
        var stages = (status.Indices ?? []).Values.SelectMany(index => index.Shards.Values).Select(shard => shard.Stage);
        return new(status.Repository, status.Snapshot, bytes, copied, unsaved?.ToList()) { HasFailures = stages.Contains("FAILURE") };
    }

    private sealed record WireStatuses(List<WireStatus>? Snapshots = null);

    private sealed record WireStatus(
        string Snapshot, string Repository, WireCopying? Stats = null, Dictionary<string, WireSavedIndex>? Indices = null);

    private sealed record WireCopying(WireFiles? Incremental = null, WireFiles? Processed = null);

    private sealed record WireFiles(long SizeInBytes);

    private sealed record WireSavedIndex(Dictionary<string, WireSavedShard> Shards);

    private sealed record WireSavedShard(string Stage);
}
