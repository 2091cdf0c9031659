using Quorum.Rollout.Observing;

namespace Quorum.Rollout.Cases;

/// <summary>Until a node exits, Elasticsearch moves copies to it as to any other, also the only started copy of a shard.</summary>
internal static class MovesDuringAStop
{
    /// <summary>Most nodes have left the cluster by then.</summary>
    private static readonly TimeSpan UsualStop = TimeSpan.FromSeconds(10);

    /// <summary>Elasticsearch may begin a cancelled move again at once.</summary>
    private static readonly TimeSpan BetweenCancels = TimeSpan.FromSeconds(1);

    /// <summary>A quick stop in a cluster at rest needs no polls of Elasticsearch.</summary>
    public static bool AreWatched(RollView view)
    {
        var isSlow = view.Now - view.Memory.LastActionAt > UsualStop;
        if (!view.ClusterRead) return isSlow;
        if (!view.Stopping.Overlaps(view.Cluster.Joined)) return false;

        return isSlow || view.Memory.HasCancelled || view.Cluster.Relocating > 0 || view.Cluster.Shards.Any(shard => shard.LacksReplica);
    }

    /// <summary>These are primaries, so Elasticsearch refuses a cancel that comes after the move's end.</summary>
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
