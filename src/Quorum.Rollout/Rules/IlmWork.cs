using System.Text.RegularExpressions;
using Quorum.Rollout.Observing;

namespace Quorum.Rollout.Rules;

/// <summary>Recognises what index lifecycle management is doing, from its steps and from the names that it gives new indices.</summary>
internal static partial class IlmWork
{
    private const string ShrunkPrefix = "shrink-", DownsampledPrefix = "downsample-", MergeClonePrefix = "fm-clone-";

    /// <summary>
    /// Returns true while ILM is actively shrinking an index. ILM steps that only wait, and failed shrinks, do not count: they move no
    /// shards and can last indefinitely. <see cref="PlacementRules"/> detects an index that a failed shrink left pinned to a node.
    /// </summary>
    public static bool IsShrinking(string? action, string? step) => action == "shrink" && step is not (
        null or "complete" or "ERROR"
        or "check-not-write-index" or "wait-for-shard-history-leases" or "check-ts-end-time-passed" or "check-target-shards-count");

    /// <summary>
    /// Returns true for an index that ILM is building for a downsample or a force merge. Such an index temporarily has no replicas, but its
    /// data is still in the replicated source index.
    /// </summary>
    /// <param name="replicatedIndices">The names of the indices that have replicas.</param>
    public static bool IsIntermediateIndex(string index, IEnumerable<string> replicatedIndices)
    {
        if (!index.StartsWith(DownsampledPrefix, StringComparison.Ordinal) && !index.StartsWith(MergeClonePrefix, StringComparison.Ordinal))
            return false;

        return replicatedIndices.Select(OriginalName).Contains(OriginalName(index));
    }

    /// <summary>Returns each index that is being shrunk, with the slot to which ILM has pinned it.</summary>
    public static IEnumerable<(string Index, int Slot)> Shrinks(ClusterSnapshot cluster) =>
        from index in cluster.Shrinking
        let id = cluster.Shards.FirstOrDefault(shard => shard.Index == index)?.Filter?.RequiredId
        from slot in cluster.Joined.AsEnumerable()
        where cluster.Nodes[slot]!.Id == id
        select (index, slot);

    public static bool IsPartOfAShrink(ClusterSnapshot cluster, string index) =>
        cluster.Shrinking.Any(source => index == source || IsShrunkFrom(index, source));

    /// <summary>
    /// Finds the ILM shrinks that would deadlock an upgrade. A roll normally waits for a shrink, but these shrinks are themselves waiting
    /// for a node to be upgraded.
    /// </summary>
    /// <returns>For each index that is being shrunk, the slots that the roll may restart to break the deadlock.</returns>
    public static Dictionary<string, SlotSet> SlotsBlockingShrinks(RollView view) => view.Cluster.Shrinking
        .Select(index => (index, Slots: SlotsBlockingShrink(view, index)))
        .Where(each => !each.Slots.IsEmpty)
        .ToDictionary();

    private static SlotSet SlotsBlockingShrink(RollView view, string index)
    {
        var (shards, nodes) = (view.Cluster.Shards, view.Cluster.Nodes);
        var sourceShards = shards.Where(shard => shard.Index == index).ToList();
        if (sourceShards is []) return SlotSet.Empty;

        // Let any slot restart if the shrunken index's replicas need an upgraded node. The shrink cannot finish without them.
        var targetShards = shards.Where(shard => IsShrunkFrom(shard.Index, index));
        if (targetShards.Any(shard => shard.Unassigned > 0 && ClusterRules.OnlyOlderNodesAreFree(view, shard))) return view.Goal.All;

        // A shrink first gathers the index's shards on one node. If that node's version is too old to receive them, let the roll upgrade
        // the node without waiting for the shrink.
        var pinnedSlots = view.Cluster.Joined.Where(slot => PlacementRules.MayHold(view, sourceShards[0], slot));
        var shardsToMove = sourceShards.Where(shard => !shard.Touches(pinnedSlots) && shard.PrimarySlot >= 0);
        var isTooOld = shardsToMove.Any(shard => pinnedSlots.All(slot => nodes[slot]!.Version < nodes[shard.PrimarySlot]?.Version));
        return isTooOld ? pinnedSlots : SlotSet.Empty;
    }

    private static bool IsShrunkFrom(string index, string source) =>
        index.StartsWith(ShrunkPrefix, StringComparison.Ordinal) && index.EndsWith($"-{source}", StringComparison.Ordinal);

    /// <summary>Removes ILM's prefixes from a name. A downsample may keep or drop those of its source.</summary>
    private static string OriginalName(string index) => IlmPrefixPattern().Replace(index, "");

    // A random ID has four characters, and can contain a hyphen. Early versions used one for downsamples too.
    [GeneratedRegex("^(downsample-[0-9]+(ms|[smhd])-|(shrink|fm-clone|downsample)-.{4}-)+")]
    private static partial Regex IlmPrefixPattern();
}
