using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Provisioning;

namespace Quorum.Stack.Graph;

/// <summary>Reads and removes the keys of tags in a stack.</summary>
internal static class StackTags
{
    /// <summary>Returns the keys and prefixes that the provider was told to ignore in the last update.</summary>
    public static List<string> IgnoredBy(ResourceGraph stack) =>
        Member(stack.Outputs, "ignoredTags") is { ValueKind: JsonValueKind.Array } keys
            ? [.. keys.EnumerateArray().Select(key => $"{key}")]
            : [];

    /// <param name="values">A resource's inputs or outputs. An Auto Scaling group has its tags as a list.</param>
    public static IEnumerable<string> KeysIn(JsonElement values) => Member(values, "tags") switch
    {
        { ValueKind: JsonValueKind.Object } map => map.EnumerateObject().Select(tag => tag.Name),
        { ValueKind: JsonValueKind.Array } list => list.EnumerateArray().Select(tag => $"{Member(tag, "key")}").Where(key => key != ""),
        _ => [],
    };

    public static IEnumerable<string> KeysOf(IEnumerable<GraphResource> resources) =>
        resources.SelectMany(resource => KeysIn(resource.Inputs)).Distinct();

    /// <inheritdoc cref="KeysIn"/>
    /// <returns>True when it had one of these tags.</returns>
    public static bool Remove(JsonObject values, IEnumerable<string> keys)
    {
        var removed = RemoveFrom(values["tags"]) + RemoveFrom(values["tagsAll"]);
        return removed > 0;

        int RemoveFrom(JsonNode? tags) => tags switch
        {
            JsonObject map => keys.Count(map.Remove),
            JsonArray list => list.RemoveAll(tag => tag is JsonObject && keys.Contains($"{tag["key"]}")),
            _ => 0,
        };
    }

    private static JsonElement Member(JsonElement value, string name) =>
        value.ValueKind == JsonValueKind.Object && value.TryGetProperty(name, out var member) ? member : default;
}
