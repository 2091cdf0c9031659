using System.Buffers;
using System.Text.Unicode;

namespace Quorum.Base.Input.Text;

/// <summary>Finds where a file is not UTF-8 text. It reads in blocks, so the file can have any size.</summary>
/// <param name="FirstNulLine">The first line with a NUL byte.</param>
/// <param name="FirstInvalidByte">The first byte that is not UTF-8.</param>
internal readonly record struct Utf8Check(int? FirstNulLine, (int Line, byte Value)? FirstInvalidByte)
{
    private const int BlockBytes = 4096;

    /// <summary>
    /// The line and description of the encoding error, or null for valid text. A NUL byte takes priority over other errors, because it
    /// points to a likely cause: Windows PowerShell's >> operator appends UTF-16 text, which contains NUL bytes.
    /// </summary>
    public (int Line, string Problem)? Problem
    {
        get
        {
            if (FirstNulLine is { } nulLine) return (nulLine, "the text is UTF-16 or binary");
            if (FirstInvalidByte is { } invalid) return (invalid.Line, $"byte 0x{invalid.Value:X2} is not UTF-8");
            return null;
        }
    }

    /// <param name="stream">The stream must be seekable.</param>
    public static Utf8Check Of(Stream stream)
    {
        Span<byte> buffer = stackalloc byte[BlockBytes];
        Span<char> decoded = stackalloc char[BlockBytes];
        int? nulLine = null;
        (int Line, byte Value)? invalid = null;
        var line = 1;
        while (true)
        {
            var length = stream.ReadAtLeast(buffer, BlockBytes, throwOnEndOfStream: false);
            if (length == 0) return new(nulLine, invalid);

            var block = buffer[..length];
            var nulIndex = block.IndexOf((byte)0);
            if (nulIndex >= 0) nulLine ??= line + CountLineBreaks(block[..nulIndex]);

            var isLast = length < BlockBytes;
            var status = Utf8.ToUtf16(
                block, decoded, out var read, out _, replaceInvalidSequences: false, isFinalBlock: isLast);
            if (status == OperationStatus.InvalidData) invalid ??= (line + CountLineBreaks(block[..read]), block[read]);

            // The buffer may end in the middle of a multi-byte character. Rewind, so that the next read gets the complete character.
            if (status == OperationStatus.NeedMoreData) stream.Position -= length - read;
            line += CountLineBreaks(block);
        }
    }

    private static int CountLineBreaks(ReadOnlySpan<byte> bytes) => bytes.Count((byte)'\n');
}
