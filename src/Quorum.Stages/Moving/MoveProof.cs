using Quorum.Clients.Elasticsearch;
using Quorum.Elasticsearch;
using Quorum.Foundation;

namespace Quorum.Moving;

/// <summary>
/// Compares a copy with its snapshot and its original. It reads no document, so the pause does not grow with the data. Elasticsearch
/// has checked each restored file's checksum, and an equal sequence number shows that the old shard has had no write since.
/// </summary>
internal static class MoveProof
{
    public static Remedy NewSnapshot => "stop all writers of the old cluster, take a new snapshot there, and run the last round with that";

    /// <summary>Snapshots from before 7.13 tell no sizes, and a shard that was rebalanced at once does not tell its origin.</summary>
    public static bool KnowsSizes(IndexDetail saved, IEnumerable<ShardOrigin> origins) =>
        saved.ShardCount > 0 && origins.Count() >= saved.ShardCount;

    /// <returns>Null when nothing differs.</returns>
    public static Obstacle? AgainstSnapshot(string index, IReadOnlyList<ShardOrigin> origins, string snapshot, IndexDetail saved)
    {
        if (origins.Any(origin => origin.Snapshot != snapshot))
            return new(index, $"a shard has not come from {snapshot}", Obstacle.Delete(index));

        var restored = new IndexDetail(origins.Count, origins.Sum(origin => origin.BytesTotal));
        if (!KnowsSizes(saved, origins) || restored == saved) return null;

        return new(index, $"it has {Describe(restored)}, and the snapshot {Describe(saved)}", Obstacle.Delete(index));
    }

    /// <param name="primaries">This cluster's.</param>
    /// <param name="old">With null, the copy only has to answer.</param>
    /// <returns>Null when nothing differs.</returns>
    public static Obstacle? AgainstOld(IndexSettings copy, ILookup<string, ShardFacts> primaries, OldState? old)
    {
        var index = copy.Name;
        if (MoveMark.WritesOf(primaries[index]) is null)
            return new(index, "a shard of it does not answer here", $"see {Advice.Status}, then {Advice.Again}");
        if (old is null) return null;
        if (old.OriginalOf(copy) is null || old.Primaries[index].Count() != primaries[index].Count())
            return new(index, "the old cluster lacks it, or has another index of that name", $"check the address; {NewSnapshot}");

        foreach (var (here, there) in primaries[index].Zip(old.Primaries[index]))
        {
            if (there.LastWrite is null)
                return new(index, $"shard {there.Shard} does not answer on the old cluster", "make it green there");
            if (there.LastWrite != here.LastWrite)
                return new(index, $"shard {here.Shard} has had {Writes(here)}, and on the old cluster {Writes(there)}", NewSnapshot);
            if (there.Documents != here.Documents)
                return new(index, $"shard {here.Shard} has another number of documents on the old cluster", NewSnapshot);
        }

        return null;
    }

    private static string Describe(IndexDetail detail) => $"{detail.SizeInBytes} bytes in {Words.Count(detail.ShardCount, "shard")}";

    private static string Writes(ShardFacts shard) => Words.Count(shard.LastWrite + 1 ?? 0, "write");
}
