using Quorum.Rollout.Observing;

namespace Quorum.Rollout.Cases;

/// <summary>
/// Detects shard relocations to a node that is stopping. Until the node exits, Elasticsearch may move any copy to it, even a shard's only
/// started copy.
/// </summary>
internal static class MovesDuringAStop
{
    /// <summary>The minimum pause between cancellations, because Elasticsearch may restart a cancelled relocation immediately.</summary>
    private static readonly TimeSpan CancelInterval = TimeSpan.FromSeconds(1);

    /// <summary>Returns true until the stopping nodes are seen to have left. Even a quiet cluster can begin a move at any time.</summary>
    public static bool NeedMonitoring(RollView view) => !view.ClusterRead || view.Stopping.Overlaps(view.Cluster.Joined);

    /// <summary>
    /// Returns the relocations that would move a shard's last started copy to a stopping node. The caller cancels them, so that the shard
    /// stays available when the node exits.
    /// </summary>
    public static IEnumerable<IncomingCopy> FindLastCopyRelocations(RollView view)
    {
        var stopping = view.Stopping & view.Cluster.Joined;
        var hasJustCancelled = view.Memory.HasCancelled && view.Now - view.Memory.LastActionAt < CancelInterval;
        if (stopping.IsEmpty || hasJustCancelled) return [];

        return from shard in view.Cluster.Shards
               where shard.IsMoving && !shard.HasStartedOutside(stopping)
               from copy in shard.Copies
               where copy is { Primary: true, Target: not null } && copy.MovesInto(stopping) && !stopping.Contains(copy.Slot)
               select new IncomingCopy(shard.Index, shard.Number, copy.Target!.Value);
    }
}
