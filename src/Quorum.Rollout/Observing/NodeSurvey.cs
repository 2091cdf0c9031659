namespace Quorum.Rollout;

/// <summary>What one node says of itself, without asking a master.</summary>
/// <param name="Node">Its number among those that may be asked.</param>
/// <param name="Knows">Nodes in its own copy of the cluster's state. A node that has not joined since its start knows only itself.</param>
internal sealed record NodeAnswer(int Node, string? ClusterUuid = null, bool HasMaster = false, int Knows = 0)
{
    /// <summary>Why it told nothing; null when it did.</summary>
    public string? Trouble { get; init; }

    /// <summary>It answered 401. So does every node without the cluster's state, whatever the password.</summary>
    public bool RefusesLogin { get; init; }
}

/// <summary>Which node may speak for the cluster. One node's answer is only that node's.</summary>
/// <param name="Nodes">How many may be asked.</param>
/// <param name="Answers">Of those that were asked.</param>
internal sealed record NodeSurvey(int Nodes, IReadOnlyList<NodeAnswer> Answers)
{
    /// <summary>A node with a master in the largest cluster that any node knows; null while that cluster has no master.</summary>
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
    /// The password is wrong. A node that refuses it does not tell whether it has a master, so most nodes must refuse it, and none that
    /// has the cluster's state may accept it. A node without that state accepts the first password of <c>elastic</c> for ever.
    /// </summary>
    public bool RefusesLogin =>
        Member is null && Answers.Count(answer => answer.RefusesLogin) * 2 > Nodes && Answers.All(answer => answer.Knows <= 1);

    /// <summary>What is wrong, in words; null when there is a member.</summary>
    public string? WhyAway
    {
        get
        {
            if (Member is not null) return null;
            var answering = Answers.Count(answer => answer.Trouble is null || answer.RefusesLogin);
            var why = Answers.FirstOrDefault(answer => answer.Trouble is not null) is { } troubled ? $" ({troubled.Trouble})" : "";
            return answering == 0
                ? $"none of {Nodes} nodes answers{why}"
                : $"there is no elected master: {answering} of {Nodes} nodes answer, and none knows one{why}";
        }
    }
}
