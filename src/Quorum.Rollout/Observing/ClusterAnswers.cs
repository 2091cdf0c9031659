namespace Quorum.Rollout.Observing;

/// <summary>
/// Holds what the answers to several requests say about the cluster that gave them. The answers make an observation
/// only when they show one cluster at one time, so code that combines answers checks this first.
/// </summary>
/// <param name="Uuids">The cluster UUID from each answer that can contain one.</param>
/// <param name="Master">The elected master, or null when there is none.</param>
/// <param name="Nodes">The nodes in the node list, named in the same way as <paramref name="Master"/>.</param>
/// <param name="Counts">The number of nodes from each answer that contains it.</param>
internal sealed record ClusterAnswers(
    IReadOnlyList<string?> Uuids, string? Master, IReadOnlyList<string> Nodes, IReadOnlyList<int> Counts)
{
    /// <summary>
    /// The number of times to ask. A node that joins or leaves makes the answers disagree for a moment.
    /// </summary>
    public const int Tries = 3;

    /// <summary>
    /// True when the node that gave the shard table also got an answer from the master. From 9.2 on a node answers from
    /// its own copy of the cluster state, so a node that is cut off reports its former master and copies for half a
    /// minute.
    /// </summary>
    public bool IsTableConfirmed { get; init; } = true;

    /// <summary>Says why the answers make no observation. It is null when they agree.</summary>
    public string? Disagreement
    {
        get
        {
            var clusters = Uuids.Where(uuid => !string.IsNullOrEmpty(uuid)).Distinct().ToList();
            if (clusters.Count > 1) return $"the answers come from different clusters: {string.Join(", ", clusters)}";

            if (Master is null) return "there is no elected master";
            if (!Nodes.Contains(Master)) return "the answers disagree: the elected master is not in the list of nodes";

            var counts = Counts.Distinct().ToList();
            if (counts.Count > 1) return $"the answers disagree: they count {string.Join(" and ", counts)} nodes";

            return IsTableConfirmed ? null : "the shard table comes from a node that did not reach the master";
        }
    }
}
