using System.Text;
using Quorum.Elasticsearch;
using Quorum.Foundation;

namespace Quorum.Snapshots;

/// <summary>Counts and checksums in a snapshot's metadata, so that a restore can be compared where the originals are not.</summary>
public static class SnapshotChecksums
{
    /// <summary>Elasticsearch takes 1024 bytes of metadata.</summary>
    private const int MostBytes = 1000, BytesPerIndex = 32;

    /// <summary>Takes a snapshot of everything. It notes the largest indices, as many as fit.</summary>
    /// <param name="reader">May read documents.</param>
    /// <exception cref="StageException">One of them was written to meanwhile.</exception>
    public static async Task<(SnapshotInfo Taken, string Noted)> TakeAsync(
        ClusterSnapshots snapshots, ElasticsearchClient reader, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var counts = new Dictionary<string, long>();
        foreach (var index in await reader.IndexSettingsAsync(cancellation))
            if (index is { IsClosed: false, IsMounted: false } && RestoreSelection.IsUserData(index.Name.Replace(".ds-", "")))
                counts[index.Name] = await reader.CountAsync(index.Name, cancellation);
        var (noted, bytes) = (new Dictionary<string, string?>(), 0);
        foreach (var (index, _) in counts.OrderByDescending(each => each.Value))
            if ((bytes += Encoding.UTF8.GetByteCount(index) + BytesPerIndex) <= MostBytes) noted[index] = await ReadAsync(index);

        var taken = await snapshots.TakeAsync("manual", null, progress, cancellation, noted);
        foreach (var (index, before) in noted)
        {
            if (await ReadAsync(index) == before) continue;
            await reader.DeleteSnapshotAsync(taken.Repository, taken.Snapshot, cancellation);
            throw new StageException(
                $"Index {index} was written to during the snapshot, so its checksum is wrong. The snapshot was deleted.",
                $"stop the writers and run again, or take one without checksums: {Advice.Snapshot}");
        }
        return (taken, $"{noted.Count} of {counts.Count} indices");

        async Task<string> ReadAsync(string index)
        {
            progress.Report(new(index, "reading"));
            return Text(await IndexDigest.ReadUpToAsync(reader, index, IndexDigest.MostDocuments, cancellation));
        }
    }

    /// <returns>Null when the snapshot has none for the index.</returns>
    public static string? Noted(SnapshotContent snapshot, string index) =>
        (snapshot.Metadata?[ElasticsearchClient.NotesKey] as System.Text.Json.Nodes.JsonObject)?[index]?.ToString();

    public static string Text(IndexDigest digest) => $"{digest.Count} {digest.ShortSha256}".TrimEnd();
}
