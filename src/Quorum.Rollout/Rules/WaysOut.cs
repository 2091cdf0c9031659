using Quorum.Foundation;

namespace Quorum.Rollout.Rules;

/// <summary>Ways out that several rules name.</summary>
internal static class WaysOut
{
    public const string WatchRecoveries = "watch GET /_cat/recovery?active_only=true; run again to continue";

    /// <summary>How to run the pipeline with a rule off.</summary>
    public static string OrSkip(string rule) =>
        $"or continue without this rule: {Advice.Again.With("--skip-rules", rule)}";

    /// <summary>The call with which Elasticsearch says why a copy is not where it should be.</summary>
    public static string ExplainAllocation(ShardView shard, bool primary) =>
        "GET /_cluster/allocation/explain "
        + $$"""{"index":"{{shard.Index}}","shard":{{shard.Number}},"primary":{{(primary ? "true" : "false")}}}""";
}
