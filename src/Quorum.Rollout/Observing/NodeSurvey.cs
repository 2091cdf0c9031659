namespace Quorum.Rollout.Observing;

/// <summary>What one node says of itself, without asking a master.</summary>
/// <param name="Node">The node's number among the nodes that may be asked.</param>
/// <param name="Knows">
/// The number of nodes in its own copy of the cluster state. A node that has not joined since it started knows only
/// itself.
/// </param>
internal sealed record NodeAnswer(int Node, string? ClusterUuid = null, bool HasMaster = false, int Knows = 0)
{
    /// <summary>Says why the node gave no information. It is null when the node did.</summary>
    public string? Trouble { get; init; }

    /// <summary>The node answered 401. Every node without the cluster state does so, whatever the password.</summary>
    public bool RefusesLogin { get; init; }
}

/// <summary>Finds the node that may speak for the cluster, because each node answers only for itself.</summary>
/// <param name="Nodes">The number of nodes that may be asked.</param>
/// <param name="Answers">The answers of the nodes that were asked.</param>
internal sealed record NodeSurvey(int Nodes, IReadOnlyList<NodeAnswer> Answers)
{
    /// <summary>
    /// Returns a node that has a master and is in the largest cluster that any node knows. It is null while that
    /// cluster has no master.
    /// </summary>
    public NodeAnswer? Member
    {
        get
        {
            var largestFirst = Answers.OrderByDescending(answer => (answer.Knows, answer.HasMaster)).ToList();
            return largestFirst.Find(answer => answer.HasMaster && answer.ClusterUuid == largestFirst[0].ClusterUuid);
        }
    }

    /// <summary>No further answer can show a larger cluster.</summary>
    public bool IsSettled => Member?.Knows * 2 > Nodes;

    /// <summary>
    /// True when the password is wrong. A node that refuses it does not say whether it has a master, so most nodes must
    /// refuse it, and no node with the cluster state may accept it. A node without that state accepts the first
    /// password of <c>elastic</c> for ever.
    /// </summary>
    public bool RefusesLogin =>
        Member is null
        && Answers.Count(answer => answer.RefusesLogin) * 2 > Nodes
        && Answers.All(answer => answer.Knows <= 1);

    /// <summary>Says why no node speaks for the cluster. It is null when there is a <see cref="Member"/>.</summary>
    public string? WhyAway
    {
        get
        {
            if (Member is not null) return null;

            var answering = Answers.Count(answer => answer.Trouble is null || answer.RefusesLogin);
            var troubled = Answers.FirstOrDefault(answer => answer.Trouble is not null);
            var why = troubled is null ? "" : $" ({troubled.Trouble})";
            return answering == 0
                ? $"none of {Nodes} nodes answers{why}"
                : $"there is no elected master: {answering} of {Nodes} nodes answer, and none knows one{why}";
        }
    }
}
