namespace Quorum.Base.Cluster.Deployments;

/// <summary>The pure function that derives what is deployed, what Rollback would undo, and what is rejected from the deployments.</summary>
internal static class HistoryReplay
{
    /// <summary>The number of later deployments that Rollback shows. It limits how many old entries the list must keep.</summary>
    public const int MaxLaterDeployments = 5;

    /// <param name="entries">The list of deployments, oldest first.</param>
    public static Deployed Of(IEnumerable<HistoryEntry> entries) => entries.Aggregate(new Deployed(), Apply);

    /// <summary>Adds a roll that no entry describes, because an older release ran it or because the history was lost.</summary>
    public static Deployed AfterUnlistedRoll(Deployed state, RollbackPoint point)
    {
        var change = state.LastChange switch
        {
            { State: NodeChangeState.RollingBack } lastChange => lastChange,
            _ when !point.IsFinished && state.Tried is { } tried => new() { Before = state.Nodes, Attempts = [tried] },
            { } lastChange when lastChange.Roll == point.Roll => lastChange,
            _ => new() { State = point.IsFinished ? NodeChangeState.Finished : NodeChangeState.Partial, Before = state.Nodes },
        };
        return state with { LastChange = WithRollbackPoint(point, change).WithAttempt(point.Number ?? 0) };
    }

    private static Deployed Apply(Deployed before, HistoryEntry entry)
    {
        var state = entry.Rebuilt ?? before;
        if (entry.Steps is null) return state;

        foreach (var step in entry.Steps) state = Apply(TrackUnconfirmedStep(state, step), step, entry.Number);

        if (entry.StepOf(StepKind.Nodes) is { State: StepState.Applied, Part: not null })
            state = state with { Baseline = state.NonNodeManifests };

        return state.LastChange is { } change ? state with { LastChange = LinkEntryToChange(entry, change) } : state;
    }

    // A step that is only possibly applied counts as deployed, so that no other checkout undoes it unnoticed.
    private static Deployed Apply(Deployed state, DeploymentStep step, int number) => step.Kind switch
    {
        StepKind.Nodes => AfterNodes(state, step, number),
        _ when !step.MayBeApplied => state,
        StepKind.Stack when step.State == StepState.Applied => state with { Stack = step.Part },
        StepKind.Stack => state with { Stack = step.Part! with { Release = state.Stack?.Release } },
        StepKind.Logins => AfterLogins(state, step),
        StepKind.Slots => state with { Slots = step.Part!.Manifest },
        StepKind.Definitions => state with { Definitions = step.Part, Logins = null },
        StepKind.Kibana => state with { Kibana = step.Part },
        StepKind.Rollback => AfterRollback(state, step),
        StepKind.SwitchOff => state with { KeptVersions = step.KeptVersions ?? state.KeptVersions, LastChange = null },
        StepKind.RejectedSecrets => state with { RejectedSecrets = step.RejectedSecrets },
        StepKind.UnlistedRoll => AfterUnlistedRoll(state, step.Point!),
        _ => state,
    };

    private static Deployed TrackUnconfirmedStep(Deployed state, DeploymentStep step)
    {
        if (step.State == StepState.Applied) return state with { Unconfirmed = state.Unconfirmed.Remove(step.Kind) };
        if (step is not { State: StepState.Begun, Changes: not null, Kind: not StepKind.Nodes }) return state;

        var kind = step.Kind == StepKind.Logins ? StepKind.Definitions : step.Kind;
        var confirmedManifest = state.Unconfirmed.GetValueOrDefault(kind) ?? state.ManifestOf(kind);
        return confirmedManifest is null ? state : state with { Unconfirmed = state.Unconfirmed.SetItem(kind, confirmedManifest) };
    }

    private static Deployed AfterLogins(Deployed state, DeploymentStep step)
    {
        var definitions = step.KeepsEarlier ? (state.Definitions ?? new()) with { From = state.Logins?.From } : state.Definitions;
        return state with { Logins = step.Part, Definitions = definitions };
    }

    private static Deployed AfterNodes(Deployed state, DeploymentStep step, int number)
    {
        // Release 2.0.0 also stored a point when a run only updated the record of a finished roll. That run changed no node.
        if (state.LastChange is { State: NodeChangeState.Finished } last && last.Roll == step.Point?.Roll)
            step = step with { Point = null };

        var tried = step.Part?.Content == state.Nodes?.Content ? null : step.Part;
        var change = step.Point is { } point ? WithRollbackPoint(point, BeginAttempt(state, tried)).WithAttempt(number) : state.LastChange;
        if (step.State == StepState.Undone && change is not null) change = change with { State = NodeChangeState.Undone };
        if (step.State != StepState.Applied) return state with { Tried = tried, LastChange = change };

        return state with
        {
            Nodes = step.Part ?? state.Nodes,
            Tried = null,
            LastChange = change is null ? null : CompleteChange(change, step, number),
            Rejections = step.KeepsEarlier ? state.Rejections : [],
            RejectedSecrets = step.RejectedSecrets ?? (step.KeepsEarlier ? state.RejectedSecrets : null),
            KeptVersions = null,
        };
    }

    private static NodeChange BeginAttempt(Deployed state, DeployedPart? tried)
    {
        var change = state.LastChange is { State: NodeChangeState.Partial } unfinished
            ? unfinished
            : new() { Before = state.Nodes, Baseline = state.Baseline };
        change = change with { EarlierRejections = state.Rejections, Later = [] };
        if (tried is null || IsLastAttempt(tried, change)) return change;

        return change with { Attempts = [.. change.Attempts.Where(each => each.Content != tried.Content), tried] };
    }

    /// <summary>Returns the last change of the nodes after a deployment has reached every slot.</summary>
    private static NodeChange CompleteChange(NodeChange change, DeploymentStep step, int number)
    {
        if (change.State == NodeChangeState.Finished) return change;

        var isRetry = step.Point is not null || change.Attempts is [] || IsLastAttempt(step.Part, change);
        return change.State == NodeChangeState.Partial && isRetry
            ? change.WithAttempt(number) with { State = NodeChangeState.Finished, Later = [] }
            : change.AsReverted(NodeChangeState.Undone);
    }

    private static Deployed AfterRollback(Deployed state, DeploymentStep step)
    {
        var change = state.LastChange ?? new();
        if (step.Rejection is { } rejection)
        {
            var earlier = change.EarlierRejections.UnionBy(state.Rejections, each => each.Bad).Where(each => each.Bad != rejection.Bad);
            state = state with { Rejections = [.. earlier, rejection], Nodes = rejection.Good, Baseline = change.Baseline };
        }

        return state with
        {
            Tried = null,
            LastChange = change.AsReverted(step.State == StepState.Applied ? NodeChangeState.Undone : NodeChangeState.RollingBack),
            RejectedSecrets = MergeSecrets(step.RejectedSecrets, state.RejectedSecrets),
            SuspectSecrets = MergeSecrets(step.SuspectSecrets, state.SuspectSecrets),
        };
    }

    /// <summary>Decides whether an entry is an attempt of the last change of the nodes, a later deployment, or neither.</summary>
    private static NodeChange LinkEntryToChange(HistoryEntry entry, NodeChange change)
    {
        if (!entry.IsListed || change.State is NodeChangeState.Undone or NodeChangeState.RollingBack) return change;

        var isRetry = change is { NeedsARetry: true, Attempts: [.., var last] }
            && entry.StepOf(StepKind.Nodes)?.Part is { } part
            && (part.Commit?.Id, part.Content) == (last.Commit?.Id, last.Content);
        if (isRetry || change.Numbers.Contains(entry.Number))
            return change.WithAttempt(entry.Number) with { NeedsARetry = !entry.IsCompleted };

        // A run that stopped before its first slot changed no node, but it may be the one that the user wants to undo.
        var stoppedBeforeTheRoll = entry.StepOf(StepKind.Nodes) is { State: StepState.Planned, AppearsInHistory: true };
        return stoppedBeforeTheRoll || entry.Steps!.Any(step => step.OutlastsARollback)
            ? change with { Later = [.. change.Later.Append(entry.Number).TakeLast(MaxLaterDeployments)] }
            : change;
    }

    private static NodeChange WithRollbackPoint(RollbackPoint point, NodeChange change) =>
        change with { Roll = point.Roll, Revisions = point.Revisions, Secrets = point.Secrets };

    private static bool IsLastAttempt(DeployedPart? part, NodeChange change) =>
        change.Attempts is [.., var last] && last.Content == part?.Content;

    private static Dictionary<string, long> MergeSecrets(params IReadOnlyDictionary<string, long>?[] newestFirst) =>
        newestFirst.SelectMany(secrets => secrets?.AsEnumerable() ?? []).DistinctBy(secret => secret.Key).ToDictionary();
}
