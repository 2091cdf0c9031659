using Quorum.Rollout.Observing;
using static Quorum.Foundation.Words;
using static Quorum.Rollout.Rules.RuleAdvice;

namespace Quorum.Rollout.Rules;

/// <summary>Rules that delay stopping a node while a snapshot or an index shrink needs the shards on that node.</summary>
internal static class WorkRules
{
    public const string SnapshotRuleName = "no-snapshot-running";

    /// <summary>
    /// Blocks a stop until running snapshots have saved the primaries on these slots, because a snapshot would otherwise lack those shards.
    /// A rollback that a user requested does not wait, because the cluster is already in trouble.
    /// </summary>
    public static Obstacle? NoSnapshotRunning(RollView view, SlotSet set)
    {
        var cluster = view.Cluster;
        if (cluster.SnapshotsInFlight == 0 || view.Policy.TakesBack) return null;

        var text = $"{Count(cluster.SnapshotsInFlight, "snapshot")} running";
        if ((view.Memory.FoundNoGap ? cluster.UnsavedWithoutBackups : cluster.Unsaved) is { } unsaved)
        {
            var slotsInUse = WithUnsavedPrimaries(cluster, unsaved, set);
            if (slotsInUse.IsEmpty) return null;

            text += $", with primaries still to save on {view.Goal.Names(slotsInUse)}";
        }

        return new(text, $"wait for the snapshot to finish: GET /_snapshot/_status; {OrSkip(SnapshotRuleName)}");
    }

    /// <summary>
    /// Limits the roll's wait for backups (snapshots to the second repository) to the first backup that it sees. Without this limit,
    /// back-to-back snapshots could delay the roll forever. The roll still waits for snapshots to the main repository.
    /// </summary>
    public static RollMemory TrackAwaitedBackup(RollMemory memory, ClusterSnapshot cluster)
    {
        if (cluster.Backups.IsEmpty) return memory;

        var awaitedBackup = memory.AwaitedBackup ?? cluster.Backups[0];
        return memory with { AwaitedBackup = awaitedBackup, FoundNoGap = !cluster.Backups.Contains(awaitedBackup) };
    }

    /// <summary>Blocks a stop that would disrupt a shrink, which needs a copy of every shard of its index on one node.</summary>
    public static Obstacle? NoShrink(RollView view, SlotSet set)
    {
        var cluster = view.Cluster;
        if (cluster.Shrinking.IsEmpty) return null;

        var shard = cluster.Shards.FirstOrDefault(each =>
            cluster.Shrinking.Contains(each.Index) && each.Touches(set - view.AwaitedByShrinks.GetValueOrDefault(each.Index)));
        if (shard is null) return null;

        return new($"ILM is shrinking {shard.Index}", $"wait for the shrink: GET /{shard.Index}/_ilm/explain; {OrSkip("no-ilm-shrink")}");
    }

    /// <summary>Returns true if stopping these slots would leave a running snapshot without some of its shards.</summary>
    public static bool InterruptsSnapshot(ClusterSnapshot cluster, SlotSet set) =>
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
