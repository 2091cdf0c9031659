using System.Text.Json;
using System.Text.Json.Nodes;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>Brings a mapping into the form in which Elasticsearch prints it. Only the common defaults are known.</summary>
internal static class MappingForm
{
    public const string Properties = "properties", MultiFields = "fields", DefaultAnalyzer = "default";

    private static readonly string[] Flags =
        ["index", "doc_values", "store", "norms", "enabled", "required", "coerce", "ignore_malformed", "fielddata", "subobjects"];

    public static string TypeOf(JsonNode field) => $"{field["type"] ?? "object"}";

    public static bool IsObject(JsonNode field) => TypeOf(field) is "object" or "nested" or "passthrough";

    /// <summary>Returns the fields that are listed under <see cref="Properties"/> or <see cref="MultiFields"/>.</summary>
    public static List<(string Name, JsonObject Field)> Children(JsonNode parent, string list) =>
        [.. (parent[list] as JsonObject ?? []).Where(each => each.Value is JsonObject).Select(each => (each.Key, each.Value!.AsObject()))];

    /// <summary>Returns a copy with sorted fields, with objects in place of dotted names, and without default values.</summary>
    public static JsonObject Normalize(JsonObject mappings)
    {
        var root = ExpandDots(mappings);
        TidyObject(root);
        TidyMetadataField(root, "_source", "enabled", true);
        TidyMetadataField(root, "_routing", "required", false);
        foreach (var (_, field) in Children(root, "runtime"))
        {
            if (field["script"] is JsonValue source) field["script"] = new JsonObject { ["source"] = $"{source}" };
            (field["script"] as JsonObject)?.TryAdd("lang", "painless");
        }

        RemoveIfEmpty(root, "runtime");
        return root;
    }

    /// <summary>Returns a copy in which a name such as <c>author.name</c> has become a field of an object.</summary>
    public static JsonObject ExpandDots(JsonObject parent)
    {
        var copy = new JsonObject(
            parent.Where(each => each.Key != Properties).Select(each => KeyValuePair.Create(each.Key, each.Value?.DeepClone())));
        var keepsDots = $"{parent["subobjects"]}" == "false";
        foreach (var (name, field) in Children(parent, Properties))
        {
            var wrapped = ExpandDots(field);
            foreach (var part in keepsDots ? [name] : name.Split('.').Reverse())
                wrapped = new() { [Properties] = new JsonObject { [part] = wrapped } };
            MappingMerge.OverrideFields(copy, wrapped);
        }

        return copy;
    }

    /// <summary>Returns a copy of a field that is no object, without default values.</summary>
    public static JsonObject NormalizeLeaf(JsonObject field)
    {
        var copy = field.DeepClone().AsObject();
        TidyLeaf(copy);
        return copy;
    }

    private static void TidyObject(JsonObject parent)
    {
        ParseFlags(parent);
        RemoveDefault(parent, "enabled", true);
        if (parent["dynamic"] is { } dynamic) parent["dynamic"] = $"{dynamic}".ToLowerInvariant();
        TidyChildren(parent, Properties);
    }

    private static void TidyChildren(JsonObject parent, string list)
    {
        var children = Children(parent, list);
        (parent[list] as JsonObject)?.Clear();
        foreach (var (name, field) in children.OrderBy(child => child.Name, StringComparer.Ordinal))
        {
            parent[list]![name] = field;
            if (!IsObject(field))
            {
                TidyLeaf(field);
                continue;
            }

            TidyObject(field);
            if (field[Properties] is null) field.TryAdd("type", "object");
            else RemoveDefault(field, "type", "object");
        }

        RemoveIfEmpty(parent, list);
    }

    private static void TidyLeaf(JsonObject field)
    {
        ParseFlags(field);
        // The default of a vector's "index" has changed between versions, so Elasticsearch prints the parameter.
        if (TypeOf(field) != "dense_vector") RemoveDefault(field, "index", true);
        RemoveDefault(field, "doc_values", TypeOf(field) != "binary");
        RemoveDefault(field, "store", false);
        RemoveDefault(field, "fielddata", false);
        if (TypeOf(field) is "text" or "keyword") RemoveDefault(field, "norms", TypeOf(field) == "text");
        if (TypeOf(field) == "date") RemoveDefault(field, "format", "strict_date_optional_time||epoch_millis");
        if (TypeOf(field) == "text") TidyAnalyzers(field);
        if (field["copy_to"] is JsonValue target) field["copy_to"] = new JsonArray($"{target}");
        RemoveIfEmpty(field, "copy_to");
        TidyChildren(field, MultiFields);
    }

    /// <summary>Searches use the field's analyzer by default. If they use another one, both are printed.</summary>
    private static void TidyAnalyzers(JsonObject field)
    {
        RemoveDefault(field, "search_analyzer", $"{field["analyzer"] ?? DefaultAnalyzer}");
        if (field["search_analyzer"] is null) RemoveDefault(field, "analyzer", DefaultAnalyzer);
        else field.TryAdd("analyzer", DefaultAnalyzer);
    }

    private static void TidyMetadataField(JsonObject root, string name, string flag, bool byDefault)
    {
        if (root[name] is not JsonObject field) return;

        ParseFlags(field);
        RemoveDefault(field, flag, byDefault);
        RemoveIfEmpty(field, "includes");
        RemoveIfEmpty(field, "excludes");
        RemoveIfEmpty(root, name);
    }

    private static void ParseFlags(JsonObject field)
    {
        foreach (var flag in Flags)
            if (field[flag]?.GetValueKind() == JsonValueKind.String && bool.TryParse($"{field[flag]}", out var value)) field[flag] = value;
    }

    private static void RemoveDefault(JsonObject field, string parameter, JsonNode byDefault)
    {
        if (JsonNode.DeepEquals(field[parameter], byDefault)) field.Remove(parameter);
    }

    private static void RemoveIfEmpty(JsonObject parent, string name)
    {
        if (parent[name] is JsonObject { Count: 0 } or JsonArray { Count: 0 }) parent.Remove(name);
    }
}
