using Quorum.Base.Clients.Changes;
using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Base.Cluster.Deployments;

/// <summary>The list of deployments as it was read, with what the next write needs to know.</summary>
/// <param name="Commit">The commit that an older release left in the SSM parameter <c>roll/deployed-commit</c>, or null.</param>
internal sealed record StoredRecords(DeploymentRecord Record, LegacyRecord Legacy, string? Commit, int WriteCount)
{
    public int NextNumber => (Legacy.History?.Last ?? 0) + 1;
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

        var legacy = text is null ? new() : RecordStore.Parse<LegacyRecord>(text, HistoryStore.Format);
        if (legacy is null) return await ReadWithoutLegacyFieldsAsync(commit, cancellation);

        legacy = WithOldReleaseCommit(legacy, commit);
        if (legacy.History is not { } pointer) return Combine(legacy, new(), commit, damageMessage: null);
        if (await _history.ReadAsync(pointer, cancellation) is { } stored) return Combine(legacy, stored, commit, damageMessage: null);

        var fallbackCopy = await _history.FindNewestReadableCopyAsync(pointer.Copy, cancellation);
        var salvaged = (fallbackCopy?.History ?? new()).WithSummary();

        // The other copy is one write behind, so it may lack the start of an unfinished roll. Rollback then reads roll/record instead.
        if (legacy.Tried is not null && salvaged.RollbackPoint is { IsFinished: true })
            salvaged = salvaged with { Entries = null, RollbackPoint = null };

        legacy = legacy with { History = pointer with { Copy = fallbackCopy?.Copy ?? pointer.Copy } };
        return Combine(legacy, salvaged, commit, DescribeDamage($"{RecordName.History}/{pointer.Copy}", isLost: fallbackCopy is null));
    }

    public async Task WriteAsync(StoredRecords current, DeploymentRecord next, CancellationToken cancellation)
    {
        var history = new StoredHistory
        {
            Entries = next.History.Entries,
            Writes = current.WriteCount + 1,
            Manifests = next.History.Manifests,
        };
        var pointer = await _history.WriteAsync(history, current.Legacy.History, cancellation);
        var legacy = LegacyRecord.Of(next.Deployed) with { History = pointer };

        // A commit that is left in roll/deployed-commit would be taken for an older release's deployment, which ends a rollback.
        // Its hash covers the moment between the two writes, in which this run may be killed.
        if (current.Commit is not null) legacy = legacy with { Mirrored = [ShortHash.Of(current.Commit)] };
        await records.WriteAsync(RecordName.Deployed, HistoryStore.TextOf(legacy), cancellation);
        if (current.Commit is not null) await records.WriteAsync(RecordName.DeployedCommit, NoCommit, cancellation);
    }

    private async Task<StoredRecords> ReadWithoutLegacyFieldsAsync(string? commit, CancellationToken cancellation)
    {
        if (await _history.FindNewestReadableCopyAsync(damaged: null, cancellation) is (var copy, { Entries: { } entries } stored))
        {
            var pointer = new HistoryPointer(copy, Chunks: 0, Hash: "", stored.LastNumber());
            var legacy = LegacyRecord.Of(HistoryReplay.Of(entries)) with { History = pointer };
            return Combine(legacy, stored, commit, DescribeDamage(RecordName.Deployed, isLost: false));
        }

        var lost = Combine(WithOldReleaseCommit(new(), commit), new(), commit, DescribeDamage(RecordName.Deployed, isLost: true));
        return lost with { Record = new(lost.Record.Deployed with { IsDamaged = true }, lost.Record.History) };
    }

    private static StoredRecords Combine(LegacyRecord legacy, StoredHistory stored, string? commit, string? damageMessage)
    {
        var entries = stored.Entries ?? stored.Deployments ?? [];
        if (!legacy.MatchesReplayedState(HistoryReplay.Of(entries))) entries = new HistoryRebuilder(legacy, stored.WithSummary()).Entries();

        var history = new DeploymentHistory { Entries = entries, Manifests = stored.Manifests, Damage = damageMessage };
        return new(new(HistoryReplay.Of(entries), history), legacy, commit, stored.Writes);
    }

    /// <summary>
    /// If a release before 1.3.0 has deployed since the fields were written, uses its commit for the stack, the nodes and
    /// <c>cluster/</c>. The release numbers stay, because such a release records none.
    /// </summary>
    private static LegacyRecord WithOldReleaseCommit(LegacyRecord legacy, string? commit)
    {
        if (commit is null || legacy.Mirrored?.Contains(ShortHash.Of(commit)) == true) return legacy;

        return new()
        {
            Stack = new(From: commit, Release: legacy.Stack?.Release),
            Nodes = new(From: commit, Release: legacy.Nodes?.Release),
            Definitions = new(From: commit, Release: legacy.Definitions?.Release),
            KeptVersions = legacy.KeptVersions,
        };
    }

    private string DescribeDamage(string record, bool isLost) =>
        $"the record {records.ParameterOf(record)} in SSM is damaged, so " + (isLost
            ? "the earlier deployments are not known. The next deployment begins a new history"
            : "Quorum uses a copy of the history, which may lack the last update. The next deployment repairs the record");
}
