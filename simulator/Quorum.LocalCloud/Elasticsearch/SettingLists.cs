using System.Text.Json;
using System.Text.Json.Nodes;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>Keeps a list in an index's settings, which the model stores as texts. Joining would split an item that has a comma.</summary>
internal static class SettingLists
{
    /// <summary>Tells a list from a text that looks like one, such as a regular expression.</summary>
    private const char Mark = '\u001F';

    /// <summary>The model reads the allocation settings itself, as comma-separated texts.</summary>
    public static string ToText(string key, JsonArray list) => key.Contains("routing.allocation.", StringComparison.Ordinal)
        ? string.Join(',', list)
        : Mark + JsonSerializer.Serialize(list.Select(item => $"{item}"));

    public static JsonNode? ToJson(string? text) => text is [Mark, .. var list] ? JsonNode.Parse(list) : text;
}
