namespace Quorum.Cluster.Deployments;

/// <summary>A cluster's deployed state and deployment history. Each method returns a copy that reflects one step of a run.</summary>
internal sealed record DeploymentRecord(Deployed Deployed, DeploymentHistory History)
{
    /// <summary>The changes to add to the run's history entry, or null if this step needs no entry.</summary>
    public IReadOnlyList<string>? Changes { get; private init; }

    public DeploymentRecord Listing(params IEnumerable<string> changes) => this with { Changes = [.. Changes ?? [], .. changes] };

    /// <summary>
    /// Stores the new list of settings and files for one part of the cluster, and notes how it differs from the previous list.
    /// </summary>
    public DeploymentRecord Replacing(DeployedPart? before, Manifest manifest)
    {
        var next = this with { History = History.With(manifest) };
        if (History.ManifestOf(before) is not { } previous) return next.Listing();
        return previous.Id == manifest.Id ? next : next.Listing(previous.Describe(manifest));
    }

    /// <summary>Records that a roll has deployed this configuration to every node.</summary>
    /// <param name="keepsRollback">True to keep an earlier rollback in effect. This is needed if this checkout lacks the rolled-back
    /// commit, because a deployment from the main branch could still bring that commit back.</param>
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
    /// <param name="secrets">The secure settings that the rollback removes from the nodes, although they remain in SSM.</param>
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
    /// Forgets which version of a secure setting was rolled back, by recording version 0, which SSM never uses. A recreated parameter
    /// restarts at version 1, so its new value could otherwise be mistaken for the rolled-back value.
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
