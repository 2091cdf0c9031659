using System.IO.Compression;
using System.Text;
using System.Text.Json;
using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Base.Cluster.Records;

/// <summary>Identifies the SSM parameters that hold a <see cref="ChunkedRecord{T}"/>.</summary>
/// <param name="Copy">Which of the two alternating copies is current: "a" or "b".</param>
/// <param name="Hash">The hash of the text in those parameters.</param>
internal record ChunkPointer(string Copy, int Chunks, string Hash);

/// <summary>
/// Stores a record of any size, compressed and split across SSM parameters. There are two copies. A write goes to the inactive copy and
/// takes effect only when the caller stores the new pointer, so an interrupted write leaves the previous record readable.
/// </summary>
/// <param name="path">The record's name, below which the parameters lie.</param>
internal sealed class ChunkedRecord<T>(RecordStore records, string path, JsonSerializerOptions format) where T : class
{
    /// <summary>The maximum number of SSM parameters to read, in case the stored count is corrupt. A record needs far fewer.</summary>
    private const int MaxChunks = 2000;

    /// <returns>Null if the copy that the pointer names is damaged.</returns>
    public async Task<T?> ReadAsync(ChunkPointer pointer, CancellationToken cancellation)
    {
        var isPlausible = pointer is { Copy: "a" or "b", Chunks: > 0 and <= MaxChunks };
        var text = isPlausible ? string.Concat(await records.ReadAllAsync(ChunkNamesOf(pointer.Copy, pointer.Chunks), cancellation)) : "";
        return ShortHash.Of(text) == pointer.Hash ? Parse(text) : null;
    }

    /// <summary>Reads one of the copies without a pointer to it.</summary>
    /// <returns>Null if that copy is absent or damaged.</returns>
    public async Task<T?> ReadCopyAsync(string copy, CancellationToken cancellation)
    {
        var text = new StringBuilder();
        foreach (var name in ChunkNamesOf(copy, MaxChunks))
        {
            var chunk = (await records.ReadAllAsync([name], cancellation))[0];
            text.Append(chunk);
            if (chunk is not { Length: RecordStore.MaxBytes } || chunk.EndsWith('=')) break;
        }

        return Parse(text.ToString());
    }

    public async Task<ChunkPointer> WriteAsync(T record, ChunkPointer? current, CancellationToken cancellation)
    {
        var text = Pack(JsonSerializer.Serialize(record, format));
        var chunks = text.Chunk(RecordStore.MaxBytes).ToList();
        var pointer = new ChunkPointer(current?.Copy == "a" ? "b" : "a", chunks.Count, ShortHash.Of(text));
        foreach (var (name, chunk) in ChunkNamesOf(pointer.Copy, pointer.Chunks).Zip(chunks))
            await records.WriteAsync(name, new string(chunk), cancellation);

        return pointer;
    }

    // The entries of a record are nearly the same. Brotli's window, unlike gzip's, is large enough to compress the repeats.
    private static string Pack(string json)
    {
        using var packed = new MemoryStream();
        using (var brotli = new BrotliStream(packed, CompressionLevel.Optimal)) brotli.Write(Encoding.UTF8.GetBytes(json));

        return Convert.ToBase64String(packed.ToArray());
    }

    private IEnumerable<string> ChunkNamesOf(string copy, int count) =>
        Enumerable.Range(1, count).Select(number => $"{path}/{copy}/{number}");

    private T? Parse(string text)
    {
        try
        {
            using var packed = new MemoryStream(Convert.FromBase64String(text));
            using var reader = new StreamReader(new BrotliStream(packed, CompressionMode.Decompress));
            return RecordStore.Parse<T>(reader.ReadToEnd(), format);
        }
        catch (Exception damage) when (damage is FormatException or InvalidOperationException or InvalidDataException)
        {
            return null;
        }
    }
}
