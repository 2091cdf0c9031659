using System.Text.Json.Nodes;

namespace Quorum.Base.Clients.Elasticsearch;

/// <summary>An index's mappings and flat settings, in a format that can be sent back to Elasticsearch.</summary>
internal sealed record IndexDefinition(JsonObject Mappings, JsonObject Settings)
{
    /// <summary>The settings that Elasticsearch manages internally.</summary>
    public static readonly string[] InternalSettings =
    [
        "index.uuid", "index.history.uuid", "index.provided_name", "index.creation_date", "index.version.*",
        "index.verified_*", "index.routing.allocation.initial_recovery.*",
    ];

    public string? Uuid => this["index.uuid"];

    /// <summary>The history UUID, which changes whenever a snapshot is restored over the index.</summary>
    public string? History => this["index.history.uuid"];

    public bool IsClosed => this["index.verified_before_close"] == "true";

    public bool RefusesWrites => this["index.blocks.write"] == "true";

    /// <returns>Null when the index does not have the setting.</returns>
    public string? this[string setting] => Settings[setting]?.ToString();
}

/// <summary>
/// A request to restore one index without the snapshot's aliases. An overwritten closed index keeps its existing aliases.
/// </summary>
/// <param name="Settings">Index settings that override the settings in the snapshot.</param>
/// <param name="IgnoredSettings">The names of settings that are not restored. They may contain <c>*</c>.</param>
internal sealed record IndexRestoreRequest(string Name, string TargetName, JsonObject Settings, IReadOnlyList<string> IgnoredSettings)
{
    /// <summary>If true, a shard that is missing from the snapshot is restored as an empty shard.</summary>
    public bool IsPartial { get; init; }
}

/// <summary>The result of Elasticsearch's search for copies of a shard whose primary is unassigned.</summary>
/// <param name="IsLost">No node has a current copy.</param>
/// <param name="IsUndecided">Elasticsearch is still querying the nodes, or is about to start the shard.</param>
/// <param name="StaleCopyNode">A node with a readable but stale copy, or null if there is none.</param>
internal sealed record PrimaryDiagnosis(int Shard, bool IsLost, bool IsUndecided, string? StaleCopyNode, string Why);
