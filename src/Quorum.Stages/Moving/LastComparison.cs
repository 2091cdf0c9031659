using Quorum.Clients.Elasticsearch;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Snapshots;

namespace Quorum.Moving;

/// <summary>Holds each copy of the last round to the <see cref="MoveProof"/>, and says what was compared.</summary>
/// <param name="origins">Those of the copies that this round has restored.</param>
internal sealed class LastComparison(
    ElasticsearchClient client, MovePlan plan, ILookup<string, ShardOrigin> origins, CancellationToken cancellation)
{
    /// <summary>The old cluster is asked once more, so that a writer that is still running shows.</summary>
    public async Task<List<Obstacle>> DifferencesAsync(List<IndexSettings> copies, OldCluster? cluster)
    {
        var primaries = await client.PrimaryFactsAsync(copies, cancellation);
        var old = cluster is null
            ? null
            : plan.Old! with { Primaries = await cluster.AskAsync(there => there.PrimaryFactsAsync(copies, cancellation)) };

        var made = old?.Primaries.Select(index => index.Key).Where(index => plan.Request.Means(index) && plan.Old!.HasLost(index)) ?? [];
        return
        [
            .. copies.Select(DifferenceOf).OfType<Obstacle>(),
            .. made.Select(index => new Obstacle(index, "the old cluster has made it during the round", MoveProof.NewSnapshot)),
        ];

        Obstacle? DifferenceOf(IndexSettings copy) =>
            MoveProof.AgainstOld(copy, primaries, old)
            ?? MoveProof.AgainstSnapshot(copy.Name, [.. origins[copy.Name]], plan.Snapshot.Snapshot, plan.DetailOf(copy.Name));
    }

    public async Task<List<string>> LinesAsync()
    {
        var ofOld = plan.Old is null ? "" : "; each shard has the old cluster's count and last write";
        var pending = plan.Pending;
        var lines = new List<string>();
        foreach (var index in pending)
        {
            var knowsSizes = MoveProof.KnowsSizes(plan.DetailOf(index), origins[index]);
            var ofSnapshot = knowsSizes ? "the snapshot's size to the byte" : "no size to compare with the snapshot's";
            lines.Add($"{await CountedAsync([index])}; {ofSnapshot}{ofOld}");
        }

        var kept = plan.Indices.Except(pending).ToList();
        if (kept.Count > 0) lines.Add($"{await CountedAsync(kept)} from earlier rounds{ofOld}");
        return lines;
    }

    /// <summary>A shard's own number includes nested objects, so the documents are counted as a client counts them.</summary>
    private async Task<string> CountedAsync(List<string> indices)
    {
        var counts = await Task.WhenAll(ElasticsearchClient.InBatches(indices).Select(some => client.CountAsync(some, cancellation)));
        return $"{RestoreSelection.Listed(indices)}: {Words.Count(counts.Sum(), "document")}";
    }
}
