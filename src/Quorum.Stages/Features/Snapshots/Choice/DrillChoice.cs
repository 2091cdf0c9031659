using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Snapshots;

namespace Quorum.Features.Snapshots.Choice;

/// <summary>An index that a drill can restore and compare.</summary>
/// <param name="Stream">The data stream that it backs, or null.</param>
/// <param name="IsAppendedTo">It is the write index of its data stream.</param>
internal sealed record DrillSubject(string Index, string? Stream, bool IsAppendedTo, long Count);

/// <summary>Decides what a restore drill restores: one index, and one backing index of a data stream.</summary>
internal sealed class DrillChoice(
    ElasticsearchClient client, IReadOnlyList<IndexSettings> indices, IReadOnlyDictionary<string, string[]> streams)
{
    public static async Task<DrillChoice> ReadAsync(ElasticsearchClient client, CancellationToken cancellation)
    {
        var indices = client.IndexSettingsAsync(cancellation);
        var streams = client.DataStreamsAsync(cancellation);
        await Task.WhenAll(indices, streams);
        return new(client, await indices, await streams);
    }

    /// <summary>Returns false only on a cluster that nobody has written to. A closed index may hold anything.</summary>
    public async Task<bool> HasDataAsync(CancellationToken cancellation)
    {
        foreach (var index in indices.Where(IsUserData))
        {
            if (!IsComparable(index) || await client.CountAsync(index.Name, cancellation) > 0) return true;
        }

        return false;
    }

    /// <param name="wanted">An index or a data stream. Null chooses the best one of each kind.</param>
    /// <exception cref="StageException">The snapshot holds nothing that can be compared.</exception>
    public async Task<List<DrillSubject>> ChooseAsync(
        SnapshotInfo snapshot, string? wanted, CancellationToken cancellation)
    {
        if (wanted is not null && snapshot.Indices.Contains(wanted)) return [await ReadAsync(wanted, cancellation)];

        var holds = $"it holds: {RestoreSelection.Listed(WholeSnapshots.UserNames(snapshot.Indices))}";
        var isWanted = streams.GetValueOrDefault(wanted ?? "", []).Intersect(snapshot.Indices).ToHashSet();
        if (wanted is not null && isWanted.Count == 0)
            throw new StageException(
                $"Snapshot {snapshot.Snapshot} holds no index {wanted}; {holds}.",
                $"name one of them, or {Advice.Snapshot} first");

        var meant = indices.Where(index => wanted is null ? IsUserData(index) : isWanted.Contains(index.Name)).ToList();
        var saved = meant.Where(IsComparable).Select(index => index.Name).Intersect(snapshot.Indices);
        var best = Best(await Task.WhenAll(saved.Select(index => ReadAsync(index, cancellation))));
        if (best.Count > 0) return best;

        var unread = meant.Where(index => !IsComparable(index)).Select(index => index.Name).ToList();
        if (unread.Count > 0 && unread.Count == meant.Count)
            throw new StageException(
                "Nothing was restored: a closed or mounted index cannot be compared, and there is no other: "
                    + $"{RestoreSelection.Listed(unread)}.",
                $"open one of them, then {Advice.Again}");

        throw new StageException(
            $"Snapshot {snapshot.Snapshot} holds no index with 1 to {IndexDigest.MostDocuments} documents "
                + $"that is still there, and no larger one; {holds}.",
            $"{Advice.Snapshot} takes one of what there is now; then {Advice.Again}");
    }

    /// <summary>
    /// An index at rest proves most, and then the largest that has a checksum. A larger one can only be counted, so the
    /// smallest is enough.
    /// </summary>
    internal static List<DrillSubject> Best(IEnumerable<DrillSubject> subjects) =>
    [
        .. subjects
            .Where(each => each.Count > 0)
            .OrderBy(each => each.Stream is not null)
            .ThenBy(each => each.Count > IndexDigest.MostDocuments)
            .ThenBy(each => each.IsAppendedTo)
            .ThenBy(each => Math.Abs(IndexDigest.MostDocuments - each.Count))
            .ThenBy(each => each.Index, StringComparer.Ordinal)
            .DistinctBy(each => each.Stream is null),
    ];

    // A closed index cannot be read. A snapshot holds only a reference to a mounted index.
    private static bool IsComparable(IndexSettings index) => index is { IsClosed: false, IsMounted: false };

    private bool IsUserData(IndexSettings index) => RestoreSelection.IsUserData(StreamOf(index.Name) ?? index.Name);

    private string? StreamOf(string index) => streams.FirstOrDefault(stream => stream.Value.Contains(index)).Key;

    private async Task<DrillSubject> ReadAsync(string index, CancellationToken cancellation)
    {
        var stream = StreamOf(index);
        var isAppendedTo = stream is not null && streams[stream][^1] == index;
        return new(index, stream, isAppendedTo, await client.CountAsync(index, cancellation));
    }
}
