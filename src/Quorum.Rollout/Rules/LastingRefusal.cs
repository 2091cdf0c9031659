using Quorum.Foundation;
using Quorum.Rollout.Observing;

namespace Quorum.Rollout.Rules;

/// <summary>Elasticsearch's reason for not assigning a shard copy, if waiting does not change that reason.</summary>
internal sealed record LastingRefusal(ShardView Shard, string Decider, string Explanation)
{
    private const int MaxExplanationLength = 400;

    /// <summary>
    /// The deciders whose "no" lasts. The first ones refuse some nodes in every healthy cluster, so the last is the likeliest cause.
    /// <c>node_version</c> lasts because no node is upgraded during the wait. <c>enable</c> is missing because the roll itself sets it.
    /// </summary>
    private static readonly string[] Deciders =
    [
        "node_version", "same_shard", "data_tier", "awareness", "filter", "node_shutdown", "shards_limit", "disk_threshold",
        "restore_in_progress",
    ];

    /// <summary>True if a shard that moves away, or a volume that is growing, may still make room.</summary>
    public bool IsAboutRoom => Decider is "shards_limit" or "disk_threshold";

    /// <returns>Null if some node has no lasting reason to refuse the copy.</returns>
    public static LastingRefusal? Of(ShardView shard, IReadOnlyList<NodeDecision> nodes)
    {
        var firstReasons = nodes.Select(node => (node.Refusals, Rank: Array.FindIndex(Deciders, node.Refusals.ContainsKey))).ToList();
        if (firstReasons is [] || firstReasons.Exists(reason => reason.Rank < 0)) return null;

        var (refusals, rank) = firstReasons.MaxBy(reason => reason.Rank);
        return new(shard, Deciders[rank], Words.Cut(refusals[Deciders[rank]].Split('\n')[0], MaxExplanationLength));
    }

    public string Advise(RollView view)
    {
        var settings = view.Cluster.Settings;
        var filters = DisablingSettings.BarringFilters(settings, view.DataNodes).Select(filter => filter.ResetRequest("")).ToList();
        return Decider switch
        {
            "same_shard" or "data_tier" or "awareness" when Shard.Placed.Count > 1 =>
                "add nodes, or lower the replicas in the index's template and in the index (or its auto_expand_replicas): "
                    + $$"""PUT /{{Shard.Index}}/_settings {"index.number_of_replicas":{{Shard.Placed.Count - 1}}}""",
            "filter" when filters is not [] => $"if nobody needs the filter, reset it: {string.Join(", then ", filters)}",
            "filter" when Shard.Filter is { } filter =>
                $"change the filter, or reset it: {PlacementRules.BuildResetRequest(Shard.Index, filter.SettingNames)}",
            "shards_limit" when settings.Find(DisablingSettings.ShardLimit) is { } limit =>
                $"raise the limit, or reset it: {limit.ResetRequest("-1")}",
            "shards_limit" =>
                $"raise the limit, or reset it: {PlacementRules.BuildResetRequest(Shard.Index, [PlacementRules.IndexShardLimit])}",
            "node_shutdown" when ClusterRules.NoLeftovers(view, SlotSet.Empty) is { } leftover => leftover.WayOut,
            "disk_threshold" => $"delete or move data, or grow the volumes (to see which setting to change, run {Advice.Status})",
            _ => $"see what each node needs: {RuleAdvice.ExplainAllocation(Shard, primary: Shard.Placed.IsEmpty)}",
        };
    }
}
