namespace Quorum.Base.Cluster.Deployments;

/// <summary>
/// The SSM parameter <c>roll/deployed</c>. It points to the list of deployments, and repeats that list's result, from which a
/// damaged list is rebuilt. <c>docs/reference/records.md</c> describes the fields.
/// </summary>
internal sealed record HistoryHead
{
    public DeployedPart? Stack { get; init; }

    public DeployedPart? Nodes { get; init; }

    public DeployedPart? Definitions { get; init; }

    public DeployedPart? Kibana { get; init; }

    public DeployedPart? Logins { get; init; }

    public DeployedPart? FormerNodes { get; init; }

    public DeployedPart? Tried { get; init; }

    public DeployedPart? Rejected { get; init; }

    public DeployedPart? BeforeRejected { get; init; }

    public bool IsRollingBack { get; init; }

    public string[]? KeptVersions { get; init; }

    public HistoryPointer? History { get; init; }

    public static HistoryHead Of(Deployed deployed)
    {
        var finished = deployed.LastChange is { State: NodeChangeState.Finished, Attempts: not [] } change ? change : null;
        return new()
        {
            Stack = deployed.Stack,
            Nodes = deployed.Nodes is { } nodes ? nodes with { Roll = finished?.Roll } : null,
            Definitions = deployed.Definitions,
            Kibana = deployed.Kibana,
            Logins = deployed.Logins,
            FormerNodes = finished?.Before,
            Tried = deployed.Tried,
            Rejected = deployed.Rejected,
            BeforeRejected = deployed.Rejections is [.., var last] ? last.Good : null,
            IsRollingBack = deployed.IsRollingBack,
            KeptVersions = deployed.KeptVersions,
        };
    }

    public static RollbackPoint? RollbackPointOf(Deployed deployed)
    {
        if (deployed.LastChange is not { Roll: { } roll, Revisions: { Count: > 0 } revisions } change) return null;

        return new(roll, revisions)
        {
            Number = change.Numbers is [.., var number] ? number : null,
            Secrets = change.Secrets,
            IsFinished = change is { State: NodeChangeState.Finished } or { State: NodeChangeState.Undone, Attempts: [] },
        };
    }

    /// <summary>Returns false if an older release has changed the fields since they were written from this result.</summary>
    public bool MatchesReplayedState(Deployed deployed) =>
        HistoryStore.TextOf(Of(deployed)) == HistoryStore.TextOf(this with { History = null });
}
