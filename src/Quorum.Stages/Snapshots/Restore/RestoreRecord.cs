using System.Text.Json;
using Quorum.Elasticsearch;
using Quorum.Running;

namespace Quorum.Snapshots.Restore;

/// <summary>
/// Holds what an unfinished restore cannot read back from the cluster. It is written to SSM before anything is
/// restored.
/// </summary>
/// <param name="Request">Identifies the command, and the cluster that it ran on.</param>
/// <param name="Placement">This cluster's own allocation settings, which a snapshot's global state replaces.</param>
/// <param name="Undo">The snapshot that has the replaced state; null when there is none.</param>
/// <param name="HasState">The global state and the features are done.</param>
internal sealed record RestoreRecord(
    string Request, string Snapshot, Dictionary<string, string> Placement, string? Undo, bool HasState = false)
{
    /// <summary>
    /// This value stands for no record. The parameter is not deleted, because SSM would not give its name out again at
    /// once.
    /// </summary>
    public const string None = "none";

    private static readonly string[] Placing =
    [
        "allocation.enable", "rebalance.enable",
        "allocation.exclude.", "allocation.include.", "allocation.require.", "allocation.aware",
    ];

    /// <summary>
    /// The shards that an earlier release has started empty and was refilling, by index. This release only reads them.
    /// </summary>
    public Dictionary<string, int[]> Refilling { get; init; } = [];

    /// <summary>
    /// The ids of the API keys that worked before the users were replaced, without Quorum's own keys. Null when they
    /// are unknown.
    /// </summary>
    public string[]? WorkingKeys { get; init; }

    /// <summary>
    /// When the newest snapshot had ended, in milliseconds since 1970. Later ones hold what was restored so far, and
    /// must not be chosen. Null means that everything comes from <see cref="Snapshot"/>.
    /// </summary>
    public long? SnapshotsUntil { get; init; }

    /// <summary>The names that are restored, where others are mended. Null means all names of the request.</summary>
    public string[]? Indices { get; init; }

    /// <summary>
    /// The last snapshot whose indices have their aliases. From then on, those belong to the applications. An earlier
    /// release also listed the snapshots before it.
    /// </summary>
    public string[] WithAliases { get; init; } = [];

    /// <summary>Another restore that was unfinished when this one began. It is the record again afterwards.</summary>
    public RestoreRecord? Earlier { get; init; }

    /// <summary>An earlier release left aliases as they came, so its restore has none to correct.</summary>
    /// <param name="order">The snapshots of the restore, in the order in which they are restored.</param>
    public bool HasAliasesOf(string snapshot, IEnumerable<string> order) =>
        SnapshotsUntil is null || order.SkipWhile(each => each != snapshot).Any(WithAliases.Contains);

    /// <summary>
    /// Returns true when a feature has lost an index, although this restore had visibly brought it back.
    /// </summary>
    /// <param name="recorded">This record's snapshot.</param>
    public bool IsLostAgain(
        string[] features, RestoreSite site, SnapshotContent recorded, IEnumerable<SnapshotContent> all)
    {
        var asked = recorded.FeatureStates.Where(feature => features.Contains(feature.FeatureName));
        var lost = asked.SelectMany(feature => feature.Indices).Where(site.Lost.ContainsKey).ToList();
        if (lost.Count == 0) return false;

        var later = all.Where(each => each.EndTimeInMillis > (SnapshotsUntil ?? recorded.EndTimeInMillis));
        return HasState || later.Any(each => each.State == "SUCCESS" && lost.Exists(each.Indices.Contains));
    }

    /// <summary>Returns the record of this request, or null.</summary>
    public RestoreRecord? Of(string request) =>
        Request == request ? this with { Earlier = null } : Earlier?.Of(request);

    /// <summary>Returns the records of the other requests, or null.</summary>
    public RestoreRecord? Without(string request) =>
        Request == request ? Earlier : this with { Earlier = Earlier?.Without(request) };

    /// <summary>Puts this record before the others. The oldest of them go when SSM has no room for them.</summary>
    public RestoreRecord Before(RestoreRecord? others)
    {
        var all = Shortened() with { Earlier = others };
        return others is null || all.Fits() ? all : Before(others.WithoutOldest());
    }

    /// <summary>Leaves out the lists for which SSM has no room. A run that continues this one can do without them.</summary>
    private RestoreRecord Shortened()
    {
        var withoutKeys = this with { WorkingKeys = null };
        RestoreRecord[] forms = [this, this with { Indices = null }, withoutKeys];
        return forms.FirstOrDefault(form => form.Fits()) ?? withoutKeys with { Indices = null };
    }

    // The text is ASCII, so each character is one byte.
    private bool Fits() => RecordStore.Fits($"{this}");

    private RestoreRecord? WithoutOldest() => Earlier is null ? null : this with { Earlier = Earlier.WithoutOldest() };

    /// <summary>
    /// Returns true for a setting that places shards. A snapshot's value must not be kept: it may be from the middle of
    /// a roll, or name another cluster's nodes and zones.
    /// </summary>
    public static bool IsPlacement(string setting) =>
        Placing.Any(start => setting.StartsWith($"cluster.routing.{start}", StringComparison.Ordinal));

    public static RestoreRecord? Parse(string? text) => RecordStore.Parse<RestoreRecord>(text, JsonSerializerOptions.Default);

    public override string ToString() => JsonSerializer.Serialize(this);
}
