using System.Text.Json;
using System.Text.Json.Serialization;

namespace Quorum.Foundation;

/// <summary>
/// Elasticsearch writes some enum values in lower case (<c>green</c>), others in upper case (<c>STARTED</c>). Reads both, writes lower
/// case.
/// </summary>
internal sealed class AnyCaseEnum<T> : JsonConverter<T> where T : struct, Enum
{
    public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        var text = reader.GetString();
        return Enum.TryParse<T>(text, ignoreCase: true, out var value) && !char.IsDigit(text![0])
            ? value
            : throw new JsonException($"\"{text}\" is not one of {string.Join(", ", Enum.GetNames<T>())}");
    }

    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.ToString().ToLowerInvariant());
}
