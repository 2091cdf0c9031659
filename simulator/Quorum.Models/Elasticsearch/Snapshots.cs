namespace Quorum.Models.Elasticsearch;

/// <param name="Type"><c>fs</c> or <c>s3</c>.</param>
public sealed record SnapshotRepository(string Name, string Type, IReadOnlyDictionary<string, string> Settings)
{
    public List<Snapshot> Snapshots { get; init; } = [];

    public bool IsReadOnly() => Settings.GetValueOrDefault("readonly") == "true";
}

/// <param name="Policy">The lifecycle policy that took it; null for one taken by hand.</param>
public sealed record Snapshot(
    string Name,
    string Uuid,
    IReadOnlyList<string> Indices,
    int Shards,
    ElasticsearchVersion Version,
    TimeSpan StartedAt,
    TimeSpan? EndedAt,
    string? Policy = null);

/// <summary>One shard of a running snapshot. Its primary cannot move until it is saved, unless it is paused.</summary>
/// <param name="Takes">From the start of the snapshot, without pauses.</param>
public sealed record ShardSnapshot(Snapshot Snapshot, ShardGroup Shard, TimeSpan Takes)
{
    public bool HasFailed { get; internal set; }

    internal TimeSpan? PausedAt { get; set; }

    /// <summary>Each pause postpones it when the shard resumes.</summary>
    internal TimeSpan EndsAt { get; set; } = Snapshot.StartedAt + Takes;

    /// <summary>The share that is saved, from 0 to 1.</summary>
    public double Done(TimeSpan now)
    {
        var left = EndsAt - (PausedAt ?? now);
        return left <= TimeSpan.Zero ? 1 : (Takes - left) / Takes;
    }
}

/// <summary>One index as a snapshot holds it: settings and every live document with its version.</summary>
/// <param name="Settings">Flat names with <c>index.</c>, without the numbers of shards and replicas.</param>
/// <param name="Documents">By shard.</param>
public sealed record SnapshotIndex(
    string Name,
    int Replicas,
    IReadOnlyDictionary<string, string> Settings,
    IReadOnlyList<IReadOnlyList<Document>> Documents)
{
    /// <summary>Absent in snapshots of earlier versions.</summary>
    public IndexOutline? Outline { get; init; }

    public bool IsCompatibleWith(ElasticsearchVersion version)
    {
        var index = new IndexState(Name, "", 0, 0, default);
        foreach (var (key, value) in Settings) index.Settings[key] = value;
        return !Settings.ContainsKey(IndexState.CreatedSetting) || index.IsCompatibleWith(version);
    }
}

/// <summary>What a snapshot holds beside indices; null for a part that it lacks.</summary>
/// <param name="Metadata">JSON, as it was given.</param>
/// <param name="StartedMillis">By the wall clock: a snapshot outlives the model's.</param>
public sealed record SnapshotState(
    GlobalState? Global = null, IReadOnlyDictionary<string, string>? Security = null, string? Metadata = null, long StartedMillis = 0)
{
    /// <summary>Of a partial snapshot: index → its shards that had no primary.</summary>
    public IReadOnlyDictionary<string, int[]> Lacking { get; init; } = new Dictionary<string, int[]>();

    /// <summary>The data streams that were saved as such, not only by single backing indices.</summary>
    public IReadOnlyList<string>? Streams { get; init; }
}

public sealed record GlobalState(
    IReadOnlyDictionary<string, string> Persistent,
    IReadOnlyDictionary<string, string> Definitions,
    IReadOnlyDictionary<string, SlmPolicy> SlmPolicies);

/// <summary>A snapshot lifecycle policy. Times are of the model's clock.</summary>
/// <param name="Name">Name of the snapshots, date math as given, e.g. <c>&lt;nightly-{now/d}&gt;</c>.</param>
/// <param name="ExpireAfter">Age at which a snapshot of the policy goes; null keeps all.</param>
/// <param name="Definition">The policy's JSON as it was put.</param>
public sealed record SlmPolicy(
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
}

public sealed record SlmRun(string Snapshot, TimeSpan At, string? Details = null);
