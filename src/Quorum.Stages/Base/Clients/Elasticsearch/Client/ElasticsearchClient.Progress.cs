namespace Quorum.Base.Clients.Elasticsearch.Client;

// This part reads the progress of snapshots and recoveries.
internal sealed partial class ElasticsearchClient
{
    private const string EntryPath = "snapshots.snapshots";

    private const string RunningSnapshotsPath = $"/_cluster/state/customs?filter_path={EntryPath}.snapshot,{EntryPath}.repository"
        + $",{EntryPath}.shards.index.index_name,{EntryPath}.shards.shard,{EntryPath}.shards.state";

    private const string SnapshotProgressPath = "/_snapshot/_status?filter_path=snapshots.snapshot"
        + ",snapshots.stats.incremental,snapshots.stats.processed,snapshots.shards_stats.done";

    private const string RecoveriesPath =
        "/_cat/recovery?format=json&active_only=true&bytes=b&h=index,shard,bytes,bytes_recovered,translog_ops_recovered,target_node";

    internal async Task<IReadOnlyList<RunningSnapshot>> RunningSnapshotsAsync(CancellationToken cancellation)
    {
        var response = await GetAsync<WireCustoms>(RunningSnapshotsPath, cancellation);
        return [.. (response.Snapshots?.Snapshots ?? []).Select(ToRunningSnapshot)];
    }

    /// <summary>
    /// Reads the progress of running snapshots, for display only. The call can time out on Elasticsearch 8.19, which queries the repository
    /// for each finished shard whose node has restarted.
    /// </summary>
    internal async Task<IReadOnlyList<SnapshotProgress>> SnapshotProgressAsync(CancellationToken cancellation)
    {
        var response = await GetIfKnownAsync<WireStatuses>(SnapshotProgressPath, cancellation);
        return [.. (response?.Snapshots ?? []).Select(ProgressOf)];
    }

    internal async Task<IReadOnlyList<RunningRecovery>> RecoveriesAsync(CancellationToken cancellation) =>
        await GetAsync<List<RunningRecovery>>(RecoveriesPath, cancellation);

    private static RunningSnapshot ToRunningSnapshot(WireEntry entry)
    {
        var shards = entry.Shards ?? [];
        var unsaved = shards.Where(shard => !shard.IsSaved && !shard.HasFailed).Select(shard => (shard.Index.IndexName, shard.Shard));
        return new(entry.Repository, entry.Snapshot, entry.Shards is null ? null : [.. unsaved], shards.Count(shard => shard.IsSaved))
        {
            HasFailures = shards.Exists(shard => shard.HasFailed),
        };
    }

    private static SnapshotProgress ProgressOf(WireStatus status)
    {
        var bytes = status.Stats?.Incremental?.SizeInBytes ?? 0;

        // Elasticsearch omits the "processed" field once every file is copied.
        var copied = status.Stats?.Processed?.SizeInBytes ?? bytes;
        return new(status.Snapshot, bytes, copied, status.ShardsStats?.Done ?? 0);
    }

    private sealed record WireCustoms(WireEntries? Snapshots = null);

    private sealed record WireEntries(List<WireEntry>? Snapshots = null);

    private sealed record WireEntry(string Snapshot, string Repository, List<WireSnapshotShard>? Shards = null);

    private sealed record WireSnapshotShard(WireSnapshotIndex Index, int Shard, string State)
    {
        public bool IsSaved => State == SnapshotStates.Success;

        public bool HasFailed => State is SnapshotStates.Failed or SnapshotStates.Aborted or SnapshotStates.Missing;
    }

    private sealed record WireSnapshotIndex(string IndexName);

    private sealed record WireStatuses(List<WireStatus>? Snapshots = null);

    private sealed record WireStatus(string Snapshot, WireSnapshotStats? Stats = null, WireShardsStats? ShardsStats = null);

    private sealed record WireSnapshotStats(WireFiles? Incremental = null, WireFiles? Processed = null);

    private sealed record WireFiles(long SizeInBytes);

    private sealed record WireShardsStats(int Done);
}
