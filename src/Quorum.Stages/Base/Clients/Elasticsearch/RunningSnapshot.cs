namespace Quorum.Base.Clients.Elasticsearch;

/// <summary>A snapshot that is being taken now.</summary>
/// <param name="UnsavedShards">The shards that are not saved yet, or null if Elasticsearch does not list them.</param>
/// <param name="SavedShardCount">The number of shards that it has finished.</param>
internal sealed record RunningSnapshot(
    string Repository, string Name, IReadOnlyList<(string Index, int Shard)>? UnsavedShards, int SavedShardCount)
{
    public const string BackupRepository = "quorum-backup";

    /// <summary>True if a shard has failed, so the snapshot will finish as PARTIAL.</summary>
    public bool HasFailures { get; init; }

    public bool IsBackup => Repository == BackupRepository;
}

/// <summary>The progress of a running snapshot.</summary>
/// <param name="Bytes">The total size of the files to copy. Files that an earlier snapshot contains are not counted.</param>
/// <param name="SavedShardCount">The number of shards that it has finished.</param>
internal sealed record SnapshotProgress(string Name, long Bytes, long CopiedBytes, int SavedShardCount);
