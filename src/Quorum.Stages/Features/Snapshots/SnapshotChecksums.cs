using System.Text;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Clients.Sharing;
using Quorum.Features.Snapshots.Choice;
using Quorum.Foundation;

namespace Quorum.Features.Snapshots;

/// <summary>
/// Keeps counts and checksums in a snapshot's metadata, so that a restore can be verified without the original indices.
/// </summary>
internal static class SnapshotChecksums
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

        var largest = new List<string>();
        var bytes = 0;
        foreach (var (index, _) in counts.OrderByDescending(each => each.Value))
        {
            bytes += Encoding.UTF8.GetByteCount(index) + BytesPerIndex;
            if (bytes <= MaxBytes) largest.Add(index);
        }

        var digests = new IndexDigests(reader, (index, _) => progress.Report(new(index, "reading")), cancellation);
        var before = await digests.ReadAsync(largest, needsChecksum: _ => true);
        var checksums = before.ToDictionary(each => each.Key, string? (each) => Text(each.Value));
        var snapshot = await snapshots.TakeAsync("manual", null, progress, cancellation, checksums);
        var after = await digests.ReadAsync([.. before.Keys], needsChecksum: _ => true);
        if (after.Keys.FirstOrDefault(index => after[index] != before[index]) is { } changed)
        {
            await reader.DeleteSnapshotAsync(snapshot.Repository, snapshot.Snapshot, cancellation);
            throw new StageException(
                $"Index {changed} was written to during the snapshot, so its checksum may not match the saved data. "
                    + "The snapshot was deleted.",
                $"stop the writers and run again, or take a snapshot without checksums: {Advice.Snapshot}");
        }

        // If an index was deleted in the meantime, keep the snapshot, because it may contain the index's last copy.
        var deleted = before.Keys.Except(after.Keys).ToList();
        var deletionNote = deleted is []
            ? ""
            : $"; something deleted {Words.List(deleted)} during the snapshot, "
                + "so Quorum could not confirm that the checksums match what was saved";
        return (snapshot, $"{checksums.Count} of {counts.Count} user indices{deletionNote}");
    }

    /// <returns>The checksum that the snapshot has recorded for the index, or null.</returns>
    public static string? Noted(SnapshotContent snapshot, string index) =>
        (snapshot.Metadata?[ElasticsearchClient.NotesKey] as System.Text.Json.Nodes.JsonObject)?[index]?.ToString();

    public static string Text(IndexDigest digest) => $"{digest.Count} {digest.ShortSha256}".TrimEnd();

    private static async Task<Dictionary<string, long>> CountDocumentsAsync(
        ElasticsearchClient reader, CancellationToken cancellation)
    {
        var indices = (await reader.IndexSettingsAsync(cancellation))
            .Where(index => !index.IsClosed && !index.IsMounted && RestoreSelection.IsUserData(index.Name.Replace(".ds-", "")))
            .Select(index => index.Name)
            .ToList();
        var counts = await Concurrently.SelectAsync(indices, index => reader.CountAsync(index, cancellation), cancellation);
        return indices.Zip(counts).ToDictionary();
    }
}
