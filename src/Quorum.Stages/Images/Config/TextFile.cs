using System.Text;

namespace Quorum.Images.Config;

/// <summary>A configuration file as text. Elasticsearch reads UTF-8 only.</summary>
/// <param name="Path">Relative to the image's folder.</param>
internal sealed record TextFile(string Path, string Text)
{
    public const int MaxBytes = 256 << 10;

    public IEnumerable<(int Number, string Text)> Lines => Text.Split('\n').Select((line, index) => (index + 1, line));

    /// <returns>Null when the file is refused.</returns>
    public static TextFile? Read(string path, byte[] bytes, Findings findings)
    {
        if (bytes.Length > MaxBytes)
            findings.Refuse(path, null, $"the file is larger than {MaxBytes >> 10} KiB", "check that it is the file you meant");
        else if (WrongEncoding(bytes) is var (line, problem)) findings.Refuse(path, line, problem, "save the file as UTF-8");
        else return new(path, Encoding.UTF8.GetString(WithoutMark(bytes)).Replace("\r\n", "\n").Replace('\r', '\n'));
        return null;
    }

    /// <summary>Removes the byte order mark, which Java and the kernel take for a part of the first line.</summary>
    public static byte[] WithoutMark(byte[] bytes) =>
        bytes.AsSpan().StartsWith(Encoding.UTF8.Preamble) ? bytes[Encoding.UTF8.Preamble.Length..] : bytes;

    /// <summary>The first line that is not UTF-8; null when there is none.</summary>
    public static (int Line, string Problem)? WrongEncoding(byte[] bytes) => Utf8Check.Of(new MemoryStream(bytes)).Problem;
}
