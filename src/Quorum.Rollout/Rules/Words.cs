using Quorum.Foundation;

namespace Quorum.Rollout.Rules;

/// <summary>What sentences of several reasons have in common.</summary>
internal static class Words
{
    public static string Count(long number, string one, string? many = null) => number == 1 ? $"1 {one}" : $"{number} {many ?? one + "s"}";

    public static string Span(TimeSpan time) =>
        time < TimeSpan.FromMinutes(2) ? $"{time.TotalSeconds:0} s"
        : time < TimeSpan.FromHours(2) ? $"{time.TotalMinutes:0} min"
        : $"{time.TotalHours:0.#} h";

    public static string Size(double bytes) => bytes switch
    {
        < 1 << 20 => $"{bytes / (1 << 10):0} KiB",
        < 1 << 30 => $"{bytes / (1 << 20):0} MiB",
        _ => $"{bytes / (1 << 30):0.#} GiB",
    };

    /// <summary>How to run the pipeline with a rule off.</summary>
    public static string OrSkip(string rule) => $"or continue without this rule: {Advice.Again.With("--skip-rules", rule)}";

    /// <summary>The call with which Elasticsearch says why a copy is not where it should be.</summary>
    public static string ExplainAllocation(ShardView shard, bool primary) =>
        "GET /_cluster/allocation/explain "
        + $$"""{"index":"{{shard.Index}}","shard":{{shard.Number}},"primary":{{(primary ? "true" : "false")}}}""";
}
