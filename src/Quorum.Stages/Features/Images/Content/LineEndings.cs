namespace Quorum.Features.Images.Content;

/// <summary>
/// Finds and removes CRLF line endings. A clone on Windows or with core.autocrlf may have them, and a shell script
/// with CRLF does not start.
/// </summary>
internal static class LineEndings
{
    /// <summary>A NUL byte within this many bytes makes a file binary. Git uses the same window.</summary>
    private const int BinaryDetectionBytes = 8000;

    private const byte Cr = (byte)'\r';

    /// <summary>
    /// Returns true for a text file with CRLF line endings. As in git, a file counts as text if it has no NUL byte near its start and every
    /// CR is followed by an LF.
    /// </summary>
    public static bool IsTextWithCrLf(Stream stream)
    {
        Span<byte> buffer = stackalloc byte[BinaryDetectionBytes];
        var block = ReadBlock(stream, buffer);
        if (block.Contains((byte)0)) return false;

        var hasCr = false;
        while (!block.IsEmpty)
        {
            var hasLoneCr = block[..^1].Count(Cr) != block.Count("\r\n"u8);
            if (hasLoneCr) return false;

            // If a block ends with a CR, the next byte of the stream must be an LF.
            if (block[^1] == Cr && stream.ReadByte() != '\n') return false;

            hasCr |= block.Contains(Cr);
            block = ReadBlock(stream, buffer);
        }

        return hasCr;
    }

    public static void CopyWithoutCr(Stream from, Stream to)
    {
        Span<byte> buffer = stackalloc byte[BinaryDetectionBytes];
        while (ReadBlock(from, buffer) is { IsEmpty: false } block)
        {
            foreach (var part in block.Split(Cr)) to.Write(block[part]);
        }
    }

    private static ReadOnlySpan<byte> ReadBlock(Stream stream, Span<byte> buffer) =>
        buffer[..stream.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false)];
}
