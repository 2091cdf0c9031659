using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Operations.Restore.Choice;

namespace Quorum.Operations.Moving;

/// <summary>The differences in settings and mappings between a copied index and its original on the old cluster.</summary>
internal sealed record DefinitionDiff(IndexDescription Copy, IndexDescription Original)
{
    /// <summary>Settings that are never copied, because Elasticsearch or the move itself manages them.</summary>
    private static readonly string[] NeverCopied =
    [
        "index.uuid",
        "index.history.uuid",
        "index.provided_name",
        OldState.CreationDateSetting,
        "index.number_of_shards",
        "index.version.*",
        "index.resize.*", "index.shrink.*", "index.routing.allocation.initial_recovery.*", "index.verified_*", "index.blocks.*",
        MoveMark.Setting, IlmSettings.ShrinkNodeFilter,
    ];

    /// <summary>The reduced replica count if this cluster has too few nodes for the original's replicas; otherwise null.</summary>
    public int? ReducedReplicas { get; init; }

    public bool MappingsDiffer => !JsonNode.DeepEquals(Copy.Definition.Mappings, Original.Definition.Mappings);

    /// <summary>
    /// True if the copy differs from its original in a way that only another restore can fix. Elasticsearch has no API to remove a mapped
    /// field or to set an index's rollover time.
    /// </summary>
    public bool NeedsRestore =>
        MappingsDiffer || Copy.Definition[IlmSettings.IndexingComplete] != Original.Definition[IlmSettings.IndexingComplete];

    /// <summary>
    /// The settings to update on the copied index. A null value removes a setting. The lifecycle policy is not copied here, because it is
    /// attached only at the end of the migration.
    /// </summary>
    public IEnumerable<KeyValuePair<string, JsonNode?>> Settings =>
        from setting in Original.Settings.All.Keys.Union(Copy.Settings.All.Keys)
        let wanted = DesiredValue(setting)
        where !JsonNode.DeepEquals(wanted, Copy.Definition.Settings[setting]) && !IsNeverCopied(setting) && !DependsOnNodes(setting)
        select KeyValuePair.Create(setting, wanted?.DeepClone());

    public static bool IsNeverCopied(string setting) => NeverCopied.Any(pattern => RestoreSelection.Matches(pattern, setting));

    /// <summary>
    /// Returns the mappings to send. Elasticsearch merges mappings, so a removed runtime field must be set to null explicitly.
    /// </summary>
    public JsonObject MappingsUpdate()
    {
        var mappings = Original.Definition.Mappings.DeepClone().AsObject();
        foreach (var (field, _) in Copy.Definition.Mappings["runtime"] as JsonObject ?? [])
        {
            mappings["runtime"] ??= new JsonObject();
            mappings["runtime"]!.AsObject().TryAdd(field, null);
        }

        return mappings;
    }

    private JsonNode? DesiredValue(string setting) => setting switch
    {
        // Only the final MoveIn run copies the policy, which could otherwise roll over or delete the copied index during the move.
        IlmSettings.PolicySetting => null,
        SurplusReplicas.Setting when ReducedReplicas is { } replicas => $"{replicas}",
        _ => Original.Definition.Settings[setting],
    };

    private bool DependsOnNodes(string setting) => setting switch
    {
        "index.number_of_replicas" => Original.Definition["index.auto_expand_replicas"] is not (null or "false"),
        "index.routing.allocation.include._tier_preference" => string.IsNullOrEmpty(Original.Definition[setting]),
        _ => false,
    };
}
