using System.Text.Json.Nodes;

namespace Quorum.Features.Declarations.Simulation;

/// <summary>
/// Inlines component templates into an index template, merging them as Elasticsearch does for a new index. The result is equivalent, but
/// does not depend on the components that are stored in the cluster.
/// </summary>
internal static class TemplateComposition
{
    /// <summary>
    /// Returns a copy of an index template's body with the changed component templates merged in, because the cluster does not have
    /// the changes yet. Components that follow a changed component in <c>composed_of</c> are also merged, to preserve their precedence.
    /// </summary>
    /// <param name="finalDefinitions">The definitions that the cluster will have once the changes are applied.</param>
    public static JsonObject Inline(
        Definition template, ICollection<Id> changed, IReadOnlyDictionary<Id, Definition> finalDefinitions)
    {
        var body = template.Body.DeepClone().AsObject();
        var kept = template.Components.TakeWhile(id => !changed.Contains(id)).ToList();
        var inlined = template.Components.Skip(kept.Count).Select(id => finalDefinitions.GetValueOrDefault(id)).ToList();
        if (inlined.Count == 0) return body;

        var merged = new JsonObject();
        foreach (var part in inlined.Append(template))
            MergeTemplate(merged, part?.Body["template"] as JsonObject ?? []);

        body["composed_of"] = new JsonArray([.. kept.Select(id => (JsonNode)id.Name)]);
        body["template"] = merged;
        return body;
    }

    /// <summary>Returns the settings under their full dotted names, so that each has only one spelling.</summary>
    public static JsonObject Flatten(JsonNode? settings)
    {
        var flat = new JsonObject();
        foreach (var (name, value) in JsonTree.IndexSettingsIn(settings)) flat[name] = value?.DeepClone();
        return flat;
    }

    private static void MergeTemplate(JsonObject target, JsonObject part)
    {
        foreach (var (name, value) in part)
        {
            if (value is not JsonObject map) target[name] = value?.DeepClone();
            else if (name == "settings") Overwrite(GetOrAddChild(target, name), Flatten(map));
            else if (name == "mappings") MergeMapping(GetOrAddChild(target, name), map["_doc"] as JsonObject ?? map);
            else Overwrite(GetOrAddChild(target, name), map);
        }
    }

    private static void MergeMapping(JsonObject target, JsonObject part)
    {
        foreach (var (name, value) in part)
        {
            if (name == "properties" && value is JsonObject fields) MergeFields(GetOrAddChild(target, name), fields);
            else if (name == "dynamic_templates" && value is JsonArray rules) MergeDynamicTemplates(target, rules);
            else if (value is JsonObject map) Overwrite(GetOrAddChild(target, name), map);
            else target[name] = value?.DeepClone();
        }
    }

    /// <summary>Merges object fields recursively. Any other field completely replaces an earlier field of the same name.</summary>
    private static void MergeFields(JsonObject target, JsonObject fields)
    {
        foreach (var (name, field) in fields)
        {
            if (HoldsFields(target[name]) && HoldsFields(field)) MergeMapping(target[name]!.AsObject(), field!.AsObject());
            else target[name] = field?.DeepClone();
        }
    }

    private static bool HoldsFields(JsonNode? field) =>
        field is JsonObject map && $"{map["type"]}" is "" or "object" or "nested" or "passthrough";

    /// <summary>Merges dynamic templates. A later template replaces an earlier template of the same name.</summary>
    private static void MergeDynamicTemplates(JsonObject mapping, JsonArray rules)
    {
        var merged = (mapping["dynamic_templates"] as JsonArray ?? []).ToList();
        foreach (var rule in rules)
        {
            var position = merged.FindIndex(earlier => NameOf(earlier) == NameOf(rule));
            if (position < 0) merged.Add(rule);
            else merged[position] = rule;
        }

        mapping["dynamic_templates"] = new JsonArray([.. merged.Select(rule => rule?.DeepClone())]);
    }

    private static string? NameOf(JsonNode? rule) => (rule as JsonObject)?.FirstOrDefault().Key;

    private static void Overwrite(JsonObject target, JsonObject part)
    {
        foreach (var (name, value) in part) target[name] = value?.DeepClone();
    }

    private static JsonObject GetOrAddChild(JsonObject parent, string name)
    {
        if (parent[name] is not JsonObject) parent[name] = new JsonObject();
        return parent[name]!.AsObject();
    }
}
