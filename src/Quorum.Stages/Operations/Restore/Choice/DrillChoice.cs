using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Snapshots;
using Quorum.Features.Snapshots.Choice;
using Quorum.Foundation;

namespace Quorum.Operations.Restore.Choice;

/// <summary>An index that a drill can restore and compare.</summary>
/// <param name="Stream">The data stream that the index backs, or null.</param>
/// <param name="IsWriteIndex">True if the index is the write index of its data stream.</param>
internal sealed record DrillCandidate(string Index, string? Stream, bool IsWriteIndex, long DocumentCount);

/// <summary>Decides what a restore drill restores: one index, and one backing index of a data stream.</summary>
internal sealed class DrillChoice(
    ElasticsearchClient client, IReadOnlyList<IndexSettings> indices, IReadOnlyDictionary<string, string[]> streams)
{
    /// <summary>
    /// The batch size in which a restore drill counts the documents of candidate indices. The drill stops at the first batch that has a
    /// non-empty index.
    /// </summary>
    private const int BatchSize = 4;

    private readonly Dictionary<string, string> _streamOf = streams
        .SelectMany(stream => stream.Value, (stream, index) => (Index: index, Stream: stream.Key))
        .DistinctBy(each => each.Index)
        .ToDictionary();

    private Dictionary<string, long> ApproximateCounts { get; init; } = [];

    public static async Task<DrillChoice> ReadAsync(ElasticsearchClient client, CancellationToken cancellation)
    {
        var indices = client.IndexSettingsAsync(cancellation);
        var streams = client.DataStreamsAsync(cancellation);
        var counts = client.RoughCountsAsync(cancellation);
        await Task.WhenAll(indices, streams, counts);
        return new(client, await indices, await streams) { ApproximateCounts = await counts };
    }

    /// <summary>Returns true if the cluster may contain user data. A closed index cannot be counted, so it counts as data.</summary>
    public async Task<bool> HasDataAsync(CancellationToken cancellation)
    {
        foreach (var index in indices.Where(IsUserData).OrderByDescending(index => ApproximateCounts.GetValueOrDefault(index.Name)))
        {
            if (!IsComparable(index) || await ReadAsync(index.Name, cancellation) is { DocumentCount: > 0 }) return true;
        }

        return false;
    }

    /// <param name="requestedName">The index or data stream to test, or null to choose automatically.</param>
    /// <returns>A few regular indices and a few backing indices, with the best candidates first.</returns>
    /// <exception cref="StageException">The snapshot holds nothing that can be compared.</exception>
    public async Task<List<DrillCandidate>> ChooseAsync(
        SnapshotInfo snapshot, string? requestedName, CancellationToken cancellation)
    {
        if (requestedName is not null && snapshot.Indices.Contains(requestedName))
            return [CandidateOf(requestedName, await client.CountAsync(requestedName, cancellation))];

        var contentsText = $"it holds: {Words.ShortList(FullSnapshots.UserIndexNames(snapshot.Indices))}";
        var backingIndices = streams.GetValueOrDefault(requestedName ?? "", []).Intersect(snapshot.Indices).ToHashSet();
        if (requestedName is not null && backingIndices.Count == 0)
            throw new StageException(
                $"Snapshot {snapshot.Snapshot} holds no index {requestedName}; {contentsText}.",
                $"specify an index that the snapshot holds, or first take a new snapshot with {Advice.Snapshot}");

        var selected = indices.Where(index => requestedName is null ? IsUserData(index) : backingIndices.Contains(index.Name)).ToList();
        var inSnapshot = selected.Where(IsComparable).Select(index => index.Name).Intersect(snapshot.Indices);
        var best = new List<DrillCandidate>();
        var byApproximateCount = BestFirst(inSnapshot.Select(index => CandidateOf(index, ApproximateCounts.GetValueOrDefault(index))));
        foreach (var kind in byApproximateCount.GroupBy(each => each.Stream is null))
            best.AddRange(await FirstNonEmptyBatchAsync(kind, cancellation));

        if (best.Count > 0) return best;

        var notComparable = selected.Where(index => !IsComparable(index)).Select(index => index.Name).ToList();
        if (notComparable.Count > 0 && notComparable.Count == selected.Count)
            throw new StageException(
                "Nothing was restored, because the drill found only closed indices or searchable snapshots, which it cannot verify: "
                    + $"{Words.ShortList(notComparable)}.",
                $"open a closed index, or create a regular index with documents and take a snapshot, then {Advice.Rerun}");

        throw new StageException(
            $"Snapshot {snapshot.Snapshot} holds no index that still exists in the cluster and has documents; {contentsText}.",
            $"take a new snapshot with {Advice.Snapshot}; then {Advice.Rerun}");
    }

    /// <summary>
    /// Sorts indices by how well they suit a restore drill, best first. The best index is small enough to verify by checksum, is not a data
    /// stream's write index, and has as many documents as possible. Indices that are too large for a checksum follow, smallest first.
    /// </summary>
    internal static List<DrillCandidate> BestFirst(IEnumerable<DrillCandidate> candidates) =>
    [
        .. candidates
            .OrderBy(each => each.Stream is not null)
            .ThenBy(each => each.DocumentCount == 0)
            .ThenBy(each => each.DocumentCount > IndexDigest.MostDocuments)
            .ThenBy(each => each.IsWriteIndex)
            .ThenBy(each => Math.Abs(IndexDigest.MostDocuments - each.DocumentCount))
            .ThenBy(each => each.Index, StringComparer.Ordinal),
    ];

    /// <summary>Returns true if the index still exists, is open, and has not been recreated since the candidates were read.</summary>
    public async Task<bool> IsUnchangedAsync(string index, CancellationToken cancellation)
    {
        var before = indices.FirstOrDefault(each => each.Name == index);
        var current = (await client.IndexSettingsAsync(cancellation)).FirstOrDefault(each => each.Name == index);
        return current is not null && IsComparable(current) && current["index.uuid"] == before?["index.uuid"];
    }

    // Two kinds of index cannot be compared. A closed index cannot be read, and a snapshot contains no data of a mounted index.
    private static bool IsComparable(IndexSettings index) => index is { IsClosed: false, IsMounted: false };

    private bool IsUserData(IndexSettings index) => RestoreSelection.IsUserData(StreamOf(index.Name) ?? index.Name);

    private string? StreamOf(string index) => _streamOf.GetValueOrDefault(index);

    /// <returns>The first few candidates that contain documents.</returns>
    private async Task<List<DrillCandidate>> FirstNonEmptyBatchAsync(
        IEnumerable<DrillCandidate> byApproximateCount, CancellationToken cancellation)
    {
        foreach (var batch in byApproximateCount.Chunk(BatchSize))
        {
            var counted = await Task.WhenAll(batch.Select(each => ReadAsync(each.Index, cancellation)));
            if (BestFirst(counted.Where(each => each.DocumentCount > 0)) is [_, ..] found) return found;
        }

        return [];
    }

    /// <summary>Counts an index's documents. An index that has just been deleted or closed counts as empty.</summary>
    private async Task<DrillCandidate> ReadAsync(string index, CancellationToken cancellation)
    {
        try
        {
            return CandidateOf(index, await client.CountAsync(index, cancellation));
        }
        catch (ElasticsearchException failure) when (failure.Type is "index_not_found_exception" or "index_closed_exception")
        {
            return CandidateOf(index, 0);
        }
    }

    private DrillCandidate CandidateOf(string index, long count)
    {
        var stream = StreamOf(index);
        return new(index, stream, IsWriteIndex: stream is not null && streams[stream][^1] == index, count);
    }
}
