using Quorum.Rollout.Observing;

namespace Quorum.Rollout.Cases;

/// <summary>
/// Detects shard relocations to a node that is stopping. Until the node exits, Elasticsearch may move any copy to it, even a shard's only
/// started copy.
/// </summary>
internal static class MovesDuringAStop
{
    /// <summary>The time after a stop request within which most nodes leave the cluster.</summary>
    private static readonly TimeSpan UsualStop = TimeSpan.FromSeconds(10);

    /// <summary>The minimum pause between cancellations, because Elasticsearch may restart a cancelled relocation immediately.</summary>
    private static readonly TimeSpan BetweenCancels = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Returns whether to watch for shards that relocate to a stopping node. The roll watches if shards are moving or lack replicas, or
    /// once the stop has taken longer than usual.
    /// </summary>
    public static bool AreWatched(RollView view)
    {
        var isSlow = view.Now - view.Memory.LastActionAt > UsualStop;
        if (!view.ClusterRead) return isSlow;
        if (!view.Stopping.Overlaps(view.Cluster.Joined)) return false;

        return isSlow || view.Memory.HasCancelled || view.Cluster.Relocating > 0 || view.Cluster.Shards.Any(shard => shard.LacksReplica);
    }

    /// <summary>
    /// Returns the relocations that would move a shard's last started copy to a stopping node. The caller cancels them, so that the shard
    /// stays available when the node exits.
    /// </summary>
    public static IEnumerable<Arrival> OfLastCopies(RollView view)
    {
        var stopping = view.Stopping & view.Cluster.Joined;
        var hasJustCancelled = view.Memory.HasCancelled && view.Now - view.Memory.LastActionAt < BetweenCancels;
        if (stopping.IsEmpty || hasJustCancelled) return [];

        return from shard in view.Cluster.Shards
               where shard.IsMoving && !shard.HasStartedOutside(stopping)
               from copy in shard.Copies
               where copy is { Primary: true, Target: not null } && copy.MovesInto(stopping) && !stopping.Contains(copy.Slot)
               select new Arrival(shard.Index, shard.Number, copy.Target!.Value);
    }
}
