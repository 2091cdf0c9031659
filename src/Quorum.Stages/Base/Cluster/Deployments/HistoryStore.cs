using System.Text.Json;
using System.Text.Json.Serialization;
using Quorum.Base.Clients.Changes;
using Quorum.Base.Cluster.Records;
using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Base.Cluster.Deployments;

/// <summary>Identifies the SSM parameters that hold the deployment history.</summary>
/// <param name="Last">The number of the last deployment, so that the count survives a damaged history.</param>
internal sealed record HistoryPointer(string Copy, int Chunks, string Hash, [property: JsonPropertyOrder(1)] int Last = 0)
    : ChunkPointer(Copy, Chunks, Hash);

/// <summary>Stores the deployment history. A write takes effect only when the caller stores the new pointer.</summary>
internal sealed class HistoryStore(RecordStore records)
{
    private static readonly string[] Copies = ["a", "b"];

    private readonly ChunkedRecord<StoredHistory> _chunks = new(records, RecordName.History, Format);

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

        var history = await _chunks.ReadAsync(pointer, cancellation);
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
            if (await _chunks.ReadCopyAsync(copy, cancellation) is { } history) readable.Add((copy, history));
        }

        return readable is [] ? null : readable.MaxBy(each => (each.History.LastNumber(), each.History.Writes));
    }

    /// <param name="currentPointer">Identifies the SSM parameters that hold the current history.</param>
    public async Task<HistoryPointer> WriteAsync(StoredHistory history, HistoryPointer? currentPointer, CancellationToken cancellation)
    {
        var (copy, chunks, hash) = await _chunks.WriteAsync(history, currentPointer, cancellation);
        _cached = (hash, history);
        return new(copy, chunks, hash, Math.Max(history.LastNumber(), currentPointer?.Last ?? 0));
    }
}
