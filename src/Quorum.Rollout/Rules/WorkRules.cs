using static Quorum.Foundation.Words;
using static Quorum.Rollout.Rules.WaysOut;

namespace Quorum.Rollout.Rules;

/// <summary>Protects Elasticsearch's long work from a stop. Work on other slots is no reason to wait.</summary>
internal static class WorkRules
{
    public const string SnapshotName = "no-snapshot-running";

    /// <summary>
    /// A snapshot reads each shard from its primary. If that node stops first, the snapshot lacks the shard. A person who asks for a
    /// rollback has a cluster in trouble, so that does not wait.
    /// </summary>
    public static Obstacle? NoSnapshot(RollView view, SlotSet set)
    {
        var cluster = view.Cluster;
        if (cluster.SnapshotsInFlight == 0 || view.Policy.TakesBack) return null;

        var text = $"{Count(cluster.SnapshotsInFlight, "snapshot")} running";
        if ((view.Memory.FoundNoGap ? cluster.UnsavedWithoutBackups : cluster.Unsaved) is { } unsaved)
        {
            var needed = WithUnsavedPrimaries(cluster, unsaved, set);
            if (needed.IsEmpty) return null;

            text += $", with primaries still to save on {view.Goal.Names(needed)}";
        }

        return new(text, $"wait for it: GET /_snapshot/_status; {OrSkip(SnapshotName)}");
    }

    /// <summary>
    /// The snapshots of two repositories can overlap for ever. So each set lets one backup finish, and may interrupt the next one.
    /// </summary>
    public static RollMemory NoteBackups(RollMemory memory, ClusterSnapshot cluster)
    {
        if (cluster.Backups.IsEmpty) return memory;

        var awaited = memory.AwaitedBackup ?? cluster.Backups[0];
        return memory with { AwaitedBackup = awaited, FoundNoGap = !cluster.Backups.Contains(awaited) };
    }

    /// <summary>A shrink needs a copy of each shard of its index on one node.</summary>
    public static Obstacle? NoShrink(RollView view, SlotSet set)
    {
        var cluster = view.Cluster;
        if (cluster.Shrinking.IsEmpty) return null;

        var shard = cluster.Shards.FirstOrDefault(each =>
            cluster.Shrinking.Contains(each.Index) && each.Touches(set - view.AwaitedByShrinks.GetValueOrDefault(each.Index)));
        if (shard is null) return null;

        return new($"ILM is shrinking {shard.Index}", $"wait for it: GET /{shard.Index}/_ilm/explain; {OrSkip("no-ilm-shrink")}");
    }

    /// <summary>Returns true when a stop of the set would leave a running snapshot without some of its shards.</summary>
    public static bool CutsASnapshot(ClusterSnapshot cluster, SlotSet set) =>
        cluster.SnapshotsInFlight > 0 && (cluster.Unsaved is not { } unsaved || !WithUnsavedPrimaries(cluster, unsaved, set).IsEmpty);

    private static SlotSet WithUnsavedPrimaries(ClusterSnapshot cluster, IReadOnlySet<(string, int)> unsaved, SlotSet set)
    {
        var found = SlotSet.Empty;
        foreach (var shard in cluster.Shards)
        {
            if (!shard.Touches(set - found) || !unsaved.Contains((shard.Index, shard.Number))) continue;

            foreach (var copy in shard.Copies)
            {
                if (copy.Primary) found |= set.Where(slot => copy.Touches(SlotSet.Of(slot)));
            }
        }

        return found;
    }
}
