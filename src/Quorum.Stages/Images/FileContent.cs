using System.Security.Cryptography;
using System.Text;
using Quorum.Images.Config;

namespace Quorum.Images;

/// <summary>Bytes that can be read any number of times and need not be in memory.</summary>
/// <param name="open">Returns a seekable stream. The content begins at its position.</param>
public sealed class FileContent(Func<Stream> open)
{
    private const long MaxScratchInMemory = 1 << 20;

    private (long Length, byte[] Sha256)? _measured;

    public FileContent(byte[] bytes) : this(() => new MemoryStream(bytes, writable: false))
    {
    }

    public long Length => (_measured ??= Measure()).Length;

    public byte[] Sha256 => (_measured ??= Measure()).Sha256;

    /// <summary>As a registry writes the hash.</summary>
    public string Digest => "sha256:" + Convert.ToHexStringLower(Sha256);

    public Stream Open() => open();

    internal bool HasMark => StartsWith(Encoding.UTF8.Preamble);

    internal bool StartsWith(ReadOnlySpan<byte> start) => start.SequenceEqual(Head(start.Length));

    /// <summary>The first bytes; fewer when there are no more.</summary>
    internal byte[] Head(int count)
    {
        using var reader = new BinaryReader(Open());
        return reader.ReadBytes((int)Math.Min(count, reader.BaseStream.Length));
    }

    /// <inheritdoc cref="TextFile.WithoutMark"/>
    internal FileContent WithoutMark() => !HasMark ? this : new(() =>
    {
        var stream = Open();
        stream.Position += Encoding.UTF8.Preamble.Length;
        return stream;
    });

    internal Utf8Check CheckUtf8()
    {
        using var stream = Open();
        return Utf8Check.Of(stream);
    }

    /// <summary>What <paramref name="write"/> writes, ready to be read. Much of it goes to a temporary file.</summary>
    internal static Stream Spool(long expectedBytes, Action<Stream> write)
    {
        Stream scratch = expectedBytes <= MaxScratchInMemory ? new MemoryStream((int)expectedBytes) : NamelessFile();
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

    // Deleted while it is open, so that even a killed run leaves nothing behind.
    private static FileStream NamelessFile()
    {
        var file = new FileStream(Path.GetTempFileName(), FileMode.Open, FileAccess.ReadWrite, FileShare.Delete);
        File.Delete(file.Name);
        return file;
    }

    private (long, byte[]) Measure()
    {
        using var stream = Open();
        return (stream.Length - stream.Position, SHA256.HashData(stream));
    }
}
