using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Changes;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Foundation;
using Quorum.Infra;

namespace Quorum.Base.Cluster.Deployments;

/// <summary>
/// Reads the list of deployments, and keeps this run's entry in it up to date. Only the run that holds the cluster's lock may write.
/// </summary>
internal sealed class DeployedStore(RecordStore records, QuorumSettings settings, IClock clock, AwsClients aws)
{
    private readonly DeploymentRecords _records = new(records);
    private readonly List<Manifest> _manifests = [];

    /// <summary>True once the history has stayed damaged for a whole wait, which a run then does not repeat for each read.</summary>
    private bool _hasFoundDamage;

    /// <summary>This run's entry in the history. It is null until the run has recorded a step.</summary>
    public HistoryEntry? Entry { get; private set; }

    /// <summary>Whether this run may deploy something that its commit does not declare, although git shows no such edit.</summary>
    public bool DiffersFromCommit { get; set; }

    /// <summary>The ARN of the run's credentials. Null on the embedded AWS, where everybody has the same ones.</summary>
    public string? CallerArn { get; set; }

    /// <summary>
    /// The run's author. All callers are in the cluster's account, so the end of the ARN is enough. The local user comes first, because the
    /// SDK invents the session's name for a profile with a role_arn.
    /// </summary>
    public string Actor => RunEnvironment.Get("GITHUB_RUN_ID") is [_, ..] run
        ? $"{RunEnvironment.Get("GITHUB_ACTOR")} in GitHub run {run}"
        : Environment.UserName + (CallerArn is null ? "" : $" as {CallerArn.Split(':')[^1]}");

    /// <exception cref="StageException">SSM cannot be read.</exception>
    public async Task<Deployed> ReadAsync(CancellationToken cancellation) => (await ReadStoredAsync(cancellation)).Record.Deployed;

    /// <inheritdoc cref="ReadAsync"/>
    public async Task<DeploymentRecord> ReadRecordAsync(CancellationToken cancellation)
    {
        // This read takes no lock, so the history appears damaged while SSM shows only a part of another run's write.
        await foreach (var _ in RecordStore.WaitForOtherRuns(clock).PollsAsync(cancellation))
        {
            var record = (await ReadStoredAsync(cancellation)).Record;
            if (record.History.Damage is null || _hasFoundDamage) return record;
        }

        _hasFoundDamage = true;
        return (await ReadStoredAsync(cancellation)).Record;
    }

    /// <summary>Returns this run's step of the given kind, or null if it has none or its entry is closed.</summary>
    public DeploymentStep? StepOf(StepKind kind) => Entry is { Result: null } openEntry ? openEntry.StepOf(kind) : null;

    /// <summary>Describes a part of the cluster as deployed from this checkout. Outside a git repository, the commit stays.</summary>
    public DeployedPart PartFromCheckout(string content, Manifest? manifest, DeployedPart? before)
    {
        var commit = DeployedCommit.Of(settings.Root, MainBranch.Of(settings), before?.Commit, DiffersFromCommit);
        return new(content, commit?.ToString() ?? before?.From, QuorumRelease.Current) { Manifest = AddManifest(manifest) };
    }

    /// <summary>Stores the manifest with the next step that refers to it, and returns its id.</summary>
    public string? AddManifest(Manifest? manifest)
    {
        if (manifest is not null) _manifests.Add(manifest);
        return manifest?.Id;
    }

    public Task RecordAsync(DeploymentStep step, CancellationToken cancellation) => RecordAsync(entry => entry.With(step), cancellation);

    /// <summary>Marks this run's step of the given kind as applied, if it has one.</summary>
    public Task FinishAsync(StepKind kind, CancellationToken cancellation) =>
        StepOf(kind) is null ? Task.CompletedTask : RecordAsync(entry => entry.With(kind, StepState.Applied), cancellation);

    /// <summary>Updates this run's entry, or opens a new entry if the run has none or has closed it.</summary>
    public async Task RecordAsync(Func<HistoryEntry, HistoryEntry> update, CancellationToken cancellation)
    {
        var stored = await ReadStoredAsync(cancellation);
        var openEntry = Entry is { Result: null } ? Entry : new(At: clock.Now, By: Actor) { Id = stored.WriteCount + 1 };
        var entry = update(openEntry);
        if (!entry.IsListed && NeedsANumber(entry, stored.Record.History)) entry = WithNumber(entry, stored);

        // History shows an open entry as not finished. Status can only name the command that finishes it if that is recorded first.
        if (entry.IsListed) await aws.Changes.NotifyAsync(Change.Prepares);

        List<HistoryEntry> earlier = [.. stored.Record.History.Entries.Where(each => each.Id != entry.Id)];
        var deployed = HistoryReplay.Of([.. earlier, entry]);
        var nodes = (deployed.Tried ?? deployed.Nodes)?.Manifest;
        Entry = entry with { Parts = nodes is null ? deployed.NonNodeManifests : [.. deployed.NonNodeManifests, nodes] };
        await WriteAsync(stored, [.. earlier, Entry], cancellation);
    }

    /// <summary>Closes this run's entry, or replaces the result with which it was closed.</summary>
    public async Task CloseAsync(string result, CancellationToken cancellation)
    {
        if (Entry is null) return;

        var closed = Entry = Entry with { Result = result };
        if (!closed.IsListed) return;

        // The entry keeps its place, because another run may have deployed while this run's smoke test held no lock.
        var stored = await ReadStoredAsync(cancellation);
        var entries = stored.Record.History.Entries.Select(each => each.Id == closed.Id ? closed : each);
        await WriteAsync(stored, [.. entries], cancellation);
    }

    /// <summary>Leaves this run's entry as it is stored. The next step then opens a new entry.</summary>
    public void DetachEntry() => Entry = null;

    private static bool NeedsANumber(HistoryEntry entry, DeploymentHistory history)
    {
        // A retry of a failed deployment may have nothing left to change. It is still listed, to show that it succeeded.
        var roll = entry.StepOf(StepKind.Nodes) ?? entry.StepOf(StepKind.Rollback);
        var isRetry = roll?.State == StepState.Applied && history.Deployments is [.., { IsCompleted: false }];
        return isRetry || entry.Changes.Count > 0 || entry.Steps?.Any(step => step.AppearsInHistory) == true;
    }

    /// <summary>Returns what a reader of the history would learn from it. A write that changes none of this is unnecessary.</summary>
    private static string ComparableTextOf(DeploymentRecord record)
    {
        var entries = record.History.Deployments.Select(entry => new { entry.Number, entry.Result, entry.Image, Lines = entry.Lines() });
        return HistoryStore.TextOf(new { record.Deployed, Entries = entries, record.History.Damage });
    }

    private HistoryEntry WithNumber(HistoryEntry entry, StoredRecords stored)
    {
        if (stored.Record.History.Deployments is []) entry = entry.WithChanges("the first deployment on record");

        var commit = DeployedCommit.Of(settings.Root, MainBranch.Of(settings), differsFromCommit: DiffersFromCommit);
        return entry with { Number = stored.NextNumber, From = commit?.ToString() };
    }

    private async Task WriteAsync(StoredRecords stored, List<HistoryEntry> entries, CancellationToken cancellation)
    {
        var history = stored.Record.History with { Entries = entries, Damage = null };
        var next = new DeploymentRecord(HistoryReplay.Of(entries), _manifests.Aggregate(history, (all, manifest) => all.With(manifest)));
        if (ComparableTextOf(next) == ComparableTextOf(stored.Record)) return;

        await AwsFailures.Explain("The record of what is deployed could not be written", "ssm:PutParameter", async () =>
        {
            await _records.WriteAsync(stored, next with { History = next.History.Pruned() }, cancellation);
            return true;
        });
    }

    private Task<StoredRecords> ReadStoredAsync(CancellationToken cancellation) => AwsFailures.Explain(
        "The record of what is deployed could not be read", "ssm:GetParameter, ssm:GetParameters", () => _records.ReadAsync(cancellation));
}
