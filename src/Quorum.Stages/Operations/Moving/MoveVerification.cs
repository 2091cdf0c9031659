using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;

namespace Quorum.Operations.Moving;

/// <summary>
/// Compares a copied index with its snapshot and its original. Only metadata is compared, so large indices do not lengthen the time for
/// which applications must stop writing. Metadata is enough: Elasticsearch verifies each restored file's checksum, and equal sequence
/// numbers show that the original has had no newer writes.
/// </summary>
internal static class MoveVerification
{
    public static Remedy NewSnapshotRemedy =>
        "stop all writers of the old cluster, take a new snapshot there, and repeat MoveIn --move-last with that snapshot";

    /// <summary>
    /// Returns whether an index's restored size can be compared with its size in the snapshot. Either size may be unknown. Snapshots from
    /// before 7.13 report no sizes, and a shard no longer reports its restored size after it has moved to another node.
    /// </summary>
    public static bool KnowsSizes(IndexDetail inSnapshot, IEnumerable<ShardOrigin> origins) =>
        inSnapshot.ShardCount > 0 && origins.Count() >= inSnapshot.ShardCount;

    /// <returns>Null when nothing differs.</returns>
    public static Obstacle? CompareWithSnapshot(string index, IReadOnlyList<ShardOrigin> origins, string snapshot, IndexDetail inSnapshot)
    {
        if (origins.Any(origin => origin.Snapshot != snapshot))
            return new(index, $"one of its shards was not restored from snapshot {snapshot}", Obstacle.DeleteRemedy(index));

        var restored = inSnapshot with { ShardCount = origins.Count, SizeInBytes = origins.Sum(origin => origin.BytesTotal) };
        if (!KnowsSizes(inSnapshot, origins) || restored == inSnapshot) return null;

        return new(
            index,
            $"its copy has {Describe(restored)} here, but {Describe(inSnapshot)} in the snapshot",
            Obstacle.DeleteRemedy(index));
    }

    /// <param name="primaries">This cluster's primary shards.</param>
    /// <param name="old">The old cluster's state. If null, the only check is that the copy's primary shards respond.</param>
    /// <returns>Null when nothing differs.</returns>
    public static Obstacle? CompareWithOld(IndexSettings copy, ILookup<string, ShardStatistics> primaries, OldState? old)
    {
        var index = copy.Name;
        if (MoveMark.WriteCountOf(primaries[index]) is null)
            return new(index, "one of its shards does not respond on this cluster", $"see {Advice.Status}, then run {Advice.Rerun}");
        if (old is null) return null;
        if (old.OriginalOf(copy) is null || old.Primaries[index].Count() != primaries[index].Count())
            return new(
                index,
                "the old cluster lacks it, or has a different index of that name: "
                    + "it was deleted or recreated after the snapshot, or --move-old-cluster points to the wrong cluster",
                $"check the old cluster's address; if the address is correct, {NewSnapshotRemedy}");

        foreach (var (copied, original) in primaries[index].Zip(old.Primaries[index]))
        {
            if (original.LastWrite is null)
                return new(
                    index,
                    $"shard {original.Shard} does not respond on the old cluster",
                    "make the index green on the old cluster, then run again");
            if (original.LastWrite != copied.LastWrite)
                return new(
                    index,
                    $"shard {copied.Shard} has had {WriteCountText(copied)} here, but {WriteCountText(original)} on the old cluster",
                    NewSnapshotRemedy);
            if (original.Documents != copied.Documents)
                return new(
                    index,
                    $"shard {copied.Shard} has a different number of documents here than on the old cluster",
                    NewSnapshotRemedy);
        }

        return null;
    }

    private static string Describe(IndexDetail detail) => $"{detail.SizeInBytes} bytes in {Words.Count(detail.ShardCount, "shard")}";

    private static string WriteCountText(ShardStatistics shard) => Words.Count(shard.LastWrite + 1 ?? 0, "write");
}
