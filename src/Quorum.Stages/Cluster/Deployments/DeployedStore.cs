using System.Text.Json;
using Quorum.Clients.Aws;
using Quorum.Clients.Changes;
using Quorum.Clients.Sharing;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Running;
using Quorum.Settings;

namespace Quorum.Cluster.Deployments;

/// <summary>
/// Reads and writes <see cref="Deployed"/> and the deployment history. It also updates the SSM parameter from which older Quorum releases
/// read the deployed commit. Only the run that holds the cluster's lock may write.
/// </summary>
internal sealed class DeployedStore(RecordStore records, QuorumSettings settings, IClock clock, Facts facts)
{
    private const string Unread = "The record of what is deployed could not be read";

    private readonly HistoryStore _history = new(records);

    /// <summary>This run's entry in the history. It is null until the run has changed what is deployed.</summary>
    public HistoryEntry? Entry { get; private set; }

    private static string Who
    {
        get
        {
            var variable = Invocation.Current?.Variable ?? Environment.GetEnvironmentVariable;
            return variable("GITHUB_RUN_ID") is [_, ..] run ? $"{variable("GITHUB_ACTOR")} in GitHub run {run}" : Environment.UserName;
        }
    }

    /// <exception cref="StageException">SSM cannot be read.</exception>
    public async Task<Deployed> ReadAsync(CancellationToken cancellation) => (await ReadBothAsync(cancellation)).Deployed;

    /// <inheritdoc cref="ReadAsync"/>
    public async Task<DeploymentRecord> ReadRecordAsync(CancellationToken cancellation)
    {
        var record = await WithHistoryAsync(await ReadAsync(cancellation), cancellation);
        if (record.History.Damage is null) return record;

        // This read takes no lock, so a concurrent write by another run can make the history appear damaged. Read it once more.
        facts.Discard();
        return await WithHistoryAsync(await ReadAsync(cancellation), cancellation);
    }

    /// <summary>
    /// Records the commit and settings that the stack is deployed from. It is called both before and after the Pulumi update, because even
    /// a failed update may apply some changes.
    /// </summary>
    /// <param name="isDone">False before the update, and true after it.</param>
    public Task NoteStackAsync(Manifest manifest, bool isDone, CancellationToken cancellation) => ChangeAsync(
        now =>
        {
            var before = now.Deployed.Stack;
            var stack = Own(PartContent.OfStack(settings), manifest, before);
            if (!isDone) stack = stack with { Release = before?.Release };
            return now.Replacing(before, manifest) with { Deployed = now.Deployed with { Stack = stack } };
        },
        cancellation,
        next => next.Stack);

    /// <summary>
    /// Records the commit that <c>cluster/</c> is deployed from. Later runs compare their checkout with this commit, to detect that they
    /// would undo its changes. Call this before applying the folder, so that an interrupted run's changes are protected too.
    /// </summary>
    public Task NoteDefinitionsAsync(string content, Manifest manifest, CancellationToken cancellation) => ChangeAsync(
        now =>
        {
            var before = now.Deployed.Definitions;
            var definitions = Own(content, manifest, now.Deployed.Logins ?? before);
            return now.Replacing(before, manifest) with { Deployed = now.Deployed with { Definitions = definitions, Logins = null } };
        },
        cancellation,
        next => next.Definitions);

    /// <summary>Records the commit that the logins in <c>cluster/</c> are deployed from. Call this before changing any login.</summary>
    /// <param name="keepsEarlier">True if this checkout lacks login changes that an interrupted deployment made. That deployment's commit
    /// then stays recorded too, so that Quorum can still detect a run that would undo those changes.</param>
    public Task NoteLoginsAsync(string content, bool keepsEarlier, CancellationToken cancellation) => ChangeAsync(
        now =>
        {
            var (definitions, earlier) = (now.Deployed.Definitions, now.Deployed.Logins);
            var logins = Own(content, manifest: null, earlier ?? definitions);
            if (keepsEarlier) definitions = (definitions ?? new()) with { From = earlier?.From };
            return now with { Deployed = now.Deployed with { Logins = logins, Definitions = definitions } };
        },
        cancellation,
        next => next.Logins);

    /// <summary>Records which Elasticsearch versions wrote the data volumes, before Destroy stops the nodes.</summary>
    /// <param name="running">The nodes' versions. If empty, as when Destroy is resumed, the record is left unchanged.</param>
    public Task NoteVolumesAsync(IReadOnlyList<string> running, CancellationToken cancellation) => ChangeAsync(
        now => running.Count == 0 ? now : new(now.Deployed with { KeptVersions = [.. running] }, now.History with { RollbackPoint = null }),
        cancellation);

    /// <summary>Updates this run's history entry, if it has one.</summary>
    public Task AmendAsync(Func<HistoryEntry, HistoryEntry> amend, CancellationToken cancellation) => Entry is { } entry
        ? ChangeAsync(now => now with { History = now.History.With(amend(entry)) }, cancellation)
        : Task.CompletedTask;

    /// <summary>
    /// Creates a record that says that something, such as the stack or the nodes, was deployed from this checkout's commit. Outside a git
    /// repository, the record keeps the previous commit.
    /// </summary>
    public DeployedPart Own(string content, Manifest? manifest, DeployedPart? before)
    {
        var commit = DeployedCommit.Of(settings.Root, MainBranch.Of(settings), before?.Commit);
        return new(content, commit?.ToString() ?? before?.From, QuorumRelease.Own) { Manifest = manifest?.Id };
    }

    /// <summary>Returns the number of this run's unfinished history entry, or the next free number if there is no such entry.</summary>
    public int NumberIn(Deployed deployed) => Entry is { Result: null } open ? open.Number : (deployed.History?.Last ?? 0) + 1;

    /// <summary>Applies a change to the record of what is deployed, and writes only the SSM parameters that differ.</summary>
    /// <param name="mirrored">Selects the record, such as the stack's, whose commit is copied to the SSM parameter
    /// <c>roll/deployed-commit</c>. Older Quorum releases read only that parameter.</param>
    public async Task ChangeAsync(
        Func<DeploymentRecord, DeploymentRecord> step, CancellationToken cancellation, Func<Deployed, DeployedPart?>? mirrored = null)
    {
        var (stored, commit) = await ReadBothAsync(cancellation);
        var now = await WithHistoryAsync(stored, cancellation);
        var next = step(now);
        var entry = EntryIn(next);
        var history = (entry is null ? next.History : next.History.With(entry)).Pruned(next.Deployed);

        var deployed = next.Deployed;
        var nextCommit = mirrored?.Invoke(deployed)?.From ?? commit;
        if (nextCommit != commit) deployed = deployed with { Mirrored = [ShortHash.Of(commit ?? ""), ShortHash.Of(nextCommit!)] };

        await AwsFailures.Explain("The record of what is deployed could not be written", "ssm:PutParameter", async () =>
        {
            if (TextOf(history) != TextOf(now.History))
                deployed = deployed with { History = await _history.WriteAsync(history, stored.History, cancellation) };

            if (TextOf(deployed) != TextOf(stored)) await records.WriteAsync(RecordName.Deployed, TextOf(deployed), cancellation);
            Entry = entry;
            return nextCommit == commit ? null : await records.WriteAsync(RecordName.DeployedCommit, nextCommit!, cancellation);
        });
    }

    private static string TextOf<T>(T record) => JsonSerializer.Serialize(record, HistoryStore.Format);

    private HistoryEntry? EntryIn(DeploymentRecord next)
    {
        var (deployed, history) = next;
        var entry = history.Deployments.FirstOrDefault(each => each.Number == Entry?.Number);
        if (next.Changes is null) return entry;

        if (entry is not { Result: null })
        {
            var commit = DeployedCommit.Of(settings.Root, MainBranch.Of(settings));
            var first = history.Deployments is [] ? ["the first deployment on record"] : Array.Empty<string>();
            entry = new(NumberIn(deployed), clock.Now, Who, commit?.ToString()) { Changes = first };
        }

        return entry with
        {
            Changes = [.. entry.Changes.Union(next.Changes)],
            Parts = [.. Deployed.ManifestsOf(deployed.Stack, deployed.Tried ?? deployed.Nodes, deployed.Definitions, deployed.Kibana)],
        };
    }

    private async Task<DeploymentRecord> WithHistoryAsync(Deployed deployed, CancellationToken cancellation) => deployed.IsDamaged
        ? new(deployed, new() { Damage = _history.DamageOf(RecordName.Deployed) })
        : new(deployed, await AwsFailures.Explain(Unread, "ssm:GetParameters", () => _history.ReadAsync(deployed.History, cancellation)));

    private Task<(Deployed Deployed, string? Commit)> ReadBothAsync(CancellationToken cancellation) => AwsFailures.Explain(
        Unread, "ssm:GetParameter", async () =>
    {
        var text = await records.ReadAsync(RecordName.Deployed, cancellation);
        var commit = await records.ReadAsync(RecordName.DeployedCommit, cancellation);
        var own = RecordStore.Parse<Deployed>(text, HistoryStore.Format) ?? new() { IsDamaged = text is not null };
        if (DeployedCommit.Parse(commit) is null || own.Mirrored?.Contains(ShortHash.Of(commit!)) == true) return (own, commit);

        // Quorum was downgraded, and the older release has deployed. It recorded only one commit, so use that commit for the stack, the
        // nodes and cluster/. Keep the release numbers from before the downgrade, because the older release records none.
        DeployedPart? FromOlderRelease(DeployedPart? part) => new(From: commit, Release: part?.Release);
        var parts = new Deployed
        {
            Stack = FromOlderRelease(own.Stack),
            Nodes = FromOlderRelease(own.Nodes),
            Definitions = FromOlderRelease(own.Definitions),
        };
        return (parts with { KeptVersions = own.KeptVersions, Mirrored = [ShortHash.Of(commit!)], IsDamaged = own.IsDamaged }, commit);
    });
}
