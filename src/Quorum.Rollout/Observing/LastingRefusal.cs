using Quorum.Foundation;

namespace Quorum.Rollout.Observing;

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
}
