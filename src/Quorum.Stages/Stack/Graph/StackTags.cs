using System.Text.Json;
using Quorum.Provisioning;

namespace Quorum.Stack.Graph;

/// <summary>Reads the keys of tags from a stack.</summary>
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

    private static JsonElement Member(JsonElement value, string name) =>
        value.ValueKind == JsonValueKind.Object && value.TryGetProperty(name, out var member) ? member : default;
}
