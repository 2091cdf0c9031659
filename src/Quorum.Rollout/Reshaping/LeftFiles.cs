namespace Quorum.Rollout.Reshaping;

/// <summary>
/// Follows the shards whose files may still be on a drained slot. A node deletes them only once no copy of that shard is moving, and it
/// does not start on them without a data role.
/// </summary>
/// <param name="withoutData">The slots that stay, and are declared without a data role.</param>
internal sealed class LeftFiles(SlotSet withoutData)
{
    private readonly Dictionary<int, HashSet<(string Index, int Number)>> _followed = [];

    /// <returns>By slot: a shard that has not rested since it was there. Slots without one are left out.</returns>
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

    /// <summary>At the first look, any shard may be one that an earlier run has drained.</summary>
    private bool MayHaveBeenOn(int slot, ShardView shard) =>
        !_followed.TryGetValue(slot, out var shards) || shards.Contains((shard.Index, shard.Number));
}
