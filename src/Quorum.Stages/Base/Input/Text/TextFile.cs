using System.Text;

namespace Quorum.Base.Input.Text;

/// <summary>A configuration file as text. Elasticsearch reads UTF-8 only.</summary>
/// <param name="Path">The path relative to the image's folder.</param>
internal sealed record TextFile(string Path, string Text)
{
    public const int MaxBytes = 256 << 10;

    public IEnumerable<(int Number, string Text)> Lines => Text.Split('\n').Select((line, index) => (index + 1, line));

    /// <returns>Null if the file is too large or is not UTF-8.</returns>
    public static TextFile? Read(string path, byte[] bytes, Findings findings, int maxBytes = MaxBytes)
    {
        if (bytes.Length > maxBytes)
        {
            var problem = $"the file is larger than {maxBytes >> 10} KiB";
            findings.Refuse(path, null, problem, "check that it is the file you meant");
            return null;
        }

        var wrongEncoding = FindEncodingError(bytes);
        if (wrongEncoding is { } invalid)
        {
            findings.Refuse(path, invalid.Line, invalid.Problem, "save the file as UTF-8");
            return null;
        }

        var text = Encoding.UTF8.GetString(WithoutBom(bytes));
        return new(path, text.Replace("\r\n", "\n").Replace('\r', '\n'));
    }

    /// <summary>Removes the byte order mark, because Java and the kernel would treat it as part of the first line.</summary>
    public static byte[] WithoutBom(byte[] bytes) =>
        bytes.AsSpan().StartsWith(Encoding.UTF8.Preamble) ? bytes[Encoding.UTF8.Preamble.Length..] : bytes;

    /// <summary>Returns the first line that is not UTF-8, or null when there is none.</summary>
    public static (int Line, string Problem)? FindEncodingError(byte[] bytes) =>
        Utf8Check.Of(new MemoryStream(bytes)).Problem;
}
