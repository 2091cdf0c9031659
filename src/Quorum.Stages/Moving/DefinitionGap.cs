using System.Text.Json.Nodes;
using Quorum.Clients.Elasticsearch;
using Quorum.Snapshots.Choice;

namespace Quorum.Moving;

/// <summary>What a copy lacks of the settings and mappings that its original has now.</summary>
internal sealed record DefinitionGap(IndexDescription Copy, IndexDescription Original)
{
    /// <summary>Between rounds, a lifecycle policy would roll the copy over or delete it.</summary>
    public const string Policy = "index.lifecycle.name";

    private const string RolledOver = "index.lifecycle.indexing_complete";

    /// <summary>Elasticsearch or the move keeps these for itself.</summary>
    private static readonly string[] Own =
    [
        "index.uuid", "index.history.uuid", "index.provided_name", OldState.Created, "index.number_of_shards", "index.version.*",
        "index.resize.*", "index.shrink.*", "index.routing.allocation.initial_recovery.*", "index.verified_*", "index.blocks.*",
        MoveMark.Setting,
    ];

    /// <summary>Null unless the original has more replicas than this cluster has nodes for.</summary>
    public int? FittingReplicas { get; init; }

    public bool HasOtherMappings => !JsonNode.DeepEquals(Copy.Definition.Mappings, Original.Definition.Mappings);

    /// <summary>No request removes a field, or sets the time of a rollover, from which a lifecycle policy counts.</summary>
    public bool NeedsRestore => HasOtherMappings || Copy.Definition[RolledOver] != Original.Definition[RolledOver];

    /// <summary>The settings to put, where null removes one. The copy is to have no lifecycle policy yet.</summary>
    public IEnumerable<KeyValuePair<string, JsonNode?>> Settings =>
        from setting in Original.Settings.All.Keys.Union(Copy.Settings.All.Keys)
        let wanted = Wanted(setting)
        where !JsonNode.DeepEquals(wanted, Copy.Definition.Settings[setting]) && !IsOwn(setting) && !DependsOnNodes(setting)
        select KeyValuePair.Create(setting, wanted?.DeepClone());

    public static bool IsOwn(string setting) => Own.Any(pattern => MoveRequest.Matches(pattern, setting));

    /// <summary>Returns the mappings to put. Elasticsearch merges them, so a removed runtime field has to be named.</summary>
    public JsonObject Mappings()
    {
        var mappings = Original.Definition.Mappings.DeepClone().AsObject();
        foreach (var (field, _) in Copy.Definition.Mappings["runtime"] as JsonObject ?? [])
        {
            mappings["runtime"] ??= new JsonObject();
            mappings["runtime"]!.AsObject().TryAdd(field, null);
        }

        return mappings;
    }

    private JsonNode? Wanted(string setting) => setting switch
    {
        Policy => null,
        SurplusReplicas.Setting when FittingReplicas is { } fitting => $"{fitting}",
        _ => Original.Definition.Settings[setting],
    };

    private bool DependsOnNodes(string setting) => setting switch
    {
        "index.number_of_replicas" => Original.Definition["index.auto_expand_replicas"] is not (null or "false"),
        "index.routing.allocation.include._tier_preference" => string.IsNullOrEmpty(Original.Definition[setting]),
        _ => false,
    };
}
