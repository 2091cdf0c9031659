namespace Quorum.Rollout.Observing;

/// <summary>What one node reports about itself, without contacting the master.</summary>
/// <param name="Node">The node's index among the nodes that can be queried.</param>
/// <param name="KnownNodeCount">The number of nodes in this node's copy of the cluster state. It is 1 until the node has joined.</param>
internal sealed record NodeResponse(int Node, string? ClusterUuid = null, bool HasMaster = false, int KnownNodeCount = 0)
{
    /// <summary>Why the query of this node failed, or null if it succeeded.</summary>
    public string? Error { get; init; }

    /// <summary>True if the node returned 401. A node without the cluster state does so even for the correct password.</summary>
    public bool RefusesLogin { get; init; }
}

/// <summary>
/// Finds a node that can report on the entire cluster. A node that is isolated or has not joined reports only its own view.
/// </summary>
/// <param name="NodeCount">The number of nodes that can be queried.</param>
/// <param name="Responses">The responses of the nodes that were queried.</param>
internal sealed record NodeSurvey(int NodeCount, IReadOnlyList<NodeResponse> Responses)
{
    /// <summary>
    /// The node to query for the cluster's state, or null if the cluster has no elected master. If the nodes have split into separate
    /// clusters, only the largest cluster counts.
    /// </summary>
    public NodeResponse? Member
    {
        get
        {
            var largestFirst = Responses.OrderByDescending(answer => (answer.KnownNodeCount, answer.HasMaster)).ToList();
            return largestFirst.Find(answer => answer.HasMaster && answer.ClusterUuid == largestFirst[0].ClusterUuid);
        }
    }

    /// <summary>True when a cluster with a majority of the nodes was found, so the other nodes need not be queried.</summary>
    public bool HasFoundMajority => Member?.KnownNodeCount * 2 > NodeCount;

    /// <summary>
    /// True if the password is wrong: most nodes reject it, and no cluster member accepts it. One response is not enough to decide, because
    /// a node outside the cluster may reject the current password or accept an outdated one.
    /// </summary>
    public bool RefusesLogin =>
        Member is null
        && Responses.Count(answer => answer.RefusesLogin) * 2 > NodeCount
        && Responses.All(answer => answer.KnownNodeCount <= 1);

    /// <summary>Why the cluster is unreachable, or null if one of its nodes responds and reports an elected master.</summary>
    public string? WhyUnreachable
    {
        get
        {
            if (Member is not null) return null;

            var responding = Responses.Count(answer => answer.Error is null || answer.RefusesLogin);
            var failed = Responses.FirstOrDefault(answer => answer.Error is not null);
            var errorSuffix = failed is null ? "" : $" ({failed.Error})";
            return responding == 0
                ? $"none of {NodeCount} nodes responds{errorSuffix}"
                : $"there is no elected master: {responding} of {NodeCount} nodes respond, and none of them reports a master{errorSuffix}";
        }
    }
}
