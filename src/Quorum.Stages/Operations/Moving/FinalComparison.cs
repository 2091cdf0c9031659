using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Clients.Sharing;
using Quorum.Foundation;

namespace Quorum.Operations.Moving;

/// <summary>
/// Verifies each copied index with <see cref="MoveVerification"/> in the final MoveIn run, and reports what was compared.
/// </summary>
/// <param name="origins">The snapshot name and size of each shard that this run has restored.</param>
internal sealed class FinalComparison(
    ElasticsearchClient client, MovePlan plan, ILookup<string, ShardOrigin> origins, CancellationToken cancellation)
{
    /// <summary>
    /// Returns how the copied indices differ from the snapshot and from the old cluster. The old cluster is queried again to detect clients
    /// that are still writing to it.
    /// </summary>
    public async Task<List<Obstacle>> DifferencesAsync(List<IndexSettings> copies, OldCluster? oldCluster)
    {
        var oldPrimariesRead = oldCluster?.QueryAsync(oldClient => oldClient.PrimaryStatisticsAsync(copies, cancellation));
        var primariesRead = client.PrimaryStatisticsAsync(copies, cancellation);
        await Task.WhenAll(oldPrimariesRead ?? Task.CompletedTask, primariesRead);
        var primaries = await primariesRead;
        var old = oldPrimariesRead is null ? null : plan.OldCluster! with { Primaries = await oldPrimariesRead };

        var created = old?.Primaries
            .Select(index => index.Key)
            .Where(index => plan.Request.Selects(index) && plan.OldCluster!.LacksIndex(index))
            ?? [];
        return
        [
            .. copies.Select(DifferenceOf).OfType<Obstacle>(),
            .. created.Select(index =>
                new Obstacle(index, "it was created on the old cluster during this run", MoveVerification.NewSnapshotRemedy)),
        ];

        Obstacle? DifferenceOf(IndexSettings copy) =>
            MoveVerification.CompareWithOld(copy, primaries, old)
            ?? MoveVerification.CompareWithSnapshot(copy.Name, [.. origins[copy.Name]], plan.Snapshot.Snapshot, plan.DetailOf(copy.Name));
    }

    public async Task<List<string>> ReportLinesAsync()
    {
        var oldClusterText = plan.OldCluster is null ? "" : "; each shard's document count and last write match the old cluster";
        var pending = plan.IndicesToRestore;
        List<string> lines = [.. await Concurrently.SelectAsync(pending, RestoredLineAsync, cancellation)];
        var kept = plan.Indices.Except(pending).ToList();
        if (kept.Count > 0) lines.Add($"{await CountDocumentsAsync(kept)} from earlier rounds{oldClusterText}");
        return lines;

        async Task<string> RestoredLineAsync(string index)
        {
            var knowsSizes = MoveVerification.KnowsSizes(plan.DetailOf(index), origins[index]);
            var snapshotText = knowsSizes ? "the size matches the snapshot exactly" : "the size could not be compared with the snapshot";
            return $"{await CountDocumentsAsync([index])}; {snapshotText}{oldClusterText}";
        }
    }

    /// <summary>Counts the documents with the count API, because the counts in shard statistics include nested objects.</summary>
    private async Task<string> CountDocumentsAsync(List<string> indices)
    {
        try
        {
            var batches = ElasticsearchClient.InBatches(indices);
            var counts = await Concurrently.SelectAsync(batches, batch => client.CountAsync(batch, cancellation), cancellation);
            return $"{Words.ShortList(indices)}: {Words.Count(counts.Sum(), "document")}";
        }
        catch (ElasticsearchException failure)
        {
            // Applications already use the indices, and may have closed or deleted one. The counts are only printed.
            return $"{Words.ShortList(indices)}: not counted ({failure.Reason})";
        }
    }
}
