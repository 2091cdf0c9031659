using System.Globalization;

namespace Quorum.Models.Elasticsearch;

/// <summary><c>index.auto_expand_replicas</c>: within these bounds, a copy on each node that may hold one.</summary>
public sealed record ReplicaRange(int Least, int Most)
{
    public const string Setting = "index.auto_expand_replicas";
    public const int All = int.MaxValue;

    /// <summary>Reads <c>0-1</c> or <c>0-all</c>; null for anything else.</summary>
    public static ReplicaRange? Parse(string? text) =>
        text?.Split('-') is [var from, var to] && Number(from) is { } least && (to == "all" ? All : Number(to)) is { } most && least <= most
            ? new(least, most)
            : null;

    private static int? Number(string text) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var n) ? n : null;
}
