using System.Text.Json.Nodes;
using Quorum.Base.Input.Settings;

namespace Quorum.Features.Declarations.Checks;

/// <summary>
/// Finds typos in a mapping without a cluster. Plugins can add types and parameters, so an unknown name is refused only if it is one
/// character away from a common name. A running cluster validates the rest.
/// </summary>
internal sealed class MappingReview(SourceFile file)
{
    private static readonly string[] CommonTypes =
        ["keyword", "text", "integer", "long", "double", "float", "boolean", "date", "nested"];

    private static readonly string[] CommonParameters =
    [
        "analyzer", "coerce", "copy_to", "doc_values", "dynamic", "enabled", "fielddata", "fields", "format",
        "ignore_above", "ignore_malformed", "index", "index_options", "normalizer", "norms", "null_value", "properties",
        "scaling_factor", "search_analyzer", "similarity", "store", "term_vector",
    ];

    /// <param name="parent">The mappings of a template, or one of their fields.</param>
    public void Check(JsonNode? parent)
    {
        if (parent is not JsonObject map) return;

        var fields = (map["properties"] as JsonObject ?? []).Concat(map["fields"] as JsonObject ?? []);
        foreach (var (name, value) in fields.Where(pair => pair.Value is not JsonObject))
            file.Refuse(value ?? map, $"the field {name} is not an object", "write a definition such as { \"type\": \"keyword\" }");

        foreach (var field in fields.Select(pair => pair.Value).OfType<JsonObject>())
        {
            if (field["type"] is { } type) CheckType(type);
            foreach (var (name, value) in field) CheckParameter(name, value ?? field);
            Check(field);
        }

        Check(map["_doc"]);
    }

    private static string? Suggest(string[] known, string name) =>
        known.Contains(name) ? null : Array.Find(known, each => Spelling.Distance(each, name.Trim().ToLowerInvariant()) <= 1);

    private void CheckType(JsonNode type)
    {
        var suggestion = $"{type}" == "string" ? "text or keyword" : Suggest(CommonTypes, $"{type}");
        if (suggestion is not null) file.Refuse(type, $"{type} is not a field type", $"did you mean {suggestion}?");
    }

    private void CheckParameter(string name, JsonNode node)
    {
        var suggestion = Suggest(CommonParameters, name);
        if (suggestion is not null) file.Refuse(node, $"{name} is not a mapping parameter", $"did you mean {suggestion}?");
    }
}
