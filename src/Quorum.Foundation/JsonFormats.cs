using System.Text.Encodings.Web;
using System.Text.Json;

namespace Quorum.Foundation;

/// <summary>
/// The JSON options for reading and writing. A stored format that needs more starts from one of these.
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
    /// Writes a file that people read and commit: indented, with the same line ends everywhere, and with few escapes.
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
