using Quorum.Foundation;
using Quorum.Rollout.Observing;

namespace Quorum.Rollout.Rules;

/// <summary>Advice that several rules share.</summary>
internal static class RuleAdvice
{
    public const string WatchRecoveriesHint = "watch GET /_cat/recovery?active_only=true; run again when the shards have moved";

    /// <summary>Returns the advice to run the command again and skip a rule.</summary>
    public static string OrSkip(string rule) =>
        $"or continue without this rule: {Advice.Rerun.With("--skip-rules", rule)}";

    /// <summary>Returns the request that makes Elasticsearch explain the allocation of a shard copy.</summary>
    public static string ExplainAllocation(ShardView shard, bool primary) =>
        "GET /_cluster/allocation/explain "
        + $$"""{"index":"{{shard.Index}}","shard":{{shard.Number}},"primary":{{(primary ? "true" : "false")}}}""";

    /// <summary>Returns the change after which a node may take the refused copy.</summary>
    public static string For(LastingRefusal refusal, RollView view)
    {
        var shard = refusal.Shard;
        var settings = view.Cluster.Settings;
        var filters = DisablingSettings.BarringFilters(settings, view.DataNodes).Select(filter => filter.ResetRequest("")).ToList();
        return refusal.Decider switch
        {
            "same_shard" or "data_tier" or "awareness" when shard.Placed.Count > 1 =>
                "add nodes, or lower the replicas in the index's template and in the index (or its auto_expand_replicas): "
                    + $$"""PUT /{{shard.Index}}/_settings {"index.number_of_replicas":{{shard.Placed.Count - 1}}}""",
            "filter" when filters is not [] => $"if nobody needs the filter, reset it: {string.Join(", then ", filters)}",
            "filter" when shard.Filter is { } filter =>
                $"change the filter, or reset it: {PlacementRules.BuildResetRequest(shard.Index, filter.SettingNames)}",
            "shards_limit" when settings.Find(DisablingSettings.ShardLimit) is { } limit =>
                $"raise the limit, or reset it: {limit.ResetRequest("-1")}",
            "shards_limit" =>
                $"raise the limit, or reset it: {PlacementRules.BuildResetRequest(shard.Index, [PlacementRules.IndexShardLimit])}",
            "node_shutdown" when ClusterRules.NoLeftovers(view, SlotSet.Empty) is { } leftover => leftover.WayOut,
            "disk_threshold" => $"delete or move data, or grow the volumes (to see which setting to change, run {Advice.Status})",
            _ => $"see what each node needs: {ExplainAllocation(shard, primary: shard.Placed.IsEmpty)}",
        };
    }
}
