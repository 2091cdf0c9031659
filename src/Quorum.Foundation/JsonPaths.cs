using System.Text.Json;

namespace Quorum.Foundation;

/// <summary>Follows a path of property names into JSON whose shape is not certain.</summary>
internal static class JsonPaths
{
    /// <returns>An undefined element if the path leads nowhere.</returns>
    public static JsonElement ElementAt(JsonElement value, params ReadOnlySpan<string> path)
    {
        foreach (var name in path)
        {
            if (value.ValueKind != JsonValueKind.Object || !value.TryGetProperty(name, out value)) return default;
        }

        return value;
    }

    /// <returns>Null unless the path leads to a string.</returns>
    public static string? Text(JsonElement value, params ReadOnlySpan<string> path) =>
        ElementAt(value, path) is { ValueKind: JsonValueKind.String } text ? text.GetString() : null;
}
