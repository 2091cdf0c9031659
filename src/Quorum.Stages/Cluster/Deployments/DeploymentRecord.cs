namespace Quorum.Cluster.Deployments;

/// <summary>All that is recorded about a cluster's deployments. Each method returns the record after one step of a run.</summary>
internal sealed record DeploymentRecord(Deployed Deployed, DeploymentHistory History)
{
    /// <summary>What the step adds to the run's entry in the history. With null, the step needs no entry.</summary>
    public IReadOnlyList<string>? Changes { get; private init; }

    public DeploymentRecord Listing(params IEnumerable<string> changes) => this with { Changes = [.. Changes ?? [], .. changes] };

    /// <summary>Keeps a part's new manifest, and lists how it differs from the part that it replaces.</summary>
    public DeploymentRecord Replacing(DeployedPart? before, Manifest manifest)
    {
        var next = this with { History = History.With(manifest) };
        if (History.ManifestOf(before) is not { } former) return next.Listing();
        return former.Id == manifest.Id ? next : next.Listing(former.Describe(manifest));
    }

    /// <summary>A roll has brought this part to every node.</summary>
    /// <param name="keepsRollback">The rejected changes are still on the main branch, which this checkout lacks.</param>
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

    /// <summary>A rollback to this point begins.</summary>
    /// <param name="secrets">The secure settings that it takes off the nodes, although they are still stored.</param>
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

    /// <summary>A deleted parameter counts its versions anew, so the rejected version is replaced by 0, which none has.</summary>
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
