using System.Buffers;
using System.Text.Unicode;

namespace Quorum.Images.Config;

/// <summary>Where a file of any size is not UTF-8 text.</summary>
/// <param name="ZeroLine">The first line with a NUL byte.</param>
/// <param name="Invalid">The first byte that is not UTF-8.</param>
internal readonly record struct Utf8Check(int? ZeroLine, (int Line, byte Value)? Invalid)
{
    private const int BlockBytes = 4096;

    /// <summary>Null for proper text. A NUL comes first: Windows PowerShell's >> appends UTF-16 to a file in UTF-8.</summary>
    public (int Line, string Problem)? Problem =>
        ZeroLine is { } zero ? (zero, "the text is UTF-16 or binary")
        : Invalid is var (line, value) ? (line, $"byte 0x{value:X2} is not UTF-8")
        : null;

    /// <param name="stream">Seekable.</param>
    public static Utf8Check Of(Stream stream)
    {
        Span<byte> buffer = stackalloc byte[BlockBytes];
        Span<char> decoded = stackalloc char[BlockBytes];
        var (found, line) = (new Utf8Check(), 1);
        while (buffer[..stream.ReadAtLeast(buffer, BlockBytes, throwOnEndOfStream: false)] is { IsEmpty: false } block)
        {
            if (found.ZeroLine is null && block.IndexOf((byte)0) is >= 0 and var zero)
                found = found with { ZeroLine = line + Breaks(block[..zero]) };
            var status = Utf8.ToUtf16(
                block, decoded, out var read, out _, replaceInvalidSequences: false, isFinalBlock: block.Length < BlockBytes);
            if (found.Invalid is null && status == OperationStatus.InvalidData)
                found = found with { Invalid = (line + Breaks(block[..read]), block[read]) };
            // The block ends within a character: the next one begins with it.
            if (status == OperationStatus.NeedMoreData) stream.Position -= block.Length - read;
            line += Breaks(block);
        }
        return found;
    }

    private static int Breaks(ReadOnlySpan<byte> bytes) => bytes.Count((byte)'\n');
}
