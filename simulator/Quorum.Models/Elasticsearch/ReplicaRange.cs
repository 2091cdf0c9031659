using System.Globalization;

namespace Quorum.Models.Elasticsearch;

/// <summary>The range of <c>index.auto_expand_replicas</c>. Within this range, every eligible node gets a copy of each shard.</summary>
internal sealed record ReplicaRange(int Least, int Most)
{
    public const string Setting = "index.auto_expand_replicas";
    public const int All = int.MaxValue;

    /// <summary>Parses a range such as <c>0-1</c> or <c>0-all</c>. Returns null if the text is not a valid range.</summary>
    public static ReplicaRange? Parse(string? text) =>
        text?.Split('-') is [var from, var to] && Number(from) is { } min && (to == "all" ? All : Number(to)) is { } max && min <= max
            ? new(min, max)
            : null;

    private static int? Number(string text) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var n) ? n : null;
}
