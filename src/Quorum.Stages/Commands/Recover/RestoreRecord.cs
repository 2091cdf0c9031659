using System.Text.Json;

namespace Quorum.Snapshots;

/// <summary>What an unfinished restore cannot read back from the cluster. Kept in SSM, and written before anything is restored.</summary>
/// <param name="Request">Identifies the command, and the cluster that it ran on.</param>
/// <param name="Placement">This cluster's own allocation settings, which a snapshot's global state replaces.</param>
/// <param name="Undo">The snapshot that has the replaced state; null when there is none.</param>
/// <param name="HasState">The global state and the features are done.</param>
internal sealed record RestoreRecord(
    string Request, string Snapshot, Dictionary<string, string> Placement, string? Undo, bool HasState = false)
{
    /// <summary>Written instead of deleting the parameter, whose name SSM would not give out again at once.</summary>
    public const string None = "none";

    private static readonly string[] Placing =
        ["allocation.enable", "rebalance.enable", "allocation.exclude.", "allocation.include.", "allocation.require.", "allocation.aware"];

    /// <summary>Index → the shards that are being filled again. Once they have started empty, they look like any other.</summary>
    public Dictionary<string, int[]> Refilling { get; init; } = [];

    /// <summary>The ids of the API keys that worked before the users were replaced, but Quorum's own; null when that is unknown.</summary>
    public string[]? WorkingKeys { get; init; }

    /// <summary>A snapshot may be from the middle of a roll, or name another cluster's nodes and zones.</summary>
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
