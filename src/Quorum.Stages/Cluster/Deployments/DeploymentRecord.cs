namespace Quorum.Cluster.Deployments;

/// <summary>What is deployed to a cluster now, and the history of its deployments. Each method returns an updated copy.</summary>
internal sealed record DeploymentRecord(Deployed Deployed, DeploymentHistory History)
{
    /// <summary>The changes to list for this run in the deployment history, or null if there is nothing to record.</summary>
    public IReadOnlyList<string>? Changes { get; private init; }

    public DeploymentRecord Listing(params IEnumerable<string> changes) => this with { Changes = [.. Changes ?? [], .. changes] };

    /// <summary>
    /// Records the settings and files that were just deployed to one part of the cluster, such as its nodes. Also lists what changed since
    /// that part's previous deployment.
    /// </summary>
    public DeploymentRecord Replacing(DeployedPart? before, Manifest manifest)
    {
        var next = this with { History = History.With(manifest) };
        if (History.ManifestOf(before) is not { } previous) return next.Listing();
        return previous.Id == manifest.Id ? next : next.Listing(previous.Describe(manifest));
    }

    /// <summary>Records that a roll has deployed this configuration to every node.</summary>
    /// <param name="keepsRollback">True if Deploy must continue to refuse a change that was rolled back earlier. For example, deploying a
    /// branch that predates the bad change does not fix main, so the next push to main must not bring the change back.</param>
    public DeploymentRecord WithNodes(DeployedPart nodes, bool keepsRollback)
    {
        var isNew = nodes.Content != Deployed.Nodes?.Content;
        var point = isNew && History.RollbackPoint is { IsFinished: false } unfinished ? unfinished : null;
        var deployed = Deployed with
        {
            Nodes = nodes with { Roll = point?.Roll ?? Deployed.Nodes?.Roll },
            FormerNodes = point is null ? Deployed.FormerNodes : Deployed.Nodes,
            Tried = null,
            Rejected = keepsRollback ? Deployed.Rejected : null,
            BeforeRejected = keepsRollback ? Deployed.BeforeRejected ?? Deployed.Nodes : null,
            KeptVersions = null,
        };
        var secrets = keepsRollback ? History.RejectedSecrets : null;
        return (this with { Deployed = deployed, History = History with { RejectedSecrets = secrets } }).WithFinishedRoll();
    }

    /// <summary>Records that a rollback to the given task definition revisions has started.</summary>
    /// <param name="secrets">The names and SSM versions of the secure settings that the reverted deployment added. They are still in SSM,
    /// so they are recorded to keep the next deployment from adding them to the nodes again.</param>
    public DeploymentRecord WithRollback(RollbackPoint point, IReadOnlyDictionary<string, long> secrets)
    {
        var deployed = Deployed switch
        {
            { Tried: { } tried } when !point.IsFinished => Rejecting(tried, Deployed.Nodes),
            { Nodes: { Content: not null } nodes } when nodes.Roll == point.Roll =>
                Rejecting(nodes, Deployed.FormerNodes) with { FormerNodes = null },
            { Rejected: null, Nodes: { } nodes } when secrets.Count > 0 => Rejecting(nodes, nodes),
            _ => Deployed with { Tried = null },
        };
        var earlier = History.RejectedSecrets?.AsEnumerable() ?? [];
        var history = History with
        {
            RollbackPoint = point with { IsFinished = false },
            RejectedSecrets = secrets.UnionBy(earlier, secret => secret.Key).ToDictionary(),
        };
        return this with { Deployed = deployed, History = history };
    }

    /// <summary>
    /// Lets Deploy use a rolled-back secure setting again after a user has recreated it in SSM. Deploy recognizes the bad value by its
    /// version number, but a recreated parameter reuses version numbers. This method therefore sets the bad version to 0, which matches no
    /// value.
    /// </summary>
    public DeploymentRecord WithSecretStoredAgain(string setting)
    {
        var secrets = History.RejectedSecrets?.ToDictionary(secret => secret.Key, secret => secret.Key == setting ? 0 : secret.Value);
        return this with { History = History with { RejectedSecrets = secrets } };
    }

    public DeploymentRecord WithFinishedRoll() => this with
    {
        Deployed = Deployed with { IsRollingBack = false },
        History = History.RollbackPoint is { } point ? History with { RollbackPoint = point with { IsFinished = true } } : History,
    };

    private Deployed Rejecting(DeployedPart rejected, DeployedPart? good) =>
        Deployed with { Rejected = rejected, BeforeRejected = good, Nodes = good, Tried = null, IsRollingBack = true };
}
