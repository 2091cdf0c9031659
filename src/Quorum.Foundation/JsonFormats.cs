using System.Text.Encodings.Web;
using System.Text.Json;

namespace Quorum.Foundation;

/// <summary>
/// The shared JSON serializer options. A stored format with special needs derives its options from these.
/// </summary>
internal static class JsonFormats
{
    /// <summary>Options that reject a missing or null JSON property. Names are read case-insensitively and written in camel case.</summary>
    public static JsonSerializerOptions Strict { get; } = new(JsonSerializerDefaults.Web)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    /// <summary>
    /// Options for files that people read and commit: indented, with LF line endings and minimal escaping.
    /// </summary>
    public static JsonSerializerOptions Readable { get; } = new(JsonSerializerOptions.Default)
    {
        WriteIndented = true,
        NewLine = "\n",
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <summary>Writes like <see cref="Readable"/>, but escapes every character that has a meaning in HTML.</summary>
    public static JsonSerializerOptions HtmlEscaped { get; } = new(Readable) { Encoder = null };
}
