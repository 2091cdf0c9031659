namespace Quorum.Models.Elasticsearch;

/// <param name="Type">The repository type: <c>fs</c> or <c>s3</c>.</param>
internal sealed record SnapshotRepository(string Name, string Type, IReadOnlyDictionary<string, string> Settings)
{
    public List<Snapshot> Snapshots { get; init; } = [];

    public bool IsReadOnly() => Settings.GetValueOrDefault("readonly") == "true";
}

/// <param name="Policy">The SLM policy that took the snapshot, or null for a manual snapshot.</param>
internal sealed record Snapshot(
    string Name,
    string Uuid,
    IReadOnlyList<string> Indices,
    int Shards,
    ElasticsearchVersion Version,
    TimeSpan StartedAt,
    TimeSpan? EndedAt,
    string? Policy = null);

/// <summary>One shard of a running snapshot. The primary cannot relocate until the shard snapshot finishes or is paused.</summary>
/// <param name="Takes">The time from the start of the snapshot until this shard is saved, excluding pauses.</param>
internal sealed record ShardSnapshot(Snapshot Snapshot, ShardGroup Shard, TimeSpan Takes)
{
    public bool HasFailed { get; internal set; }

    internal TimeSpan? PausedAt { get; set; }

    /// <summary>The time when the shard snapshot will finish. The length of each pause is added when the snapshot resumes.</summary>
    internal TimeSpan EndsAt { get; set; } = Snapshot.StartedAt + Takes;

    /// <summary>Returns the fraction of the shard that has been saved, from 0 to 1.</summary>
    public double Done(TimeSpan now)
    {
        var left = EndsAt - (PausedAt ?? now);
        return left <= TimeSpan.Zero ? 1 : (Takes - left) / Takes;
    }
}

/// <summary>One index as a snapshot holds it: settings and every live document with its version.</summary>
/// <param name="Settings">The index settings in flat format, with the <c>index.</c> prefix. Shard and replica counts are not
/// included.</param>
/// <param name="Documents">The documents, grouped by shard.</param>
internal sealed record SnapshotIndex(
    string Name,
    int Replicas,
    IReadOnlyDictionary<string, string> Settings,
    IReadOnlyList<IReadOnlyList<Document>> Documents)
{
    /// <summary>Index metadata such as aliases and mappings. Null in snapshots taken by earlier versions of the simulator.</summary>
    public IndexOutline? Outline { get; init; }

    public bool IsCompatibleWith(ElasticsearchVersion version)
    {
        var index = new IndexState(Name, "", 0, 0, default);
        foreach (var (key, value) in Settings) index.Settings[key] = value;
        return !Settings.ContainsKey(IndexState.CreatedSetting) || index.IsCompatibleWith(version);
    }
}

/// <summary>The contents of a snapshot other than indices. A part that the snapshot does not include is null.</summary>
/// <param name="Metadata">The snapshot's metadata, as the JSON that the client sent.</param>
/// <param name="StartedMillis">The start time in wall-clock time, because a snapshot outlives the model's virtual clock.</param>
internal sealed record SnapshotState(
    GlobalState? Global = null, IReadOnlyDictionary<string, string>? Security = null, string? Metadata = null, long StartedMillis = 0)
{
    /// <summary>The shards that are missing from a partial snapshot because they had no primary, keyed by index name.</summary>
    public IReadOnlyDictionary<string, int[]> Lacking { get; init; } = new Dictionary<string, int[]>();

    /// <summary>The data streams in the snapshot. A stream is not listed if only individual backing indices were saved.</summary>
    public IReadOnlyList<string>? Streams { get; init; }

    /// <summary>True if the snapshot was requested with <c>partial</c>, which lets indices be deleted while it runs.</summary>
    public bool AllowsPartial { get; init; }
}

internal sealed record GlobalState(
    IReadOnlyDictionary<string, string> Persistent,
    IReadOnlyDictionary<string, string> Definitions,
    IReadOnlyDictionary<string, SlmPolicy> SlmPolicies)
{
    /// <summary>The node shutdown records, by node id. Null in snapshots taken by earlier versions of the simulator.</summary>
    public IReadOnlyDictionary<string, ShutdownRecord>? Shutdowns { get; init; }

    /// <summary>Only versions before 8.7 restore it. Null in snapshots taken by earlier versions of the simulator.</summary>
    public string? IlmMode { get; init; }
}

/// <summary>A snapshot lifecycle policy. Times use the model's virtual clock.</summary>
/// <param name="Name">The snapshot name with date math unresolved, such as <c>&lt;nightly-{now/d}&gt;</c>.</param>
/// <param name="ExpireAfter">The age at which the policy's snapshots are deleted, or null to keep them all.</param>
/// <param name="Definition">The policy's JSON, as the client sent it.</param>
internal sealed record SlmPolicy(
    string Id,
    long Version,
    TimeSpan ModifiedAt,
    string Name,
    string Schedule,
    string Repository,
    TimeSpan? ExpireAfter,
    int? MinCount,
    int? MaxCount,
    string Definition)
{
    public SlmRun? LastSuccess { get; init; }

    public SlmRun? LastFailure { get; init; }

    public int FailuresSinceSuccess { get; init; }
}

internal sealed record SlmRun(string Snapshot, TimeSpan At, string? Details = null);
