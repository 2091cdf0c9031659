using System.Text.Encodings.Web;
using System.Text.Json;

namespace Quorum.Infra.Config;

/// <summary>Reads and writes an option whose value is a JSON array or object of strings. An empty value means no items.</summary>
internal static class JsonOption
{
    private static readonly JsonSerializerOptions Format = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static string Write(object? value)
    {
        var json = JsonSerializer.Serialize(value, Format);
        return json is "[]" or "{}" ? "" : json;
    }

    /// <returns>Null if the text is not a JSON array of strings.</returns>
    public static List<string>? ReadList(string text) => Read(text, json => json.EnumerateArray().Select(TextOf).ToList());

    /// <returns>Null if the text is not a JSON object of strings, or has a duplicate key.</returns>
    public static SortedDictionary<string, string>? ReadMap(string text) => Read(text, json =>
    {
        var pairs = json.EnumerateObject().ToDictionary(pair => pair.Name, pair => TextOf(pair.Value));
        return new SortedDictionary<string, string>(pairs, StringComparer.Ordinal);
    });

    private static T? Read<T>(string text, Func<JsonElement, T> read) where T : class, new()
    {
        try
        {
            return text.Length == 0 ? new() : read(JsonElement.Parse(text));
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or ArgumentException)
        {
            return null;
        }
    }

    private static string TextOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.String => value.GetString()!,
        JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False => value.GetRawText(),
        _ => throw new JsonException("The value is not a string."),
    };
}
