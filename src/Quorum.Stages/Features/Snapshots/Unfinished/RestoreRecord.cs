using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Running;
using Quorum.Features.Retentions;

namespace Quorum.Features.Snapshots.Unfinished;

/// <summary>
/// The state that is needed to resume a restore and cannot be read from the cluster. It is written to SSM before anything is restored.
/// </summary>
/// <param name="Request">Identifies the command, and the cluster that it ran on.</param>
/// <param name="Placement">This cluster's own allocation settings, which a snapshot's global state replaces.</param>
/// <param name="Undo">The safety snapshot of everything that the restore overwrites, or null if none was taken.</param>
/// <param name="HasState">True once the global state and the feature states are restored.</param>
internal sealed record RestoreRecord(
    string Request, string Snapshot, Dictionary<string, string> Placement, string? Undo, bool HasState = false)
{
    /// <summary>
    /// The SSM parameter's value when no restore is unfinished. Quorum writes this value instead of deleting the parameter, because SSM
    /// does not allow a deleted parameter to be recreated immediately.
    /// </summary>
    public const string None = "none";

    private static readonly string[] AllocationSettings =
    [
        "allocation.enable", "rebalance.enable",
        "allocation.exclude.", "allocation.include.", "allocation.require.", "allocation.aware",
    ];

    /// <summary>
    /// The ids of the API keys that were valid before the restore, except Quorum's own keys. Null if unknown. Restoring the security index
    /// can make revoked keys valid again, and Quorum uses this list to find them.
    /// </summary>
    public string[]? WorkingKeys { get; init; }

    /// <summary>
    /// The users that worked before the restore, except Quorum's own. Empty once the restored users are dealt with, and null if unknown.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? EnabledUsers { get; init; }

    /// <summary>True if the users could not be read before the restore, so that they are restored as the snapshot has them.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasLostSecurityIndex { get; init; }

    /// <summary>
    /// The retentions of the lifecycle policies in use, before the global state was restored. Null if the global state is not restored, or
    /// the cluster has no ILM.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Retentions { get; init; }

    /// <summary>
    /// The snapshot policies from before the global state was restored, by name. Empty once they are back, and null if unknown.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Dictionary<string, JsonObject>? SnapshotPolicies { get; init; }

    /// <summary>Says which changes of <c>cluster/</c> needed a consent before the global state was restored. Null if unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? RetentionBaseline { get; init; }

    /// <summary>The definitions that indices used before the global state was restored. Null if unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? DefinitionsInUse { get; init; }

    /// <summary>The creation date of the newest index before the global state was restored. Null if unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? NewestIndex { get; init; }

    /// <summary>The ids of the nodes that had a shutdown record before the global state was restored. Null if unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? Shutdowns { get; init; }

    /// <summary>
    /// A cutoff in Unix milliseconds: the end time of the last snapshot taken before the restore began. A resumed restore ignores later
    /// snapshots, because they contain partly restored data. If null, the restore uses only <see cref="Snapshot"/>.
    /// </summary>
    public long? SnapshotsUntil { get; init; }

    /// <summary>
    /// The requested names that need a regular restore, as opposed to an in-place repair of lost shards. Null means all requested names.
    /// </summary>
    public string[]? Indices { get; init; }

    /// <summary>
    /// The name of the last snapshot whose restored indices have had their aliases set up. A restore from several snapshots resumes that
    /// work at the next snapshot. This is an array only for compatibility with an earlier Quorum release.
    /// </summary>
    public string[] WithAliases { get; init; } = [];

    /// <summary>
    /// The saved state of an older restore that was unfinished when this restore began. It is kept so that the older restore can still be
    /// resumed.
    /// </summary>
    public RestoreRecord? Earlier { get; init; }

    public static long CreationOf(IndexSettings index) => long.TryParse(index["index.creation_date"], out var millis) ? millis : 0;

    /// <summary>Returns false for an index that a client has created during the restore. A restored index keeps its old date.</summary>
    public bool ExistedBefore(IndexSettings index) => CreationOf(index) <= (NewestIndex ?? long.MaxValue);

    /// <summary>
    /// Returns true if a resumed restore can skip setting up the aliases of this snapshot's indices. Either that step is already done, or
    /// the restore was begun by an earlier Quorum release that had no such step.
    /// </summary>
    /// <param name="snapshotOrder">The snapshots of the restore, in the order in which they are restored.</param>
    public bool AreAliasesSetUpFor(string snapshot, IEnumerable<string> snapshotOrder) =>
        SnapshotsUntil is null || snapshotOrder.SkipWhile(each => each != snapshot).Any(WithAliases.Contains);

    /// <summary>
    /// Returns true if an interrupted restore had already recovered a system index, but that index has since lost a shard again.
    /// </summary>
    /// <param name="recorded">The snapshot that the interrupted restore was using.</param>
    public bool IsLostAgain(
        string[] features, RestoreSite target, SnapshotContent recorded, IEnumerable<SnapshotContent> all)
    {
        var requested = recorded.FeatureStates.Where(feature => features.Contains(feature.FeatureName));
        var lost = requested.SelectMany(feature => feature.Indices).Where(target.LostShardsByIndex.ContainsKey).ToList();
        if (lost.Count == 0) return false;

        var later = all.Where(each => each.EndTimeInMillis > (SnapshotsUntil ?? recorded.EndTimeInMillis));
        return HasState || later.Any(each => each.IsSuccessful && lost.Exists(each.Indices.Contains));
    }

    /// <summary>Returns the saved state of the unfinished restore for this request, or null if there is none.</summary>
    public RestoreRecord? Of(string request) =>
        Request == request ? this with { Earlier = null } : Earlier?.Of(request);

    /// <summary>Returns the saved states of all unfinished restores except this request's, or null if there are none.</summary>
    public RestoreRecord? Without(string request) =>
        Request == request ? Earlier : this with { Earlier = Earlier?.Without(request) };

    /// <summary>
    /// Adds this restore to the front of the list of unfinished restores. Drops the oldest entries if the list would not fit into its SSM
    /// parameter.
    /// </summary>
    public RestoreRecord PrependTo(RestoreRecord? others)
    {
        var all = TrimToFit() with { Earlier = others };
        return others is null || all.Fits() ? all : PrependTo(others.WithoutOldest());
    }

    /// <summary>
    /// Keeps as many of the lists as fit into the SSM parameter, the most important first. A restore can be resumed without them. Without
    /// the retentions, it distrusts every policy.
    /// </summary>
    private RestoreRecord TrimToFit()
    {
        var withoutLists = this with
        {
            Retentions = Retentions is null ? null : "",
            SnapshotPolicies = null,
            RetentionBaseline = null,
            EnabledUsers = null,
            WorkingKeys = null,
            Indices = null,
            DefinitionsInUse = null,
        };
        Func<RestoreRecord, RestoreRecord>[] additions =
        [
            record => record with { Retentions = Retentions is null ? null : new FormerPolicies(Retentions).WithoutValues },
            record => record with { SnapshotPolicies = SnapshotPolicies },
            record => record with { RetentionBaseline = RetentionBaseline },
            record => record with { EnabledUsers = EnabledUsers },
            record => record with { Retentions = Retentions },
            record => record with { WorkingKeys = WorkingKeys },
            record => record with { Indices = Indices },
            record => record with { DefinitionsInUse = DefinitionsInUse },
        ];
        return additions.Aggregate(withoutLists, (kept, add) => add(kept) is var larger && larger.Fits() ? larger : kept);
    }

    // The text is ASCII, so each character is one byte.
    private bool Fits() => RecordStore.Fits($"{this}");

    private RestoreRecord? WithoutOldest() => Earlier is null ? null : this with { Earlier = Earlier.WithoutOldest() };

    /// <summary>
    /// Returns true for a shard allocation setting. A restore must not keep the snapshot's value of such a setting, because it may be a
    /// temporary value from a roll, or refer to another cluster's nodes and zones.
    /// </summary>
    public static bool IsAllocationSetting(string setting) =>
        AllocationSettings.Any(prefix => setting.StartsWith($"cluster.routing.{prefix}", StringComparison.Ordinal));

    public static RestoreRecord? Parse(string? text) => RecordStore.Parse<RestoreRecord>(text, JsonSerializerOptions.Default);

    public override string ToString() => JsonSerializer.Serialize(this);
}
