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
}
