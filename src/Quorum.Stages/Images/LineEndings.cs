namespace Quorum.Images;

/// <summary>A clone on Windows or with core.autocrlf may have CRLF, and a shell script with CRLF does not even start.</summary>
internal static class LineEndings
{
    /// <summary>A NUL byte within this many bytes makes a file binary; the same window as git's.</summary>
    private const int BinaryWindow = 8000;

    private const byte Cr = (byte)'\r';

    /// <summary>Text is what git takes for text: no NUL at its beginning, and every CR is followed by an LF.</summary>
    public static bool IsTextWithCrLf(Stream stream)
    {
        Span<byte> buffer = stackalloc byte[BinaryWindow];
        var block = Next(stream, buffer);
        if (block.Contains((byte)0)) return false;
        var hasCr = false;
        for (; !block.IsEmpty; block = Next(stream, buffer))
        {
            if (block[..^1].Count(Cr) != block.Count("\r\n"u8) || (block[^1] == Cr && stream.ReadByte() != '\n')) return false;
            hasCr |= block.Contains(Cr);
        }
        return hasCr;
    }

    public static void CopyWithoutCr(Stream from, Stream to)
    {
        Span<byte> buffer = stackalloc byte[BinaryWindow];
        while (Next(from, buffer) is { IsEmpty: false } block)
        {
            foreach (var part in block.Split(Cr)) to.Write(block[part]);
        }
    }

    private static ReadOnlySpan<byte> Next(Stream stream, Span<byte> buffer) =>
        buffer[..stream.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false)];
}
