using System.Text.Json;
using System.Text.Json.Serialization;
using Quorum.Foundation;
using Quorum.Rollout.Observing;

namespace Quorum.Base.Clients.Elasticsearch;

/// <summary><c>GET /</c>.</summary>
/// <param name="ClusterUuid"><c>_na_</c> until the cluster has formed.</param>
internal sealed record RootInfo(string Name, string ClusterUuid)
{
    public bool Formed => ClusterUuid is not ("_na_" or "");
}

/// <summary><c>GET /_cluster/health</c>.</summary>
/// <param name="TimedOut">The awaited state did not come (HTTP 408).</param>
internal sealed record ClusterHealth(
    HealthStatus Status, bool TimedOut = false, int NumberOfNodes = 0, int ActiveShards = 0, int RelocatingShards = 0,
    int InitializingShards = 0, int UnassignedShards = 0, int NumberOfPendingTasks = 0, int NumberOfInFlightFetch = 0);

/// <summary>One node of <c>GET /_nodes</c>.</summary>
internal sealed record NodeInfo
{
    /// <summary>Chosen by Elasticsearch once for each data path.</summary>
    public required string Id { get; init; }

    /// <summary><c>node.name</c>; the slot's name.</summary>
    public required string Name { get; init; }

    public string Ip { get; init; } = "";

    public string Version { get; init; } = "";

    public IReadOnlyList<string> Roles { get; init; } = [];

    /// <summary>Attribute <c>zone</c>; null when the node has none.</summary>
    public string? Zone { get; init; }

    internal IReadOnlyDictionary<string, string>? Attributes { get; init; }

    /// <summary>The embedded AWS marks a node whose volume is a folder on this machine's disk. No parameter makes that larger.</summary>
    internal bool IsOnAFolder => Attributes?.GetValueOrDefault("quorum_volume") == "folder";

    /// <summary>Whether memory is locked; null when unknown.</summary>
    public bool? Mlockall { get; init; }

    /// <summary>When the JVM started; null when unknown.</summary>
    public DateTimeOffset? Started { get; init; }

    /// <summary>Settings of the node's configuration by full name; lists joined by commas.</summary>
    public required IReadOnlyDictionary<string, string> Settings { get; init; }

    public bool MasterEligible => Roles.Contains("master");

    public bool HoldsData => Roles.Any(role => role == "data" || role.StartsWith("data_", StringComparison.Ordinal));
}

/// <summary>One node of <c>GET /_nodes/stats</c>; null is unknown.</summary>
/// <param name="Clock">The node's own time when it answered.</param>
internal sealed record NodeStats(
    string Name, long? DiskTotalBytes = null, long? DiskAvailableBytes = null, int? HeapUsedPercent = null, TimeSpan? Uptime = null,
    DateTimeOffset? Clock = null)
{
    public double? DiskUsedPercent =>
        DiskTotalBytes is > 0 && DiskAvailableBytes is { } free ? 100.0 * (DiskTotalBytes.Value - free) / DiskTotalBytes.Value : null;
}

/// <param name="LastCommitted">The voting configuration in force: ids of nodes.</param>
/// <param name="Exclusions">Names of nodes that are excluded from voting.</param>
internal sealed record Coordination(string ClusterUuid, IReadOnlyList<string> LastCommitted, IReadOnlyList<string> Exclusions);

/// <summary>One entry of <c>GET /_nodes/shutdown</c>.</summary>
/// <param name="Type"><c>RESTART</c>, <c>REMOVE</c>, <c>REPLACE</c> or <c>SIGTERM</c>.</param>
internal sealed record ShutdownRecord(string NodeId, string Type, string Reason);

internal sealed record PendingTask(string Source, TimeSpan InQueue);

/// <summary>Public from 8.7 on.</summary>
internal sealed record HealthReport(IReadOnlyDictionary<string, HealthIndicator> Indicators);

internal sealed record HealthIndicator(HealthStatus Status, string? Symptom = null)
{
    /// <summary>Only a verbose report has it.</summary>
    [JsonInclude]
    internal IReadOnlyList<Explanation>? Diagnosis { get; init; }

    internal sealed record Explanation(string? Cause = null, Resources? AffectedResources = null);

    internal sealed record Resources(IReadOnlyList<string>? SlmPolicies = null);
}

/// <summary>One certificate a node uses, from <c>GET /_ssl/certificates</c>.</summary>
internal sealed record CertificateInfo(string Path, bool HasPrivateKey, DateTimeOffset Expiry)
{
    [JsonInclude]
    internal string SubjectDn { get; init; } = "";
}

/// <summary>The cluster as one node knows it, without asking the master.</summary>
/// <param name="HasMaster">False: what the node knows may be outdated.</param>
/// <param name="Nodes">Names.</param>
/// <param name="RedShards">Shards that Elasticsearch counts as red, as <c>index[0]</c>.</param>
internal sealed record LocalView(bool HasMaster, IReadOnlySet<string> Nodes, IReadOnlyList<string> RedShards);

[JsonConverter(typeof(AnyCaseEnum<ShardState>))]
internal enum ShardState { Unassigned, Initializing, Started, Relocating }

/// <summary>One copy of a shard, from <c>GET /_cat/shards</c>.</summary>
/// <param name="Shard">From 0.</param>
/// <param name="NodeName">The copy's node; the source node while it relocates; null while unassigned.</param>
/// <param name="UnassignedReason">E.g. <c>NODE_LEFT</c>, <c>NODE_RESTARTING</c>; null while assigned.</param>
internal sealed record ShardCopy(
    string Index, int Shard, bool Primary, ShardState State, string? NodeName, string? NodeId, string? UnassignedReason = null)
{
    /// <summary>A relocating copy keeps serving until its target has started.</summary>
    public bool Serves => State is ShardState.Started or ShardState.Relocating;

    /// <summary>The node that it relocates to, or null.</summary>
    internal string? TargetName { get; init; }

    /// <summary>The copy was made by a new index, a restore or a new replica, and has never started.</summary>
    internal bool IsNew => !Serves && UnassignedReason is "INDEX_CREATED" or "NEW_INDEX_RESTORED" or "REPLICA_ADDED";

    /// <summary>A node has room for it, and it only waits for other recoveries. Only the smoke test asks for that.</summary>
    internal bool IsQueued { get; init; }

    /// <summary>E.g. <c>logs[2]</c>.</summary>
    public string ShardName => $"{Index}[{Shard}]";

    /// <summary>Why it is unassigned, in brackets; empty when it is not.</summary>
    public string Why => UnassignedReason is { } reason ? $" ({reason})" : "";
}

/// <param name="NodeIds">Where the assigned copies are that may become primary without losing data.</param>
internal sealed record InSyncShard(string Index, int Shard, IReadOnlyList<string> NodeIds);

internal sealed record IndexSettings(string Name, IReadOnlyDictionary<string, string> All)
{
    /// <returns>Null when the index does not have the setting.</returns>
    public string? this[string setting] => All.GetValueOrDefault(setting);

    /// <summary>A searchable snapshot: its data is in the repository, and what nodes hold of it is a cache.</summary>
    public bool IsMounted => this["index.store.type"] == "snapshot";

    /// <summary>Closed after its shards were checked. Opening the index removes the mark.</summary>
    public bool IsClosed => IsOn("index.verified_before_close");

    public bool IsOn(string setting) => this[setting] == "true";
}

/// <summary>An index that index lifecycle management is moving, from the cluster state.</summary>
internal sealed record IlmStep(string Index, string? Action = null, string? Step = null);

/// <param name="State"><c>SUCCESS</c>, <c>IN_PROGRESS</c>, <c>PARTIAL</c>, <c>FAILED</c>.</param>
internal sealed record SnapshotInfo(string Repository, string Snapshot, string State, DateTimeOffset? Ended)
{
    public IReadOnlyList<string> Indices { get; init; } = [];

    /// <summary>Version of the oldest node when the snapshot was taken, e.g. <c>8.17.2</c>.</summary>
    public string Version { get; init; } = "";

    public int Shards { get; init; }

    public int FailedShards { get; init; }

    /// <summary>The indices of the failed shards.</summary>
    internal IReadOnlyList<string> Incomplete { get; init; } = [];

    /// <summary>Why the first of the failed shards could not be saved.</summary>
    internal string? FirstFailure { get; init; }

    internal bool LacksGlobalState { get; init; }

    internal DateTimeOffset? Started { get; init; }

    internal bool IsRunning => State is SnapshotStates.InProgress or SnapshotStates.Started;

    /// <summary>The snapshot lifecycle policy that took it, or null.</summary>
    internal string? Policy { get; init; }

    /// <summary>The snapshot holds everything it should.</summary>
    public bool Complete => State == SnapshotStates.Success && FailedShards == 0;
}

/// <param name="Type"><c>s3</c>, <c>fs</c> …</param>
/// <param name="Settings">By full name. Never credentials: Elasticsearch keeps those elsewhere.</param>
internal sealed record SnapshotRepository(string Name, string Type, IReadOnlyDictionary<string, string> Settings);

/// <summary>A snapshot lifecycle policy with its last result.</summary>
/// <param name="Name">Name pattern of its snapshots, with date math.</param>
/// <param name="LastFailure">Message of the last failed run; null when none failed, or a later run succeeded.</param>
internal sealed record SlmPolicyInfo(
    string Id, string Name, string Schedule, string Repository, string ExpireAfter, int MinCount, int MaxCount, string? LastFailure)
{
    /// <summary>It saves the other shards when one has no primary.</summary>
    internal bool Partial { get; init; }

    /// <summary>It names indices, or leaves the global state out.</summary>
    internal bool IsNarrowed { get; init; }
}

/// <summary>A document read back.</summary>
internal sealed record FoundDocument(
    [property: JsonPropertyName("_id")] string Id,
    bool Found = false,
    [property: JsonPropertyName("_source")] JsonElement? Source = null,
    DocumentError? Error = null)
{
    [JsonInclude, JsonPropertyName("_routing")]
    internal string? Routing { get; init; }

    [JsonInclude, JsonPropertyName("_version")]
    internal long Version { get; init; }

    [JsonInclude, JsonPropertyName("_seq_no")]
    internal long SequenceNumber { get; init; }

    [JsonInclude, JsonPropertyName("_primary_term")]
    internal long PrimaryTerm { get; init; }

    /// <summary>In JSON, a line break can only stand between values, so a space can replace it.</summary>
    internal string OneLine => Text.Replace('\n', ' ').Replace('\r', ' ').Trim();

    /// <summary>As JSON; empty when it was not found.</summary>
    public string Text => Source is { ValueKind: not JsonValueKind.Undefined } source ? source.GetRawText() : "";
}

internal sealed record DocumentError(string? Type = null, string? Reason = null);
