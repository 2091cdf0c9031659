using System.Text.Json;

namespace Quorum.Features.Snapshots.Restore;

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
    /// The shards that are being refilled, by index. They are recorded because they look like any other shard once they
    /// have started empty.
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

    /// <summary>
    /// Returns true for a setting that places shards. A snapshot's value must not be kept: it may be from the middle of
    /// a roll, or name another cluster's nodes and zones.
    /// </summary>
    public static bool IsPlacement(string setting) =>
        Placing.Any(start => setting.StartsWith($"cluster.routing.{start}", StringComparison.Ordinal));

    public static RestoreRecord? Parse(string? text)
    {
        try
        {
            return text is null or None ? null : JsonSerializer.Deserialize<RestoreRecord>(text);
        }
        catch (JsonException)
        {
            // Without a record, nothing in the cluster counts as restored, and so nothing is touched.
            return null;
        }
    }

    public override string ToString() => JsonSerializer.Serialize(this);
}
