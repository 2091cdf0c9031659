using System.Security.Cryptography;
using System.Text;

namespace Quorum.Features.Images.Content;

/// <summary>Bytes that can be read any number of times and need not be in memory.</summary>
/// <param name="open">Returns a seekable stream that is positioned at the start of the content.</param>
internal sealed class FileContent(Func<Stream> open)
{
    private const long MaxScratchInMemory = 1 << 20;

    private (long Length, byte[] Sha256)? _lengthAndHash;

    public FileContent(byte[] bytes) : this(() => new MemoryStream(bytes, writable: false))
    {
    }

    public long Length => (_lengthAndHash ??= ComputeLengthAndHash()).Length;

    public byte[] Sha256 => (_lengthAndHash ??= ComputeLengthAndHash()).Sha256;

    /// <summary>The hash as a registry digest: <c>sha256:</c> followed by hexadecimal digits.</summary>
    public string Digest => "sha256:" + Convert.ToHexStringLower(Sha256);

    public Stream Open() => open();

    internal bool HasBom => StartsWith(Encoding.UTF8.Preamble);

    internal bool StartsWith(ReadOnlySpan<byte> start) => start.SequenceEqual(Head(start.Length));

    /// <summary>Returns up to <paramref name="count"/> bytes from the start of the content.</summary>
    internal byte[] Head(int count)
    {
        using var reader = new BinaryReader(Open());
        return reader.ReadBytes((int)Math.Min(count, reader.BaseStream.Length));
    }

    /// <summary>Removes the byte order mark, because Java and the kernel would treat it as part of the first line.</summary>
    internal FileContent WithoutBom() => HasBom ? new(OpenAfterBom) : this;

    /// <summary>Reads the content as a node does, as UTF-8, one line at a time.</summary>
    internal IEnumerable<(int Number, string Text)> Lines()
    {
        using var reader = new StreamReader(Open(), detectEncodingFromByteOrderMarks: false);
        for (var number = 1; reader.ReadLine() is { } line; number++) yield return (number, line);
    }

    /// <summary>Converts a text in UTF-16 or UTF-32 to UTF-8 with LF. Anything else keeps its bytes, and so does the image's tag.</summary>
    internal FileContent AsUtf8()
    {
        // The reader knows the encoding once it has looked at the first character.
        using var reader = new StreamReader(Open());
        reader.Peek();
        return reader.CurrentEncoding is UTF8Encoding ? this : new(Encoding.UTF8.GetBytes(reader.ReadToEnd().Replace("\r\n", "\n")));
    }

    /// <summary>
    /// Buffers the output of <paramref name="write"/> and returns it as a readable stream. Large content is buffered in a temporary file.
    /// </summary>
    internal static Stream Spool(long expectedBytes, Action<Stream> write)
    {
        Stream scratch = expectedBytes <= MaxScratchInMemory ? new MemoryStream((int)expectedBytes) : CreateTempFile();
        try
        {
            write(scratch);
            scratch.Position = 0;
            return scratch;
        }
        catch
        {
            scratch.Dispose();
            throw;
        }
    }

    private Stream OpenAfterBom()
    {
        var stream = Open();
        stream.Position += Encoding.UTF8.Preamble.Length;
        return stream;
    }

    // The file is deleted while it is open, so that even a killed run leaves nothing behind.
    private static FileStream CreateTempFile()
    {
        var file = new FileStream(Path.GetTempFileName(), FileMode.Open, FileAccess.ReadWrite, FileShare.Delete);
        File.Delete(file.Name);
        return file;
    }

    private (long, byte[]) ComputeLengthAndHash()
    {
        using var stream = Open();
        return (stream.Length - stream.Position, SHA256.HashData(stream));
    }
}
