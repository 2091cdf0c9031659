using System.Text;
using Quorum.Elasticsearch;
using Quorum.Foundation;

namespace Quorum.Snapshots;

/// <summary>
/// Keeps counts and checksums in a snapshot's metadata, so that a restore can be verified without the original indices.
/// </summary>
public static class SnapshotChecksums
{
    /// <summary>The checksums must fit into the 1024 bytes that Elasticsearch allows for a snapshot's metadata.</summary>
    private const int MaxBytes = 1000, BytesPerIndex = 32;

    /// <summary>
    /// Takes a full snapshot, and stores a checksum of each index's documents in its metadata, so that a restore can be verified. The
    /// metadata has limited space, so only the largest indices get a checksum.
    /// </summary>
    /// <param name="reader">A client that may read documents.</param>
    /// <exception cref="StageException">A write during the snapshot made a checksum unreliable. The snapshot is deleted.</exception>
    public static async Task<(SnapshotInfo Taken, string Noted)> TakeAsync(
        ClusterSnapshots snapshots,
        ElasticsearchClient reader,
        IProgress<StageProgress> progress,
        CancellationToken cancellation)
    {
        var counts = await CountDocumentsAsync(reader, cancellation);

        var checksums = new Dictionary<string, string?>();
        var bytes = 0;
        foreach (var (index, _) in counts.OrderByDescending(each => each.Value))
        {
            bytes += Encoding.UTF8.GetByteCount(index) + BytesPerIndex;
            if (bytes <= MaxBytes && await ReadAsync(index) is { } checksum) checksums[index] = checksum;
        }

        var snapshot = await snapshots.TakeAsync("manual", null, progress, cancellation, checksums);
        var deleted = new List<string>();
        foreach (var (index, before) in checksums)
        {
            // If an index was deleted in the meantime, keep the snapshot, because it may contain the index's last copy.
            var after = await ReadAsync(index);
            if (after is null) deleted.Add(index);
            if (after is null || after == before) continue;

            await reader.DeleteSnapshotAsync(snapshot.Repository, snapshot.Snapshot, cancellation);
            throw new StageException(
                $"Index {index} was written to during the snapshot, so its checksum may not match the saved data. "
                    + "The snapshot was deleted.",
                $"stop the writers and run again, or take a snapshot without checksums: {Advice.Snapshot}");
        }

        var deletionNote = deleted is []
            ? ""
            : $"; something deleted {Words.List(deleted)} during the snapshot, "
                + "so Quorum could not confirm that the checksums match what was saved";
        return (snapshot, $"{checksums.Count} of {counts.Count} user indices{deletionNote}");

        async Task<string?> ReadAsync(string index)
        {
            progress.Report(new(index, "reading"));
            try
            {
                return Text(await IndexDigest.ReadUpToAsync(reader, index, IndexDigest.MostDocuments, cancellation));
            }
            catch (ElasticsearchException failure) when (failure.Type == "index_not_found_exception")
            {
                return null;
            }
        }
    }

    /// <returns>The checksum that the snapshot has recorded for the index, or null.</returns>
    public static string? Noted(SnapshotContent snapshot, string index) =>
        (snapshot.Metadata?[ElasticsearchClient.NotesKey] as System.Text.Json.Nodes.JsonObject)?[index]?.ToString();

    public static string Text(IndexDigest digest) => $"{digest.Count} {digest.ShortSha256}".TrimEnd();

    private static async Task<Dictionary<string, long>> CountDocumentsAsync(
        ElasticsearchClient reader, CancellationToken cancellation)
    {
        var counts = new Dictionary<string, long>();
        foreach (var index in await reader.IndexSettingsAsync(cancellation))
        {
            if (index.IsClosed || index.IsMounted) continue;
            if (!RestoreSelection.IsUserData(index.Name.Replace(".ds-", ""))) continue;

            counts[index.Name] = await reader.CountAsync(index.Name, cancellation);
        }

        return counts;
    }
}
