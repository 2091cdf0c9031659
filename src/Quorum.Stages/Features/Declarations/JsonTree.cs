using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Foundation;

namespace Quorum.Features.Declarations;

internal static class JsonTree
{
    // Elasticsearch adds these values to a definition that lacks them.
    private static readonly (string PathSuffix, string Value)[] Defaults =
    [
        ("min_age", "0ms"), ("delete_searchable_snapshot", "true"), ("allow_restricted_indices", "false"),
        ("data_stream.hidden", "false"), ("allow_custom_routing", "false"), ("metadata", "{}"),
    ];

    /// <summary>Returns the values with their dotted paths. A list of plain values counts as one value.</summary>
    public static IEnumerable<(string Path, JsonNode? Value)> Leaves(JsonNode? node, string path = "") => node switch
    {
        JsonObject map when map.Count > 0 || path.Length == 0 =>
            map.SelectMany(pair => Leaves(pair.Value, path.Length == 0 ? pair.Key : $"{path}.{pair.Key}")),
        JsonArray list when list.Any(item => item is JsonObject) =>
            list.SelectMany((item, index) => Leaves(item, $"{path}[{index}]")),
        _ => [(path, node)],
    };

    /// <summary>Returns index settings under their full dotted names, because the prefix <c>index.</c> is optional in a file.</summary>
    public static IEnumerable<(string Name, JsonNode? Value)> IndexSettingsIn(JsonNode? settings) =>
        from leaf in Leaves(settings ?? new JsonObject())
        where leaf.Value is not JsonObject
        select (leaf.Path.StartsWith("index.", StringComparison.Ordinal) ? leaf.Path : $"index.{leaf.Path}", leaf.Value);

    /// <summary>Returns a list's items as text. As in Elasticsearch, a single value counts as a list of one.</summary>
    public static IEnumerable<string> Texts(JsonNode? node) => node switch
    {
        null => [],
        JsonArray list => list.Select(item => $"{item}"),
        _ => [$"{node}"],
    };

    /// <returns>The lines that are not blank, or null if the value has no line break.</returns>
    public static string[]? LinesOf(JsonValue value) => $"{value}".Contains('\n')
        ? $"{value}".Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
        : null;

    /// <summary>Returns a hash that ignores the order of fields, because the order differs between nodes.</summary>
    public static string Hash(JsonNode node) => ShortHash.Of(Sorted(node)!.ToJsonString());

    /// <summary>Describes the differences, for display only. The result is not used to decide what to apply.</summary>
    public static IEnumerable<string> Differences(FlatDefinition before, FlatDefinition after)
    {
        foreach (var path in after.Values.Keys.Union(before.Values.Keys))
        {
            var old = before.Values.GetValueOrDefault(path);
            var next = after.Values.GetValueOrDefault(path);
            if ((old ?? "") == (next ?? "")) continue;

            var isDefault = next is null && IsDefault(path, old);
            var isFilledIn = next == "{}" && HasValuesBelow(path, before.Values);
            if (isDefault && RemovedParentOf(path, before.Values, after.Values) is { } parent) yield return $"{parent}: removed";
            if (isDefault || isFilledIn) continue;

            var label = path.Length == 0 ? "" : $"{path}: ";
            yield return $"{label}{before.DisplayValue(path) ?? "(none)"} → {after.DisplayValue(path) ?? "(none)"}".ReplaceLineEndings(" ");
        }
    }

    /// <summary>Describes the values that gain or lose quotes. Settings are left out: Elasticsearch stores them all as strings.</summary>
    public static IEnumerable<string> QuotingDifferences(Definition before, Definition after)
    {
        var shown = FlatDefinition.Of(after);
        return
            from old in Leaves(before.Body)
            join next in Leaves(after.Body) on old.Path equals next.Path
            where old.Path != "" && !old.Path.Contains("settings.", StringComparison.Ordinal)
            where old.Value is JsonValue && next.Value is JsonValue && IsQuoted(old.Value) != IsQuoted(next.Value)
            let value = shown.DisplayValue(old.Path)
            select IsQuoted(next.Value) ? $"{old.Path}: {value} → \"{value}\"" : $"{old.Path}: \"{value}\" → {value}";

        static bool IsQuoted(JsonNode? value) => value?.GetValueKind() == JsonValueKind.String;
    }

    private static bool IsDefault(string path, string? value) =>
        Defaults.Any(each => each.Value == value && path.EndsWith(each.PathSuffix, StringComparison.Ordinal));

    /// <summary>An object that holds only defaults still has a meaning, as the action delete has. Its first value reports it.</summary>
    private static string? RemovedParentOf(string path, Dictionary<string, string> before, Dictionary<string, string> after)
    {
        var parent = path[..Math.Max(path.LastIndexOf('.'), 0)];
        if (parent == "" || after.ContainsKey(parent) || HasValuesBelow(parent, after)) return null;

        var values = before.Where(value => value.Key.StartsWith($"{parent}.", StringComparison.Ordinal)).ToList();
        return values[0].Key == path && values.TrueForAll(value => IsDefault(value.Key, value.Value)) ? parent : null;
    }

    private static bool HasValuesBelow(string path, Dictionary<string, string> values) =>
        values.Keys.Any(inner => inner.StartsWith($"{path}.", StringComparison.Ordinal));

    /// <summary>Returns the values as strings, keyed by path. Secrets are not masked.</summary>
    public static Dictionary<string, string> Flatten(JsonNode node) => Leaves(node)
        .GroupBy(leaf => leaf.Path.Replace("template.settings.index.", "template.settings."))
        .ToDictionary(leaves => leaves.Key, leaves => string.Join(", ", Texts(leaves.Last().Value)));

    private static JsonNode? Sorted(JsonNode? node) => node switch
    {
        JsonObject map => new JsonObject(map
            .OrderBy(pair => pair.Key, StringComparer.Ordinal)
            .Select(pair => KeyValuePair.Create(pair.Key, Sorted(pair.Value)))),
        JsonArray list => new JsonArray([.. list.Select(Sorted)]),
        _ => node?.DeepClone(),
    };
}
