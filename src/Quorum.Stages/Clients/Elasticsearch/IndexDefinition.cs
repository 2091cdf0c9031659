using System.Text.Json.Nodes;

namespace Quorum.Clients.Elasticsearch;

/// <summary>An index's mappings and flat settings, in the form in which Elasticsearch takes them back.</summary>
internal sealed record IndexDefinition(JsonObject Mappings, JsonObject Settings)
{
    public string? Uuid => this["index.uuid"];

    /// <summary>Elasticsearch gives this a new value whenever it restores a snapshot onto the index.</summary>
    public string? History => this["index.history.uuid"];

    public bool IsClosed => this["index.verified_before_close"] == "true";

    public bool RefusesWrites => this["index.blocks.write"] == "true";

    /// <returns>Null when the index does not have the setting.</returns>
    public string? this[string setting] => Settings[setting]?.ToString();
}

/// <summary>
/// Restores one index without the snapshot's aliases. If the target is a closed index, it keeps its own.
/// </summary>
/// <param name="Settings">These replace the snapshot's.</param>
/// <param name="Ignored">The snapshot's settings that are left out. They may contain <c>*</c>.</param>
internal sealed record IndexOrder(string Name, string As, JsonObject Settings, IReadOnlyList<string> Ignored)
{
    /// <summary>A shard that the snapshot lacks starts empty.</summary>
    public bool IsPartial { get; init; }
}

/// <summary>What Elasticsearch has found of a shard that has no primary.</summary>
/// <param name="IsLost">No node has a current copy.</param>
/// <param name="IsUndecided">Elasticsearch is still asking the nodes, or is about to start the shard.</param>
/// <param name="OutdatedOn">A node with a readable copy that has missed writes; null when there is none.</param>
internal sealed record ShardSearch(int Shard, bool IsLost, bool IsUndecided, string? OutdatedOn, string Why);
