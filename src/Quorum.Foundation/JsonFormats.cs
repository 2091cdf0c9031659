using System.Text.Encodings.Web;
using System.Text.Json;

namespace Quorum.Foundation;

/// <summary>
/// The shared JSON serializer options. A stored format with special needs derives its options from these.
/// </summary>
internal static class JsonFormats
{
    /// <summary>Refuses a missing or null member. It reads names in any case, and writes them in camel case.</summary>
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
    public static JsonSerializerOptions Escaped { get; } = new(Readable) { Encoder = null };
}
