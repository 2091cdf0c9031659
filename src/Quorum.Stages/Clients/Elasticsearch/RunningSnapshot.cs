namespace Quorum.Clients.Elasticsearch;

/// <summary>A snapshot that is being taken now.</summary>
/// <param name="Unsaved">The shards that it still needs. Null when Elasticsearch does not list them.</param>
/// <param name="Saved">The number of shards that it has finished.</param>
internal sealed record RunningSnapshot(string Repository, string Name, IReadOnlyList<(string Index, int Shard)>? Unsaved, int Saved)
{
    public const string BackupRepository = "quorum-backup";

    /// <summary>It has given up a shard, so it will end as PARTIAL.</summary>
    public bool HasFailures { get; init; }

    public bool IsBackup => Repository == BackupRepository;
}

/// <summary>How far a running snapshot has come.</summary>
/// <param name="Bytes">What it must copy: the files that no earlier snapshot has.</param>
/// <param name="Saved">The number of shards that it has finished.</param>
internal sealed record SnapshotProgress(string Name, long Bytes, long Copied, int Saved);
