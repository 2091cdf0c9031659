using System.Buffers;
using System.IO.Enumeration;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>
/// Implements <c>filter_path</c>. In its dotted patterns, <c>*</c> matches within a field name and <c>**</c> matches any depth.
/// </summary>
internal static partial class FilterPath
{
    public static JsonNode Apply(JsonNode node, string patterns)
    {
        var includePatterns = patterns.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        if (Array.Find(includePatterns, pattern => pattern[0] == '-') is { } other)
            throw RestError.Argument($"not modelled by the embedded Elasticsearch: filter_path={other}");
        using var document = JsonSerializer.SerializeToDocument(node);
        var filtered = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(filtered))
            new Level([.. includePatterns.Select(pattern => Dot.Split(pattern))], []).Write(document.RootElement, writer);
        return JsonNode.Parse(filtered.WrittenSpan)!;
    }

    /// <summary>
    /// The patterns that remain to be matched at one depth of the response. Matches are cached by field name, because thousands of shard
    /// copies have the same fields.
    /// </summary>
    /// <param name="levels">A cache of all levels of this filter, keyed by their patterns.</param>
    private sealed class Level(string[][] patterns, Dictionary<string, Level> levels)
    {
        // A pattern that ends at this level selects the entire subtree.
        private readonly bool _keepsAll = Array.Exists(patterns, pattern => pattern.Length == 0);
        private readonly Dictionary<string, Level> _childLevels = [];

        public void Write(JsonElement value, Utf8JsonWriter writer)
        {
            if (_keepsAll) value.WriteTo(writer);
            else if (value.ValueKind == JsonValueKind.Array)
            {
                writer.WriteStartArray();
                foreach (var item in value.EnumerateArray()) if (KeepsAny(item)) Write(item, writer);
                writer.WriteEndArray();
            }
            else
            {
                writer.WriteStartObject();
                foreach (var field in value.EnumerateObject())
                {
                    var childLevel = ChildLevel(field.Name);
                    if (!childLevel.KeepsAny(field.Value)) continue;
                    writer.WritePropertyName(field.Name);
                    childLevel.Write(field.Value, writer);
                }
                writer.WriteEndObject();
            }
        }

        private bool KeepsAny(JsonElement value) => patterns.Length > 0 && value.ValueKind switch
        {
            JsonValueKind.Null => false,
            JsonValueKind.Array => _keepsAll || value.EnumerateArray().Any(KeepsAny),
            JsonValueKind.Object => _keepsAll || value.EnumerateObject().Any(field => ChildLevel(field.Name).KeepsAny(field.Value)),
            _ => _keepsAll,
        };

        private Level ChildLevel(string name) => _childLevels.GetValueOrDefault(name) ?? (_childLevels[name] = Match(name));

        private Level Match(string name)
        {
            string[][] remaining = [.. patterns.SelectMany(pattern => RemainderAfter(pattern, name))];
            var key = JsonSerializer.Serialize(remaining);
            return levels.GetValueOrDefault(key) ?? (levels[key] = new(remaining, levels));
        }
    }

    /// <summary>
    /// Returns the rest of a pattern after it matches a field name, or nothing if it does not match. A field name that contains dots counts
    /// as one name.
    /// </summary>
    private static IEnumerable<string[]> RemainderAfter(string[] pattern, string name) =>
        pattern.Length == 0 ? [pattern]
        : pattern[0] == "**" ? [pattern, .. RemainderAfter(pattern[1..], name)]
        : FileSystemName.MatchesSimpleExpression(pattern[0], name, ignoreCase: false) ? [pattern[1..]]
        : [];

    [GeneratedRegex(@"(?<!\\)\.")]
    private static partial Regex Dot { get; }
}
