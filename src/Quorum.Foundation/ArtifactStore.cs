using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Quorum.Foundation;

/// <summary>
/// Files under <c>artifacts/</c>. They are redacted, written under another name and then renamed, so that a killed run never leaves half a
/// file.
/// </summary>
public sealed class ArtifactStore(string folder, Redaction redaction)
{
    public string Folder { get; } = folder;

    /// <returns>The file's path.</returns>
    public string WriteText(string name, string text)
    {
        var path = PathOf(name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        var masked = Path.GetExtension(name) == ".json" ? redaction.ApplyToJson(text) : redaction.Apply(text);
        var temporary = $"{path}.{Guid.NewGuid():N}.tmp";
        try
        {
            File.WriteAllText(temporary, masked, new UTF8Encoding(encoderShouldEmitUTF8Identifier: false));
            File.Move(temporary, path, overwrite: true);
        }
        finally
        {
            File.Delete(temporary);
        }
        return path;
    }

    public string WriteJson<T>(string name, T value, JsonTypeInfo<T> type) => WriteText(name, JsonSerializer.Serialize(value, type) + "\n");

    /// <returns>Null when there is no such file or it cannot be read: a damaged or outdated file never stops a run.</returns>
    public T? ReadJson<T>(string name, JsonTypeInfo<T> type) where T : class
    {
        try
        {
            return JsonSerializer.Deserialize(File.ReadAllText(PathOf(name)), type);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException)
        {
            return null;
        }
    }

    /// <summary>Writes <c>&lt;stage&gt;.json</c>.</summary>
    public string Save(StageOutcome outcome) => WriteJson($"{outcome.Stage}.json", outcome, StageOutcomeJson.Default.StageOutcome);

    public StageOutcome? Load(string stage) => ReadJson($"{stage}.json", StageOutcomeJson.Default.StageOutcome);

    private string PathOf(string name)
    {
        var path = Path.GetFullPath(Path.Combine(Folder, name));
        return path.StartsWith(Path.GetFullPath(Folder) + Path.DirectorySeparatorChar, StringComparison.Ordinal)
            ? path
            : throw new ArgumentException($"{name} is not below the artifacts folder.", nameof(name));
    }
}

[JsonSourceGenerationOptions(WriteIndented = true, PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, UseStringEnumConverter = true)]
[JsonSerializable(typeof(StageOutcome))]
public sealed partial class StageOutcomeJson : JsonSerializerContext;
