namespace Quorum.Rollout.Reshaping;

/// <summary>
/// Tracks the shards whose files may still be on a drained slot. A node deletes these files only once no copy of the shard is moving, and a
/// node without a data role refuses to start while it has shard files.
/// </summary>
/// <param name="withoutData">The slots that stay, and are declared without a data role.</param>
internal sealed class LeftoverShardFiles(SlotSet withoutData)
{
    private readonly Dictionary<int, HashSet<(string Index, int Number)>> _followed = [];

    /// <returns>For each slot, a shard that has been moving ever since it was on that slot. Slots without such a shard are
    /// omitted.</returns>
    public Dictionary<int, ShardView> Note(ClusterSnapshot cluster)
    {
        var found = new Dictionary<int, ShardView>();
        if (cluster.Unread is not null) return found;

        foreach (var slot in withoutData)
        {
            var shards = cluster.Shards.Where(shard => shard.Touches(SlotSet.Of(slot)) || (shard.IsMoving && MayHaveBeenOn(slot, shard)));
            List<ShardView> followed = [.. shards];
            _followed[slot] = [.. followed.Select(shard => (shard.Index, shard.Number))];
            if (followed.Find(shard => shard.IsMoving) is { } moving) found[slot] = moving;
        }

        return found;
    }

    /// <summary>Returns true for every shard at the first poll, because an earlier run may have drained it from the slot.</summary>
    private bool MayHaveBeenOn(int slot, ShardView shard) =>
        !_followed.TryGetValue(slot, out var shards) || shards.Contains((shard.Index, shard.Number));
}
