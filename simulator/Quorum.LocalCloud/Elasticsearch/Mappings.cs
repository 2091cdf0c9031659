using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.LocalCloud.Elasticsearch.Security;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>Merges mappings, adds fields by dynamic mapping, and removes excluded fields from a document's <c>_source</c>.</summary>
internal static partial class Mappings
{
    private const string Properties = "properties";
    private const string Text = """{"type":"text","fields":{"keyword":{"type":"keyword","ignore_above":256}}}""";

    private static readonly string[] VectorTypes = ["dense_vector", "sparse_vector", "rank_vectors"];

    public static JsonObject Parse(string json) => JsonNode.Parse(json)!.AsObject();

    /// <summary>Merges one mapping into another, in the same way that a request's mapping overrides its template's.</summary>
    public static void Overlay(JsonObject mappings, JsonNode? overrides)
    {
        foreach (var (key, value) in overrides as JsonObject ?? [])
        {
            if (mappings[key] is JsonObject inner && value is JsonObject) Overlay(inner, value);
            else if (value is null) mappings.Remove(key);
            else mappings[key] = value.DeepClone();
        }
    }

    /// <exception cref="RestError">The mapping change is not allowed on an existing index.</exception>
    public static void RequireCompatible(JsonObject mappings, JsonObject change)
    {
        if (change["_source"] is { } source && !JsonNode.DeepEquals(source, mappings["_source"] ?? new JsonObject()))
            throw RestError.Argument("Mapper for [_source] conflicts with existing mapper");

        var existingTypes = FieldTypes(mappings, "").ToDictionary();
        foreach (var (field, type) in FieldTypes(change, ""))
        {
            if (existingTypes.GetValueOrDefault(field, type) != type)
                throw RestError.Argument(
                    $"mapper [{field}] cannot be changed from type [{existingTypes[field]}] to [{type}]");
        }
    }

    /// <summary>Adds the document's unmapped fields to the mapping.</summary>
    /// <returns>False if no field was added.</returns>
    public static bool AddDynamicFields(JsonObject mappings, JsonObject document)
    {
        if ($"{mappings["dynamic"] ?? true}" != "true" || $"{mappings["enabled"]}" == "false") return false;

        var hasNewFields = false;
        foreach (var (name, fieldValue) in document)
        {
            var value = fieldValue is JsonArray list ? list.FirstOrDefault() : fieldValue;
            var field = mappings[Properties]?[name] as JsonObject;
            if (field is null && DynamicMappingFor(value) is { } added)
            {
                mappings[Properties] ??= new JsonObject();
                mappings[Properties]![name] = field = added;
                hasNewFields = true;
            }

            var isObject = field is not null && $"{field["type"] ?? "object"}" is "object" or "nested";
            if (isObject && value is JsonObject inner) hasNewFields |= AddDynamicFields(field!, inner);
        }
        return hasNewFields;
    }

    /// <summary>Returns the <c>_source</c> that a client receives, or null if the index does not store it.</summary>
    public static JsonObject? VisibleSource(JsonObject mappings, string source, bool withVectors)
    {
        var rules = mappings["_source"];
        if ($"{rules?["enabled"]}" == "false") return null;

        var vectors = FieldTypes(mappings, "").Where(field => !withVectors && VectorTypes.Contains(field.Value));
        string[] excluded = [.. Definitions.AsStrings(rules?["excludes"]), .. vectors.Select(field => field.Key)];
        var document = Parse(source);
        Filter(document, "", Definitions.AsStrings(rules?["includes"]), excluded);
        return document;
    }

    /// <param name="included">The patterns of the fields to include. An empty array includes all fields.</param>
    private static void Filter(JsonObject document, string prefix, string[] included, string[] excluded)
    {
        foreach (var (name, value) in document.ToList())
        {
            var path = prefix + name;
            var isIncluded = included is [] || included.Any(pattern => Privileges.Matches(pattern, path));
            if (value is JsonObject inner) Filter(inner, $"{path}.", isIncluded ? [] : included, excluded);

            var isKept = isIncluded || value is JsonObject { Count: > 0 };
            if (!isKept || excluded.Any(pattern => Privileges.Matches(pattern, path))) document.Remove(name);
        }
    }

    private static IEnumerable<KeyValuePair<string, string>> FieldTypes(JsonNode mappings, string prefix) =>
        (mappings[Properties] as JsonObject ?? []).Where(field => field.Value is JsonObject).SelectMany(field =>
            FieldTypes(field.Value!, $"{prefix}{field.Key}.")
                .Prepend(new(prefix + field.Key, $"{field.Value!["type"] ?? "object"}")));

    private static JsonObject? DynamicMappingFor(JsonNode? value) => value?.GetValueKind() switch
    {
        JsonValueKind.Object => new(),
        JsonValueKind.True or JsonValueKind.False => new() { ["type"] = "boolean" },
        JsonValueKind.Number => new() { ["type"] = long.TryParse($"{value}", out _) ? "long" : "float" },
        JsonValueKind.String when DatePattern().IsMatch($"{value}") => new() { ["type"] = "date" },
        JsonValueKind.String => Parse(Text),
        _ => null,
    };

    [GeneratedRegex(@"\A\d{4}-\d\d-\d\d(T[0-9:.+Z-]+)?\z")]
    private static partial Regex DatePattern();
}
