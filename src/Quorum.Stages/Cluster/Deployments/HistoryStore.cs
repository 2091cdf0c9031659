using System.IO.Compression;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Quorum.Clients.Changes;
using Quorum.Foundation;
using Quorum.Running;

namespace Quorum.Cluster.Deployments;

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
    private const int MostChunks = 2000;

    private (string Hash, DeploymentHistory History)? _known;

    public static JsonSerializerOptions Format { get; } =
        new(JsonFormats.Strict) { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault };

    public async Task<DeploymentHistory> ReadAsync(HistoryPointer? pointer, CancellationToken cancellation)
    {
        if (pointer is null) return new();
        if (_known is { } known && known.Hash == pointer.Hash) return known.History;

        var isPlausible = pointer is { Copy: "a" or "b", Chunks: > 0 and <= MostChunks };
        var text = isPlausible ? string.Concat(await records.ReadAllAsync(ChunksOf(pointer), cancellation)) : "";
        var history = ShortHash.Of(text) == pointer.Hash ? RecordStore.Parse<DeploymentHistory>(Unpack(text), Format) : null;
        if (history is null) return new() { Damage = DamageOf($"{RecordName.History}/{pointer.Copy}") };

        _known = (pointer.Hash, history);
        return history;
    }

    /// <param name="present">Identifies the SSM parameters that hold the current history.</param>
    public async Task<HistoryPointer> WriteAsync(DeploymentHistory history, HistoryPointer? present, CancellationToken cancellation)
    {
        var text = Pack(JsonSerializer.Serialize(history, Format));
        var chunks = text.Chunk(RecordStore.MaxBytes).ToList();
        var last = history.Deployments is [.., var newest] ? newest.Number : present?.Last ?? 0;
        var pointer = new HistoryPointer(present?.Copy == "a" ? "b" : "a", chunks.Count, ShortHash.Of(text), last);
        foreach (var (name, chunk) in ChunksOf(pointer).Zip(chunks)) await records.WriteAsync(name, new string(chunk), cancellation);

        _known = (pointer.Hash, history with { Damage = null });
        return pointer;
    }

    public string DamageOf(string record) =>
        $"the record {records.ParameterOf(record)} in SSM is damaged, so the earlier deployments are not known. "
        + "The next deployment begins a new history";

    private static IEnumerable<string> ChunksOf(HistoryPointer pointer) =>
        Enumerable.Range(1, pointer.Chunks).Select(number => $"{RecordName.History}/{pointer.Copy}/{number}");

    // Successive deployments record nearly the same data. Brotli's window, unlike gzip's, is large enough to compress the repeats.
    private static string Pack(string json)
    {
        using var packed = new MemoryStream();
        using (var brotli = new BrotliStream(packed, CompressionLevel.Optimal)) brotli.Write(Encoding.UTF8.GetBytes(json));
        return Convert.ToBase64String(packed.ToArray());
    }

    private static string Unpack(string text)
    {
        using var packed = new MemoryStream(Convert.FromBase64String(text));
        using var reader = new StreamReader(new BrotliStream(packed, CompressionMode.Decompress));
        return reader.ReadToEnd();
    }
}
