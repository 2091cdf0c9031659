using System.Text.Json;
using System.Text.Json.Serialization;
using Quorum.Base.Input.Text;
using Quorum.Foundation;

namespace Quorum.Base.Input.Settings;

/// <summary>A file in the repository that pins what would change by itself otherwise: a base image's digest, an AMI.</summary>
internal static class LockFile
{
    private static readonly JsonSerializerOptions Json = new(JsonFormats.Readable)
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        PropertyNameCaseInsensitive = true,
        NumberHandling = JsonNumberHandling.AllowReadingFromString,
        AllowDuplicateProperties = false,
        AllowTrailingCommas = true,
    };

    /// <param name="name">Path from the root.</param>
    /// <param name="flaw">Why an entry cannot be used; null when it can.</param>
    /// <param name="pin">The target that writes the file.</param>
    /// <returns>Null when there is no such file.</returns>
    /// <exception cref="StageException">It is not JSON, or has a flaw.</exception>
    public static T? Read<T>(string root, string name, Func<T, string?> flaw, string pin) where T : class
    {
        var file = Path.Combine(root, name);
        if (!File.Exists(file)) return null;
        try
        {
            var read = JsonSerializer.Deserialize<T>(JsonText.ReadFile(file), Json) ?? throw new JsonException("it is empty");
            return flaw(read) is { } wrong ? throw new JsonException(wrong) : read;
        }
        catch (Exception error) when (error is JsonException or IOException or UnauthorizedAccessException)
        {
            throw new StageException(
                $"{name} cannot be used: {Why(error)}",
                $"restore the file with {ShellCommand.Of($"git checkout -- {name}")}, or delete it and run {Advice.To(pin)}", error);
        }
    }

    /// <summary>Instead of the parser's own message, which names .NET types and counts lines from 0.</summary>
    public static string Why(Exception error) => error switch
    {
        JsonException { LineNumber: { } line } when error.Message.Split("missing required properties including: ") is [_, var keys] =>
            $"the object that ends in line {line + 1} lacks {keys}",
        JsonException { LineNumber: { } line } => $"line {line + 1} has broken JSON, a repeated key or a value of the wrong kind",
        _ => error.Message,
    };

    public static void Write<T>(string root, string name, T content) =>
        WriteText(root, name, JsonSerializer.Serialize(content, Json) + "\n");

    /// <summary>Written under another name and then renamed, so that a killed run never leaves half a file.</summary>
    /// <exception cref="StageException">It cannot be written; it is unchanged.</exception>
    public static void WriteText(string root, string name, string text)
    {
        var file = Path.Combine(root, name);
        try
        {
            TextFile.WriteWhole(file, text);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new StageException(
                $"{name} cannot be written: {error.Message}", "make its folder writable, then run the command again", error);
        }
    }
}
