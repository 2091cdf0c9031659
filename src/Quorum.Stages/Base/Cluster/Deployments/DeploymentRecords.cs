using Quorum.Base.Clients.Changes;
using Quorum.Base.Running;

namespace Quorum.Base.Cluster.Deployments;

/// <summary>The list of deployments as it was read, with what the next write needs to know.</summary>
/// <param name="Commit">The commit that an older release left in the SSM parameter <c>roll/deployed-commit</c>, or null.</param>
internal sealed record StoredRecords(DeploymentRecord Record, HistoryHead Head, string? Commit, int WriteCount)
{
    public int NextNumber => (Head.History?.Last ?? 0) + 1;
}

/// <summary>Reads and writes the list of deployments. Records of older releases are converted when they are read.</summary>
internal sealed class DeploymentRecords(RecordStore records)
{
    private const string NoCommit = "none";

    private readonly HistoryStore _history = new(records);

    public async Task<StoredRecords> ReadAsync(CancellationToken cancellation)
    {
        var texts = await records.ReadAllAsync([RecordName.Deployed, RecordName.DeployedCommit], cancellation);
        var (text, commit) = (texts[0], texts[1]);
        if (DeployedCommit.Parse(commit) is null) commit = null;

        var head = text is null ? HeadOf(commit) : RecordStore.Parse<HistoryHead>(text, HistoryStore.Format);
        if (head is null) return await ReadWithoutHeadAsync(commit, cancellation);

        if (head.History is not { } pointer) return Combine(head, new(), commit, damageMessage: null);
        if (await _history.ReadAsync(pointer, cancellation) is { } stored) return Combine(head, stored, commit, damageMessage: null);

        var fallbackCopy = await _history.FindNewestReadableCopyAsync(pointer.Copy, cancellation);
        var salvaged = (fallbackCopy?.History ?? new()).WithSummary();

        // The other copy is one write behind, so it may lack the start of an unfinished roll. Rollback then reads roll/record instead.
        if (head.Tried is not null && salvaged.RollbackPoint is { IsFinished: true })
            salvaged = salvaged with { Entries = null, RollbackPoint = null };

        head = head with { History = pointer with { Copy = fallbackCopy?.Copy ?? pointer.Copy } };
        return Combine(head, salvaged, commit, DescribeDamage($"{RecordName.History}/{pointer.Copy}", isLost: fallbackCopy is null));
    }

    public async Task WriteAsync(StoredRecords current, DeploymentRecord next, CancellationToken cancellation)
    {
        var history = new StoredHistory
        {
            Entries = next.History.Entries,
            Writes = current.WriteCount + 1,
            Manifests = next.History.Manifests,
        };
        var pointer = await _history.WriteAsync(history, current.Head.History, cancellation);
        var head = HistoryHead.Of(next.Deployed) with { History = pointer };
        await records.WriteAsync(RecordName.Deployed, HistoryStore.TextOf(head), cancellation);

        // The commit is outdated now, and would be taken for the deployed one if the history were lost.
        if (current.Commit is not null) await records.WriteAsync(RecordName.DeployedCommit, NoCommit, cancellation);
    }

    private async Task<StoredRecords> ReadWithoutHeadAsync(string? commit, CancellationToken cancellation)
    {
        if (await _history.FindNewestReadableCopyAsync(damaged: null, cancellation) is (var copy, { Entries: { } entries } stored))
        {
            var pointer = new HistoryPointer(copy, Chunks: 0, Hash: "", stored.LastNumber());
            var head = HistoryHead.Of(HistoryReplay.Of(entries)) with { History = pointer };
            return Combine(head, stored, commit, DescribeDamage(RecordName.Deployed, isLost: false));
        }

        var lost = Combine(HeadOf(commit), new(), commit, DescribeDamage(RecordName.Deployed, isLost: true));
        return lost with { Record = new(lost.Record.Deployed with { IsDamaged = true }, lost.Record.History) };
    }

    private static StoredRecords Combine(HistoryHead head, StoredHistory stored, string? commit, string? damageMessage)
    {
        var entries = stored.Entries ?? stored.Deployments ?? [];
        if (!head.MatchesReplayedState(HistoryReplay.Of(entries))) entries = new HistoryRebuilder(head, stored.WithSummary()).Entries();

        var history = new DeploymentHistory { Entries = entries, Manifests = stored.Manifests, Damage = damageMessage };
        return new(new(HistoryReplay.Of(entries), history), head, commit, stored.Writes);
    }

    /// <summary>A release before 1.3.0 stored only its commit.</summary>
    private static HistoryHead HeadOf(string? commit) =>
        commit is null ? new() : new() { Stack = new(From: commit), Nodes = new(From: commit), Definitions = new(From: commit) };

    private string DescribeDamage(string record, bool isLost) =>
        $"the record {records.ParameterOf(record)} in SSM is damaged, so " + (isLost
            ? "the earlier deployments are not known. The next deployment begins a new history"
            : "Quorum uses a copy of the history, which may lack the last update. The next deployment repairs the record");
}
