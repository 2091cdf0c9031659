using System.Text.RegularExpressions;
using Quorum.Base.Input.Text;
using Quorum.Foundation;

namespace Quorum.Features.Images.Content;

/// <summary>
/// A .dockerignore file, read as Docker reads it: the last matching line wins, a match of a folder counts for everything in it, <c>!</c>
/// includes again, <c>**</c> spans folders, a leading slash means the context's root. Source: docs.docker.com, "Build context",
/// section ".dockerignore files".
/// </summary>
internal sealed partial class DockerIgnore
{
    public const string FileName = ".dockerignore";

    private readonly List<(bool Includes, Regex Pattern)> _lines = [];

    /// <exception cref="StageException">A pattern is malformed; names the line.</exception>
    public DockerIgnore(string text)
    {
        foreach (var (index, raw) in text.Split('\n').Index())
        {
            // A comment is recognised before trimming: " # x" is a pattern, as it is for Docker.
            var line = raw.StartsWith('#') ? "" : raw.Trim();
            if (line.Length == 0) continue;
            var includes = line[0] == '!';
            try
            {
                if (line == "!") throw new ArgumentException("\"!\" must be followed by a pattern");
                if (Pattern(includes ? line[1..].Trim() : line) is { } pattern) _lines.Add((includes, pattern));
            }
            catch (ArgumentException error)
            {
                throw new StageException(
                    $"{FileName} line {index + 1}: \"{line}\" is not a valid pattern: {error.Message}", "Correct or delete the line.");
            }
        }
    }

    /// <summary>True when a line begins with <c>!</c>: then an ignored folder may still contain included files.</summary>
    public bool HasExceptions => _lines.Exists(line => line.Includes);

    /// <summary>Reads <c>.dockerignore</c> of <paramref name="folder"/>; a folder without one ignores nothing.</summary>
    public static DockerIgnore Read(string folder) =>
        new(File.Exists(Path.Combine(folder, FileName)) ? TextFile.ReadAll(Path.Combine(folder, FileName)) : "");

    /// <param name="path">Relative to the context, slashes forward, no leading slash.</param>
    public bool Ignores(string path) => _lines.FindLast(line => line.Pattern.IsMatch(path)) is { Pattern: not null, Includes: false };

    /// <summary>Matches what the pattern names, and everything in it. Null when it names the context itself.</summary>
    /// <exception cref="ArgumentException">It is malformed.</exception>
    internal static Regex? Pattern(string text)
    {
        var parts = new List<string>();
        foreach (var part in text.Split('/', StringSplitOptions.RemoveEmptyEntries).Where(part => part != "."))
        {
            if (part == ".." && parts is [.., not ".."]) parts.RemoveAt(parts.Count - 1);
            else parts.Add(part);
        }

        if (parts.Count == 0) return null;
        var pattern = Token().Replace(string.Join('/', parts), token => token.Value switch
        {
            "**/" => "(.*/)?",
            "**" => ".*",
            "*" => "[^/]*",
            "?" => "[^/]",
            "\\" => throw new ArgumentException("a backslash at the end escapes nothing"),
            ['\\', ..] escaped => Regex.Escape(escaped[1..]),
            ['[', ..] characters => characters,
            var plain => Regex.Escape(plain),
        });
        return new Regex($@"^{pattern}(/.*)?\z", RegexOptions.Singleline | RegexOptions.CultureInvariant);
    }

    [GeneratedRegex(@"\*\*/?|\\.?|\[(\\.|[^\]])*\]?|.", RegexOptions.Singleline)]
    private static partial Regex Token();
}
