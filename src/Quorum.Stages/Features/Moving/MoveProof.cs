using Quorum.Clients.Elasticsearch;
using Quorum.Elasticsearch;
using Quorum.Foundation;

namespace Quorum.Features.Moving;

/// <summary>
/// Compares one index of the last round. It reads no document, so the pause does not grow with the data. Elasticsearch
/// has checked each restored file's checksum, and an equal sequence number shows that the old shard has had no write since.
/// </summary>
internal sealed record MoveProof(IndexSettings Index, IReadOnlyList<ShardFacts> Primaries, IReadOnlyList<ShardOrigin> Origins)
{
    private const string Created = "index.creation_date";

    /// <summary>A shard that was rebalanced at once no longer tells where its files came from.</summary>
    public bool KnowsAllOrigins => Origins.Count == Primaries.Count;

    /// <returns>Null when nothing differs.</returns>
    public Obstacle? AgainstSnapshot(string snapshot, IndexDetail saved)
    {
        Remedy again = $"restore it once more: {Advice.Again}";
        if (MoveMark.WritesOf(Primaries) is null)
            return new(Index.Name, "a shard of it does not answer here", again);
        if (Origins.Any(origin => origin.Snapshot != snapshot))
            return new(Index.Name, $"a shard has not come from {snapshot}", again);

        // Snapshots from before 7.13 do not tell their sizes.
        var restored = new IndexDetail(Origins.Count, Origins.Sum(origin => origin.BytesTotal));
        if (saved.ShardCount == 0 || !KnowsAllOrigins || restored == saved) return null;

        return new(Index.Name, $"it has {Describe(restored)}, and the snapshot {Describe(saved)}", Obstacle.Delete(Index.Name));
    }

    /// <returns>Null when nothing differs.</returns>
    public Obstacle? AgainstOld(OldIndex? old, IReadOnlyList<ShardFacts> oldPrimaries)
    {
        Remedy newSnapshot = "stop all writers of the old cluster, take a new snapshot there, and run the last round with that";
        if (old is null || old.Definition[Created] != Index[Created] || oldPrimaries.Count != Primaries.Count)
            return new(Index.Name, "the old cluster lacks it, or has another index of that name", newSnapshot);

        foreach (var (here, there) in Primaries.Zip(oldPrimaries))
        {
            if (there.LastWrite is null)
                return new(Index.Name, $"shard {there.Shard} does not answer on the old cluster", "make it green there");
            if (there.LastWrite != here.LastWrite || there.Documents != here.Documents)
                return new(Index.Name, $"shard {here.Shard} has {Describe(here)}, and on the old cluster {Describe(there)}", newSnapshot);
        }

        return null;
    }

    public override string ToString()
    {
        var documents = Words.Count(Primaries.Sum(shard => shard.Documents ?? 0), "document");
        return $"{documents} in {Words.Count(Primaries.Count, "shard")}";
    }

    private static string Describe(IndexDetail detail) => $"{detail.SizeInBytes} bytes in {Words.Count(detail.ShardCount, "shard")}";

    private static string Describe(ShardFacts shard) => $"{shard.Documents} documents after {shard.LastWrite + 1} writes";
}
