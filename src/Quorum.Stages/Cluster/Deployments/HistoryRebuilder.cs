namespace Quorum.Cluster.Deployments;

/// <summary>
/// Rebuilds the list of deployments from the fields of older releases, after such a release has written them or the list was damaged.
/// </summary>
internal sealed class HistoryRebuilder(LegacyRecord fields, StoredHistory stored)
{
    /// <returns>The entries that are left, followed by an entry that states what is deployed now.</returns>
    public IReadOnlyList<HistoryEntry> Entries()
    {
        var entries = stored.Entries ?? stored.Deployments;
        var state = stored.Entries is null ? FromLegacyFields() : WithReplayedDetails(FromLegacyFields(), HistoryReplay.Of(entries));
        return [.. entries, new() { Rebuilt = state }];
    }

    private Deployed FromLegacyFields()
    {
        var state = new Deployed
        {
            Stack = fields.Stack,
            Nodes = fields.Nodes,
            Definitions = fields.Definitions,
            Kibana = fields.Kibana,
            Logins = fields.Logins,
            Tried = fields.Tried,
            Slots = (fields.Rejected ?? fields.Nodes)?.Manifest,
            LastChange = ChangeWithoutRevisions(),
            Rejections = fields.Rejected is { } rejected ? [new(rejected, fields.BeforeRejected ?? fields.Nodes)] : [],
            RejectedSecrets = stored.RejectedSecrets,
            KeptVersions = fields.KeptVersions,
        };
        if (fields.Nodes?.From == fields.Stack?.From) state = state with { Baseline = state.OtherManifests };
        if (stored.RollbackPoint is not { } point) return state;

        state = HistoryReplay.AfterUnlistedRoll(state, point);
        var change = WithItsEntry(state.LastChange!, point.Number);
        return state with { LastChange = change, Baseline = fields.Rejected is null ? state.Baseline : change.Baseline };
    }

    private NodeChange? ChangeWithoutRevisions() => fields switch
    {
        { IsRollingBack: true } => new() { State = NodeChangeState.RollingBack },
        { Nodes: { Content: not null, Roll: { } roll } nodes } =>
            new() { State = NodeChangeState.Finished, Roll = roll, Before = fields.FormerNodes, Attempts = [nodes] },
        _ => null,
    };

    /// <summary>Adds what the entries of release 1.4.0 say about a change of the nodes, and about the deployments around it.</summary>
    private NodeChange WithItsEntry(NodeChange change, int? number)
    {
        var entries = stored.Deployments;
        if (entries.FirstOrDefault(entry => entry.Number == number) is not { } own) return change;

        var good = entries.LastOrDefault(entry => entry.Number < number && entry.Image is not null);
        var later =
            from pair in entries.Zip(entries.Skip(1))
            where pair.Second.Number > number && !OtherManifestsOf(pair.First).SequenceEqual(OtherManifestsOf(pair.Second))
            select pair.Second.Number;
        var isUndone = change.State == NodeChangeState.Partial && own.IsRolledBack;
        return change with
        {
            State = isUndone ? NodeChangeState.Undone : change.State,
            Attempts = [.. change.Attempts.Select(attempt => attempt with { From = own.From ?? attempt.From })],
            Baseline = good is null ? [] : OtherManifestsOf(good),
            Later = [.. later.TakeLast(HistoryReplay.MaxLaterDeployments)],
        };
    }

    private List<string> OtherManifestsOf(HistoryEntry entry) => [.. entry.Parts.Where(id => !IsOfTheNodes(id))];

    private bool IsOfTheNodes(string id) =>
        stored.Manifests.TryGetValue(id, out var items) && NodeItems.OfTheSlots(Manifest.Empty, Manifest.FromStored(items)) is not [];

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
