using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Quorum.Declarations;

internal static partial class JsonTree
{
    private const int HashCharacters = 16;

    // Elasticsearch adds these values to a definition that lacks them.
    private static readonly (string End, string Value)[] Defaults =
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

    /// <summary>Returns a list's items as text. As in Elasticsearch, a single value counts as a list of one.</summary>
    public static IEnumerable<string> Texts(JsonNode? node) => node switch
    {
        null => [],
        JsonArray list => list.Select(item => $"{item}"),
        _ => [$"{node}"],
    };

    /// <summary>Returns a hash that ignores the order of fields, because the order differs between nodes.</summary>
    public static string Hash(JsonNode node)
    {
        var json = Sorted(node)!.ToJsonString();
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(json));
        return Convert.ToHexStringLower(hash)[..HashCharacters];
    }

    /// <summary>Describes the differences, for display only. The result is not used to decide what to apply.</summary>
    public static IEnumerable<string> Differences(JsonNode stored, JsonNode wanted) =>
        Differences(Flat(stored), Flat(wanted));

    public static IEnumerable<string> Differences(Dictionary<string, string> before, Dictionary<string, string> after)
    {
        foreach (var path in after.Keys.Union(before.Keys))
        {
            var old = before.GetValueOrDefault(path);
            var next = after.GetValueOrDefault(path);
            if ((old ?? "") == (next ?? "")) continue;

            var isDefault = next is null && IsDefault(path, old);
            var isFilledIn = next == "{}" && HasValuesBelow(path, before);
            if (isDefault || isFilledIn) continue;

            var label = path.Length == 0 ? "" : $"{path}: ";
            yield return $"{label}{old ?? "(none)"} → {next ?? "(none)"}".ReplaceLineEndings(" ");
        }
    }

    private static bool IsDefault(string path, string? value) =>
        Defaults.Any(each => each.Value == value && path.EndsWith(each.End, StringComparison.Ordinal));

    private static bool HasValuesBelow(string path, Dictionary<string, string> values) =>
        values.Keys.Any(inner => inner.StartsWith($"{path}.", StringComparison.Ordinal));

    /// <summary>
    /// Returns whether a value looks like a secret, based on its format, its name, or the field that a processor writes it to.
    /// </summary>
    public static bool LooksSecret(string path, JsonNode? value)
    {
        if (value is null or JsonObject) return false;
        if (SecretForm().IsMatch($"{value}")) return true;

        var isSetByProcessor = path.EndsWith(".value", StringComparison.Ordinal);
        var name = isSetByProcessor ? $"{(value.Parent as JsonObject)?["field"]}" : path;
        return SecretName().IsMatch(name);
    }

    [GeneratedRegex(
        @"(passw(or)?d|secret|(api|access|secret|private)_?key|credentials?|authorization|token)\z",
        RegexOptions.IgnoreCase)]
    private static partial Regex SecretName();

    [GeneratedRegex(@"://[\w.-]{1,64}:[\w.~!+=-]{1,128}@|\bBearer [\w.=-]{16}|\bAKIA[0-9A-Z]{16}|PRIVATE KEY-----")]
    private static partial Regex SecretForm();

    /// <summary>Returns the values as strings, keyed by path, with secrets masked.</summary>
    public static Dictionary<string, string> Flat(JsonNode node) => Leaves(node)
        .GroupBy(leaf => leaf.Path.Replace("template.settings.index.", "template.settings."))
        .ToDictionary(leaves => leaves.Key, leaves => Shown(leaves.Key, leaves.Last().Value));

    private static string Shown(string path, JsonNode? value) =>
        LooksSecret(path, value) ? "(secret)" : string.Join(", ", Texts(value));

    private static JsonNode? Sorted(JsonNode? node) => node switch
    {
        JsonObject map => new JsonObject(map
            .OrderBy(pair => pair.Key, StringComparer.Ordinal)
            .Select(pair => KeyValuePair.Create(pair.Key, Sorted(pair.Value)))),
        JsonArray list => new JsonArray([.. list.Select(Sorted)]),
        _ => node?.DeepClone(),
    };
}
