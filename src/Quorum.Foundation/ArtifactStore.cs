using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Quorum.Foundation;

/// <summary>
/// Files under <c>artifacts/</c>. They are redacted, written under another name and then renamed, so that a killed run never leaves half a
/// file.
/// </summary>
internal sealed class ArtifactStore(string folder, Redaction redaction)
{
    public string Folder { get; } = folder;

    /// <summary>
    /// If set, a file that cannot be written is a warning instead of an error. Use it for reports, which no run depends on.
    /// </summary>
    internal Action<string>? Warn { get; init; }

    /// <returns>The file's path.</returns>
    public string WriteText(string name, string text)
    {
        var masked = Path.GetExtension(name) == ".json" ? redaction.ApplyToJson(text) : redaction.Apply(text);
        return WriteUnmasked(name, Encoding.UTF8.GetBytes(masked));
    }

    /// <summary>Writes a file that has no secret, and whose digest must not change.</summary>
    internal string WriteUnmasked(string name, byte[] content)
    {
        var path = PathOf(name);
        try
        {
            Replace(path, content);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // An earlier run's file would be taken for this run's.
            var remains = TryDelete(path) ? "" : " The file that is there belongs to an earlier run.";
            if (Warn is null) throw;

            Warn($"Warning: {Path.GetFileName(Folder)}/{name} could not be written: {error.Message.TrimEnd('.')}.{remains}");
        }

        return path;
    }

    /// <summary>Deletes a file if it can. If it cannot, the later attempt to write the file says so.</summary>
    internal void Remove(string name) => TryDelete(PathOf(name));

    public string WriteJson<T>(string name, T value, JsonTypeInfo<T> type) => WriteText(name, JsonSerializer.Serialize(value, type) + "\n");

    /// <summary>Writes <c>&lt;stage&gt;.json</c>.</summary>
    public string Save(StageOutcome outcome) => WriteJson($"{outcome.Stage}.json", outcome, StageOutcomeJson.Default.StageOutcome);

    private static void Replace(string path, byte[] content)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        var temporary = $"{path}.{Guid.NewGuid():N}.tmp";
        try
        {
            File.WriteAllBytes(temporary, content);
            File.Move(temporary, path, overwrite: true);
        }
        finally
        {
            TryDelete(temporary);
        }
    }

    private static bool TryDelete(string path)
    {
        try
        {
            if (File.Exists(path)) File.Delete(path);
            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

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
internal sealed partial class StageOutcomeJson : JsonSerializerContext;
