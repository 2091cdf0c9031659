namespace Quorum.Base.Cluster.Deployments;

/// <summary>
/// Rebuilds the list of deployments from the fields of older releases, after such a release has written them or the list was damaged.
/// </summary>
/// <param name="stored">The result of <see cref="StoredHistory.WithSummary"/>.</param>
internal sealed class HistoryRebuilder(HistoryHead head, StoredHistory stored)
{
    /// <returns>The entries that are left, followed by an entry that states what is deployed now.</returns>
    public IReadOnlyList<HistoryEntry> Entries()
    {
        var entries = stored.Entries ?? stored.Deployments!;
        var state = stored.Entries is null ? FromHead() : WithReplayedDetails(FromHead(), HistoryReplay.Of(entries));
        return [.. entries, new() { Rebuilt = state }];
    }

    private Deployed FromHead()
    {
        var state = new Deployed
        {
            Stack = head.Stack,
            Nodes = head.Nodes,
            Definitions = head.Definitions,
            Kibana = head.Kibana,
            Logins = head.Logins,
            Tried = head.Tried,
            Slots = (head.Rejected ?? head.Nodes)?.Manifest,
            LastChange = ChangeWithoutRevisions(),
            Rejections = head.Rejected is { } rejected ? [new(rejected, head.BeforeRejected ?? head.Nodes)] : [],
            RejectedSecrets = stored.RejectedSecrets,
            KeptVersions = head.KeptVersions,
        };
        if (head.Nodes?.From == head.Stack?.From) state = state with { Baseline = state.NonNodeManifests };
        if (stored.RollbackPoint is not { } point) return state;

        state = HistoryReplay.AfterUnlistedRoll(state, point);
        var change = WithLegacyEntryDetails(state.LastChange!, point.Number);
        return state with { LastChange = change, Baseline = head.Rejected is null ? state.Baseline : change.Baseline };
    }

    private NodeChange? ChangeWithoutRevisions() => head switch
    {
        { IsRollingBack: true } => new() { State = NodeChangeState.RollingBack },
        { Nodes: { Content: not null, Roll: { } roll } nodes } =>
            new() { State = NodeChangeState.Finished, Roll = roll, Before = head.FormerNodes, Attempts = [nodes] },
        _ => null,
    };

    /// <summary>Adds what the entries of release 1.4.0 say about a change of the nodes, and about the deployments around it.</summary>
    private NodeChange WithLegacyEntryDetails(NodeChange change, int? number)
    {
        var entries = stored.Deployments!;
        if (entries.FirstOrDefault(entry => entry.Number == number) is not { } changeEntry) return change;

        var lastGoodEntry = entries.LastOrDefault(entry => entry.Number < number && entry.Image is not null);
        var laterNumbers =
            from pair in entries.Zip(entries.Skip(1))
            where pair.Second.Number > number && !NonNodeManifestsOf(pair.First).SequenceEqual(NonNodeManifestsOf(pair.Second))
            select pair.Second.Number;
        var isUndone = change.State == NodeChangeState.Partial && changeEntry.IsRolledBack;
        return change with
        {
            State = isUndone ? NodeChangeState.Undone : change.State,
            Attempts = [.. change.Attempts.Select(attempt => attempt with { From = changeEntry.From ?? attempt.From })],
            Baseline = lastGoodEntry is null ? [] : NonNodeManifestsOf(lastGoodEntry),
            Later = [.. laterNumbers.TakeLast(HistoryReplay.MaxLaterDeployments)],
        };
    }

    private List<string> NonNodeManifestsOf(HistoryEntry entry) => [.. entry.Parts.Where(id => !IsNodeManifest(id))];

    private bool IsNodeManifest(string id) =>
        stored.Manifests.TryGetValue(id, out var items) && NodeItems.ShapeChanges(Manifest.Empty, Manifest.FromStored(items)) is not [];

    /// <summary>Prefers the result of the remaining entries wherever the fields agree with it, because it has more details.</summary>
    private static Deployed WithReplayedDetails(Deployed state, Deployed replayed)
    {
        var hasSameNodes = (state.Nodes?.Content, state.Tried?.Content) == (replayed.Nodes?.Content, replayed.Tried?.Content);
        var hasSameRollback = (state.Rejected?.Content, state.IsRollingBack) == (replayed.Rejected?.Content, replayed.IsRollingBack);
        state = state with { SuspectSecrets = replayed.SuspectSecrets };
        if (!hasSameNodes || !hasSameRollback) return state;

        return state with
        {
            Slots = replayed.Slots,
            Baseline = replayed.Baseline,
            LastChange = replayed.LastChange,
            Rejections = replayed.Rejections,
        };
    }
}
