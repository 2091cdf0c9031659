using System.Text.Json.Nodes;
using Quorum.LocalCloud.Elasticsearch.Security;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>Reads a stored mapping, and removes the fields that it excludes from a document's <c>_source</c>.</summary>
internal static class Mappings
{
    private static readonly string[] VectorTypes = ["dense_vector", "sparse_vector", "rank_vectors"];

    public static JsonObject Parse(string json) => JsonNode.Parse(json)!.AsObject();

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
        (mappings[MappingForm.Properties] as JsonObject ?? []).Where(field => field.Value is JsonObject).SelectMany(field =>
            FieldTypes(field.Value!, $"{prefix}{field.Key}.")
                .Prepend(new(prefix + field.Key, $"{field.Value!["type"] ?? "object"}")));
}
