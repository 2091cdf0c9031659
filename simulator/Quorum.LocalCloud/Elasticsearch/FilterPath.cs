using System.IO.Enumeration;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary><c>filter_path</c>: dotted patterns with <c>*</c> within a name and <c>**</c> for any depth.</summary>
public static partial class FilterPath
{
    public static JsonNode Apply(JsonNode node, string patterns)
    {
        var keep = patterns.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        if (Array.Find(keep, pattern => pattern[0] == '-') is { } other)
            throw RestError.Argument($"not modelled by the embedded Elasticsearch: filter_path={other}");
        return Keep(node, [.. keep.Select(pattern => Dot.Split(pattern))]) ?? (node is JsonArray ? new JsonArray() : new JsonObject());
    }

    private static JsonNode? Keep(JsonNode? node, string[][] patterns)
    {
        // A pattern that ends here names all of it.
        if (Array.Exists(patterns, pattern => pattern.Length == 0)) return node?.DeepClone();
        if (node is JsonArray list)
        {
            var items = list.Select(item => Keep(item, patterns)).Where(item => item is not null).ToArray();
            return items.Length == 0 ? null : new JsonArray(items);
        }
        if (node is not JsonObject map || patterns.Length == 0) return null;
        var fields =
            from field in map
            let value = Keep(field.Value, [.. patterns.SelectMany(pattern => Below(pattern, field.Key))])
            where value is not null
            select KeyValuePair.Create(field.Key, (JsonNode?)value);
        return fields.ToArray() is { Length: > 0 } kept ? new JsonObject(kept) : null;
    }

    /// <summary>What is left of a pattern below this name; nothing when it does not fit. A name with dots is still one name.</summary>
    private static IEnumerable<string[]> Below(string[] pattern, string name) =>
        pattern.Length == 0 ? [pattern]
        : pattern[0] == "**" ? [pattern, .. Below(pattern[1..], name)]
        : FileSystemName.MatchesSimpleExpression(pattern[0], name, ignoreCase: false) ? [pattern[1..]]
        : [];

    [GeneratedRegex(@"(?<!\\)\.")]
    private static partial Regex Dot { get; }
}
