using System.Text;
using Quorum.Foundation;

namespace Quorum.Base.Input.Text;

/// <summary>A file that a user wrote, as text. This is the one place that turns such a file's bytes into text.</summary>
/// <param name="Path">The path relative to the folder of the findings.</param>
internal sealed record TextFile(string Path, string Text)
{
    public const int MaxBytes = 256 << 10;

    public const string GarbledProblem = "this line is not UTF-8 text, or has a character that an editor has lost";
    public const string GarbledRemedy = "save the file as UTF-8, and type the line again if it looks damaged";

    private const int BlockCharacters = 4096;

    /// <summary>The limit for a file that has no smaller one of its own.</summary>
    private const int MaxWholeMiB = 64;

    public IEnumerable<(int Number, string Text)> Lines => Text.Split('\n').Select((line, index) => (index + 1, line));

    /// <summary>
    /// Reads like <see cref="File.ReadAllText(string)"/>, which understands the byte order marks, but stops soon after the limit.
    /// A pipe or a device has no length that could be checked first.
    /// </summary>
    /// <param name="maxBytes">The limit for the text in UTF-8, so that it does not depend on how the file was saved.</param>
    /// <returns>Null if the text is larger than the limit. The stream is closed.</returns>
    public static string? Decode(Stream stream, int maxBytes)
    {
        using var reader = new StreamReader(stream);
        var builder = new StringBuilder();
        var block = new char[BlockCharacters];
        while (reader.Read(block) is > 0 and var count)
        {
            if (builder.Append(block, 0, count).Length > maxBytes) return null;
        }

        var text = builder.ToString();
        return Encoding.UTF8.GetByteCount(text) > maxBytes ? null : text;
    }

    /// <returns>Null if the file is too large or is not text. The stream is closed.</returns>
    public static TextFile? Read(string path, Stream stream, Findings findings, int maxBytes = MaxBytes)
    {
        if (Decode(stream, maxBytes) is not { } text)
            findings.Refuse(path, null, $"the file is larger than {maxBytes >> 10} KiB", "check that it is the file you meant");
        else if (FirstGarbledLine(text) is { } line)
            findings.Refuse(path, line, GarbledProblem, GarbledRemedy);
        else
            return new(path, text.Replace("\r\n", "\n").Replace('\r', '\n'));

        return null;
    }

    /// <summary>Reads a file that is too rarely edited, or too freely formed, for the checks of <see cref="Read"/>.</summary>
    /// <exception cref="StageException">The file is too large.</exception>
    public static string ReadAll(string path)
    {
        RequireWithinLimit(path);

        // A pipe has no length. The limit is three times as high here, because U+FFFD replaces one byte with three.
        return Decode(File.OpenRead(path), (3 * MaxWholeMiB) << 20) ?? throw TooLarge(path);
    }

    /// <exception cref="StageException">The file is too large to be read whole.</exception>
    public static void RequireWithinLimit(string path)
    {
        if (new FileInfo(path) is { Exists: true, Length: > MaxWholeMiB << 20 }) throw TooLarge(path);
    }

    /// <summary>Writes under another name and then renames, so that a killed run never leaves half a file.</summary>
    public static void WriteWhole(string path, string text)
    {
        File.WriteAllText($"{path}.new", text);
        File.Move($"{path}.new", path, overwrite: true);
    }

    /// <summary>Replaces the no-break spaces that come along when text is copied from a web page or a document.</summary>
    public static string WithPlainSpaces(string text) => text.Replace('\u00A0', ' ').Replace('\u2007', ' ').Replace('\u202F', ' ');

    /// <summary>Finds U+FFFD, which stands for bytes that are not UTF-8, and NUL, which PowerShell's >> appends with UTF-16.</summary>
    public static int? FirstGarbledLine(string text)
    {
        var index = text.AsSpan().IndexOfAny('\uFFFD', '\0');
        return index < 0 ? null : text.AsSpan(0, index).Count('\n') + 1;
    }

    private static StageException TooLarge(string path) => new(
        $"{path} is larger than {MaxWholeMiB} MiB, which is the most that Quorum reads of such a file.",
        $"move the file out of that folder, or replace it with the one you meant, then {Advice.Rerun}");
}
