using System.IO.Compression;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Quorum.Base.Clients.Changes;
using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Base.Cluster.Deployments;

/// <summary>Identifies the SSM parameters that hold the deployment history.</summary>
/// <param name="Copy">Which of the two alternating copies is current: "a" or "b".</param>
/// <param name="Hash">The hash of the text in those parameters.</param>
/// <param name="Last">The number of the last deployment, so that the count survives a damaged history.</param>
internal sealed record HistoryPointer(string Copy, int Chunks, string Hash, int Last = 0);

/// <summary>
/// Stores the deployment history, compressed and split across SSM parameters. There are two copies. A write goes to the inactive copy and
/// takes effect only when the caller stores the new pointer, so an interrupted write leaves the previous history readable.
/// </summary>
internal sealed class HistoryStore(RecordStore records)
{
    /// <summary>
    /// The maximum number of SSM parameters to read, in case the stored count is corrupt. A history of 20 deployments needs far fewer.
    /// </summary>
    private const int MaxChunks = 2000;

    private static readonly string[] Copies = ["a", "b"];

    private (string Hash, StoredHistory History)? _cached;

    public static JsonSerializerOptions Format { get; } = new(JsonFormats.Strict)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
        Converters = { new JsonStringEnumConverter() },
    };

    public static string TextOf<T>(T record) => JsonSerializer.Serialize(record, Format);

    /// <returns>Null if the copy that the pointer names is damaged.</returns>
    public async Task<StoredHistory?> ReadAsync(HistoryPointer pointer, CancellationToken cancellation)
    {
        if (_cached is { } known && known.Hash == pointer.Hash) return known.History;

        var isPlausible = pointer is { Copy: "a" or "b", Chunks: > 0 and <= MaxChunks };
        var text = isPlausible ? string.Concat(await records.ReadAllAsync(ChunkNamesOf(pointer.Copy, pointer.Chunks), cancellation)) : "";
        var history = ShortHash.Of(text) == pointer.Hash ? Parse(text) : null;
        if (history is not null) _cached = (pointer.Hash, history);
        return history;
    }

    /// <summary>Finds the newest copy that can still be read, without a pointer to it.</summary>
    /// <param name="damaged">The copy to ignore, or null to try both.</param>
    public async Task<(string Copy, StoredHistory History)?> FindNewestReadableCopyAsync(string? damaged, CancellationToken cancellation)
    {
        var readable = new List<(string Copy, StoredHistory History)>();
        foreach (var copy in Copies.Where(copy => copy != damaged))
        {
            if (Parse(await ReadAllChunksAsync(copy, cancellation)) is { } history) readable.Add((copy, history));
        }

        return readable is [] ? null : readable.MaxBy(each => (each.History.LastNumber(), each.History.Writes));
    }

    /// <param name="currentPointer">Identifies the SSM parameters that hold the current history.</param>
    public async Task<HistoryPointer> WriteAsync(StoredHistory history, HistoryPointer? currentPointer, CancellationToken cancellation)
    {
        var text = Pack(TextOf(history));
        var chunks = text.Chunk(RecordStore.MaxBytes).ToList();
        var lastNumber = Math.Max(history.LastNumber(), currentPointer?.Last ?? 0);
        var pointer = new HistoryPointer(currentPointer?.Copy == "a" ? "b" : "a", chunks.Count, ShortHash.Of(text), lastNumber);
        foreach (var (name, chunk) in ChunkNamesOf(pointer.Copy, pointer.Chunks).Zip(chunks))
            await records.WriteAsync(name, new string(chunk), cancellation);

        _cached = (pointer.Hash, history);
        return pointer;
    }

    private async Task<string> ReadAllChunksAsync(string copy, CancellationToken cancellation)
    {
        var text = new StringBuilder();
        foreach (var name in ChunkNamesOf(copy, MaxChunks))
        {
            var chunk = (await records.ReadAllAsync([name], cancellation))[0];
            text.Append(chunk);
            if (chunk is not { Length: RecordStore.MaxBytes } || chunk.EndsWith('=')) break;
        }

        return text.ToString();
    }

    private static IEnumerable<string> ChunkNamesOf(string copy, int count) =>
        Enumerable.Range(1, count).Select(number => $"{RecordName.History}/{copy}/{number}");

    // Successive deployments record nearly the same data. Brotli's window, unlike gzip's, is large enough to compress the repeats.
    private static string Pack(string json)
    {
        using var packed = new MemoryStream();
        using (var brotli = new BrotliStream(packed, CompressionLevel.Optimal)) brotli.Write(Encoding.UTF8.GetBytes(json));
        return Convert.ToBase64String(packed.ToArray());
    }

    private static StoredHistory? Parse(string text)
    {
        try
        {
            using var packed = new MemoryStream(Convert.FromBase64String(text));
            using var reader = new StreamReader(new BrotliStream(packed, CompressionMode.Decompress));
            return RecordStore.Parse<StoredHistory>(reader.ReadToEnd(), Format);
        }
        catch (Exception damage) when (damage is FormatException or InvalidOperationException or InvalidDataException)
        {
            return null;
        }
    }
}
