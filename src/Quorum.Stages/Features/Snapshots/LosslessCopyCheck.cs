using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;

namespace Quorum.Features.Snapshots;

/// <summary>Decides whether reading an index's documents and writing them again gives the same index.</summary>
internal static class LosslessCopyCheck
{
    /// <returns>The reason why a rewritten index would differ, or null if it would be identical.</returns>
    public static string? WhyLossy(IndexDefinition index)
    {
        var source = index.Mappings["_source"];
        var sourceMode = source?["mode"]?.ToString() ?? index["index.mapping.source.mode"] ?? "stored";
        var indexMode = index["index.mode"] ?? "standard";

        if ($"{source?["enabled"]}" == "false") return "its _source is disabled";
        if (IsSet(source?["excludes"]) || IsSet(source?["includes"]))
            return "its mapping leaves fields out of _source, and a copy is made from _source, so it would lose those fields";
        if (!EqualsIgnoreCase(sourceMode, "stored"))
            return "a copy is made from _source, which this index does not store as it was written";
        if (!EqualsIgnoreCase(indexMode, "standard") && !EqualsIgnoreCase(indexMode, "lookup")) return $"its index.mode is {indexMode}";
        if (HasType(index.Mappings, "semantic_text"))
            return "a copy indexes the documents again, which would recompute the embeddings of its semantic_text fields";
        return null;
    }

    public static bool HasDenseVectors(IndexDefinition index) => HasType(index.Mappings, "dense_vector");

    private static bool IsSet(JsonNode? fields) => fields is not (null or JsonArray { Count: 0 });

    private static bool EqualsIgnoreCase(string value, string word) => value.Equals(word, StringComparison.OrdinalIgnoreCase);

    private static bool HasType(JsonObject mapping, string type)
    {
        if (mapping["type"] is JsonValue fieldType && fieldType.ToString() == type) return true;

        return mapping.Select(part => part.Value).OfType<JsonObject>().Any(part => HasType(part, type));
    }
}
