namespace Quorum.Rollout.Rules;

/// <summary>Recognises what index lifecycle management is doing, from its steps and from the names that it gives new indices.</summary>
internal static class IlmWork
{
    private const string Shrunk = "shrink-", Downsampled = "downsample-", MergeClone = "fm-clone-";

    /// <summary>
    /// Returns true while ILM is actively shrinking an index. The excluded steps move no shards and can last indefinitely. If a failed
    /// shrink has left its index pinned to a node, <see cref="PlacementRules"/> detects that.
    /// </summary>
    public static bool IsShrinking(string? action, string? step) => action == "shrink" && step is not (
        null or "complete" or "ERROR"
        or "check-not-write-index" or "wait-for-shard-history-leases" or "check-ts-end-time-passed" or "check-target-shards-count");

    /// <summary>
    /// Returns true for the target index of a downsample and for the clone of a force merge. Such an index lacks replicas only temporarily,
    /// while its source index still has replicas.
    /// </summary>
    public static bool IsBeingBuilt(ClusterSnapshot cluster, string index)
    {
        if (!index.StartsWith(Downsampled, StringComparison.Ordinal) && !index.StartsWith(MergeClone, StringComparison.Ordinal))
            return false;

        return cluster.Shards.Any(source => !source.LacksReplica && IsNamedAfter(index, WithoutInterval(source.Index)));
    }

    /// <summary>
    /// Returns the source index of each shrink that is waiting for the upgrade, with the slots that may restart despite that shrink. A
    /// shrink can be blocked this way because Elasticsearch copies no shard to an older node.
    /// </summary>
    public static Dictionary<string, SlotSet> AwaitedByShrinks(RollView view) => view.Cluster.Shrinking
        .Select(index => (index, Slots: AwaitedBy(view, index)))
        .Where(each => !each.Slots.IsEmpty)
        .ToDictionary();

    private static SlotSet AwaitedBy(RollView view, string index)
    {
        var (shards, nodes) = (view.Cluster.Shards, view.Cluster.Nodes);
        var source = shards.Where(shard => shard.Index == index).ToList();
        if (source is []) return SlotSet.Empty;

        // The shrunken index is complete except for its replicas. ILM deletes the source index once the replicas have started.
        var target = shards.Where(shard => shard.Index.StartsWith(Shrunk, StringComparison.Ordinal) && IsNamedAfter(shard.Index, index));
        if (target.Any(shard => shard.Unassigned > 0 && ClusterRules.OnlyOlderNodesAreFree(view, shard))) return view.Goal.All;

        // A shard cannot move to the shrink node while that node runs an older version than the node with the primary.
        var pinned = view.Cluster.Joined.Where(slot => PlacementRules.MayHold(view, source[0], slot));
        var ungathered = source.Where(shard => !shard.Touches(pinned) && shard.PrimarySlot >= 0);
        var isTooOld = ungathered.Any(shard => pinned.All(slot => nodes[slot]!.Version < nodes[shard.PrimarySlot]?.Version));
        return isTooOld ? pinned : SlotSet.Empty;
    }

    private static bool IsNamedAfter(string index, string source) => index.EndsWith($"-{source}", StringComparison.Ordinal);

    /// <summary>A second downsample replaces the prefix of the first, such as <c>downsample-1h-</c>.</summary>
    private static string WithoutInterval(string index) =>
        index.StartsWith(Downsampled, StringComparison.Ordinal) ? index.Split('-', 3)[^1] : index;
}
