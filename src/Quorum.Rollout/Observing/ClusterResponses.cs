namespace Quorum.Rollout.Observing;

/// <summary>
/// The cluster UUID, master and nodes that several Elasticsearch responses report. Callers compare these values before combining the
/// responses, to make sure that all describe the same cluster at the same time.
/// </summary>
/// <param name="Uuids">The cluster UUID from each response that can contain one.</param>
/// <param name="Master">The elected master, or null when there is none.</param>
/// <param name="Nodes">The nodes in the node list, identified in the same way as <paramref name="Master"/>.</param>
/// <param name="NodeCounts">The node count from each response that contains one.</param>
internal sealed record ClusterResponses(
    IReadOnlyList<string?> Uuids, string? Master, IReadOnlyList<string> Nodes, IReadOnlyList<int> NodeCounts)
{
    /// <summary>
    /// The maximum number of attempts to get consistent responses. They disagree briefly whenever a node joins or leaves.
    /// </summary>
    public const int MaxAttempts = 3;

    /// <summary>
    /// True when the node that returned the shard table could also reach the master. Since 9.2, a node responds from its own copy of the
    /// cluster state, so an isolated node reports an outdated master and shard table for half a minute.
    /// </summary>
    public bool IsShardTableConfirmed { get; init; } = true;

    /// <summary>
    /// Describes why Elasticsearch's responses are inconsistent, such as different node counts. Null if they are consistent.
    /// </summary>
    public string? Disagreement
    {
        get
        {
            var clusters = Uuids.Where(uuid => !string.IsNullOrEmpty(uuid)).Distinct().ToList();
            if (clusters.Count > 1) return $"the responses come from different clusters, with the UUIDs {string.Join(", ", clusters)}";

            if (Master is null) return "there is no elected master";
            if (!Nodes.Contains(Master)) return "the cluster's responses disagree: the elected master is not in the list of nodes";

            var counts = NodeCounts.Distinct().ToList();
            if (counts.Count > 1) return $"the cluster's responses disagree on the number of nodes: {string.Join(" and ", counts)}";

            return IsShardTableConfirmed ? null : "the responding node did not reach the master, so its list of shards may be outdated";
        }
    }
}
