using Quorum.Rollout.Observing;

namespace Quorum.Rollout.Reshaping;

/// <summary>
/// Tracks the shards whose files may still be on a drained slot. A node deletes these files only once no copy of the shard is moving, and a
/// node without a data role refuses to start while it has shard files.
/// </summary>
/// <param name="slotsWithoutDataRole">The slots that stay in the cluster and have no data role in the new configuration.</param>
internal sealed class LeftoverShardFiles(SlotSet slotsWithoutDataRole)
{
    private readonly Dictionary<int, HashSet<(string Index, int Number)>> _trackedShards = [];

    /// <summary>
    /// Finds the drained slots that may still have shard files on disk. Elasticsearch deletes the files of a shard that has moved away only
    /// when none of the shard's copies is relocating.
    /// </summary>
    /// <returns>Each such slot, with one relocating shard as an example.</returns>
    public Dictionary<int, ShardView> Track(ClusterSnapshot cluster)
    {
        var shardBySlot = new Dictionary<int, ShardView>();
        if (cluster.Unread is not null) return shardBySlot;

        foreach (var slot in slotsWithoutDataRole)
        {
            var shards = cluster.Shards.Where(shard => shard.Touches(SlotSet.Of(slot)) || (shard.IsMoving && MayHaveBeenOn(slot, shard)));
            List<ShardView> trackedShards = [.. shards];
            _trackedShards[slot] = [.. trackedShards.Select(shard => (shard.Index, shard.Number))];
            if (trackedShards.Find(shard => shard.IsMoving) is { } moving) shardBySlot[slot] = moving;
        }

        return shardBySlot;
    }

    /// <summary>
    /// Returns whether the shard may have been on the slot. At the first poll this is true for every shard, because this run does not know
    /// which shards an earlier run moved away.
    /// </summary>
    private bool MayHaveBeenOn(int slot, ShardView shard) =>
        !_trackedShards.TryGetValue(slot, out var shards) || shards.Contains((shard.Index, shard.Number));
}
