using System.Text.Json.Nodes;

namespace Quorum.Features.Declarations.Known;

/// <summary>The rules of a synonym set, such as <c>tv, television</c> and <c>i-pod => ipod</c>.</summary>
internal static class SynonymRules
{
    private const int MaxShown = 20;

    /// <summary>
    /// Returns whether Elasticsearch accepts the synonym rule. For example, it accepts <c>a,,b</c>, but rejects <c>a, ,b</c>, whose second
    /// term is a space.
    /// </summary>
    public static bool IsValid(string rule)
    {
        var sides = rule.Split("=>", StringSplitOptions.RemoveEmptyEntries);
        var terms = sides.SelectMany(side => side.Split(',', StringSplitOptions.RemoveEmptyEntries));
        return sides.Length is 1 or 2 && !terms.Any(string.IsNullOrWhiteSpace);
    }

    /// <summary>
    /// Compares rules by text, ignoring ids and order, because Elasticsearch generates missing ids and sorts the rules by id.
    /// </summary>
    public static IEnumerable<string> Differences(JsonNode stored, JsonNode wanted)
    {
        var removed = Of(stored).Except(Of(wanted)).Select(rule => $"- {rule}");
        var added = Of(wanted).Except(Of(stored)).Select(rule => $"+ {rule}");
        var lines = removed.Concat(added).Select(line => line.ReplaceLineEndings(" ")).ToList();
        return lines.Count <= MaxShown ? lines : [.. lines.Take(MaxShown), $"and {lines.Count - MaxShown} more"];
    }

    private static IEnumerable<string> Of(JsonNode set) => set["synonyms_set"]!.AsArray().Select(rule => $"{rule!["synonyms"]}");
}
