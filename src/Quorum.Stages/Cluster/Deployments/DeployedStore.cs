using System.Text.Json;
using System.Text.Json.Serialization;
using Quorum.Clients.Aws;
using Quorum.Clients.Changes;
using Quorum.Clients.Git;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Running;
using Quorum.Settings;

namespace Quorum.Cluster.Deployments;

/// <summary>
/// Keeps <see cref="Deployed"/>. It also keeps the one commit that former releases read and write, so that their guard still works.
/// Only the holder of the lock writes.
/// </summary>
internal sealed class DeployedStore(RecordStore records, QuorumSettings settings)
{
    private static readonly JsonSerializerOptions Format =
        new(JsonFormats.Strict) { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault };

    /// <exception cref="StageException">SSM cannot be read.</exception>
    public async Task<Deployed> ReadAsync(CancellationToken cancellation) => (await ReadBothAsync(cancellation)).Deployed;

    /// <param name="isDone">False before the update, which may raise a retention and then fail.</param>
    public Task NoteStackAsync(bool isDone, CancellationToken cancellation) => ChangeAsync(
        now =>
        {
            var stack = Own(PartContent.OfStack(settings), now.Stack);
            return now with { Stack = isDone ? stack : stack with { Release = now.Stack?.Release } };
        },
        next => next.Stack,
        cancellation);

    /// <summary>Call this before anything is applied, so that an interrupted run leaves what it has ended protected.</summary>
    public Task NoteDefinitionsAsync(string content, CancellationToken cancellation) => ChangeAsync(
        now => now with { Definitions = Own(content, now.Logins ?? now.Definitions), Logins = null },
        next => next.Definitions,
        cancellation);

    /// <inheritdoc cref="NoteDefinitionsAsync"/>
    public Task NoteLoginsAsync(string content, CancellationToken cancellation) =>
        ChangeAsync(now => now with { Logins = Own(content, now.Logins ?? now.Definitions) }, next => next.Logins, cancellation);

    public Task NoteTriedAsync(string content, CancellationToken cancellation) => ChangeAsync(
        now => now with { Tried = content == now.Nodes?.Content ? null : Own(content, now.Nodes), IsRollingBack = false },
        mirrored: _ => null,
        cancellation);

    /// <param name="roll">The id of the last roll.</param>
    public Task NoteNodesAsync(string content, string? roll, CancellationToken cancellation) => ChangeAsync(
        now =>
        {
            var isNew = content != now.Nodes?.Content;
            var nodes = Own(content, now.Nodes) with { Roll = isNew ? roll : now.Nodes!.Roll, OnStack = PartContent.OfStack(settings) };

            // A deployment of a commit before the rejected one leaves the rollback standing, because main still has that one.
            var isBefore = now.Rejected?.Commit?.Commit.IsNewerThan(new Checkout(settings.Root)) == true;
            return now with
            {
                Nodes = nodes,
                FormerNodes = isNew ? now.Nodes : now.FormerNodes,
                Tried = null,
                Rejected = isBefore && content != now.Rejected!.Content ? now.Rejected : null,
                KeptVersions = null,
            };
        },
        next => next.Nodes,
        cancellation);

    /// <summary>Call this before the rollback begins. A rollback of anything but a deployment rejects nothing.</summary>
    /// <param name="roll">The id of the roll that is taken back.</param>
    public Task NoteRollbackAsync(string? roll, CancellationToken cancellation) => ChangeAsync(
        now => now switch
        {
            { Tried: not null } => now with { Rejected = now.Tried, Tried = null, IsRollingBack = true },
            { Nodes: { Content: not null, Roll: { } brought }, FormerNodes: var former } when brought == roll =>
                now with { Rejected = now.Nodes, Nodes = former, FormerNodes = null, IsRollingBack = true },
            _ => now,
        },
        mirrored: _ => null,
        cancellation);

    public Task NoteRolledBackAsync(CancellationToken cancellation) =>
        ChangeAsync(now => now with { IsRollingBack = false }, mirrored: _ => null, cancellation);

    /// <param name="running">Is empty when an earlier run has stopped the nodes, and has noted their versions then.</param>
    public Task NoteVolumesAsync(IReadOnlyList<string> running, CancellationToken cancellation) =>
        ChangeAsync(now => running.Count == 0 ? now : now with { KeptVersions = [.. running] }, mirrored: _ => null, cancellation);

    /// <summary>A folder without git leaves the last known commit as it is.</summary>
    private DeployedPart Own(string content, DeployedPart? before)
    {
        var commit = DeployedCommit.Of(settings.Root, MainBranch.Of(settings), before?.Commit);
        return new(content, commit?.ToString() ?? before?.From, QuorumRelease.Own);
    }

    private Task<(Deployed Deployed, string? Commit)> ReadBothAsync(CancellationToken cancellation) => AwsFailures.Explain(
        "The record of what is deployed could not be read", "ssm:GetParameter", async () =>
    {
        var own = RecordStore.Parse<Deployed>(await records.ReadAsync(RecordName.Deployed, cancellation), Format) ?? new();
        var commit = await records.ReadAsync(RecordName.DeployedCommit, cancellation);
        if (DeployedCommit.Parse(commit) is null || own.Mirrored?.Contains(ShortHash.Of(commit!)) == true) return (own, commit);

        // A former release deploys all parts at once. The releases stay, so that the next update can tell what it took back.
        DeployedPart? Former(DeployedPart? part) => new(From: commit, Release: part?.Release);
        var parts = new Deployed { Stack = Former(own.Stack), Nodes = Former(own.Nodes), Definitions = Former(own.Definitions) };
        return (parts with { KeptVersions = own.KeptVersions, Mirrored = [ShortHash.Of(commit!)] }, commit);
    });

    /// <param name="mirrored">Chooses the part whose commit former releases are to see.</param>
    private async Task ChangeAsync(Func<Deployed, Deployed> change, Func<Deployed, DeployedPart?> mirrored, CancellationToken cancellation)
    {
        var (now, commit) = await ReadBothAsync(cancellation);
        var next = change(now);
        var nextCommit = mirrored(next)?.From ?? commit;
        if (nextCommit != commit) next = next with { Mirrored = [ShortHash.Of(commit ?? ""), ShortHash.Of(nextCommit!)] };

        await AwsFailures.Explain("The record of what is deployed could not be written", "ssm:PutParameter", async () =>
        {
            var text = JsonSerializer.Serialize(next, Format);
            if (text != JsonSerializer.Serialize(now, Format)) await records.WriteAsync(RecordName.Deployed, text, cancellation);
            return nextCommit == commit ? null : await records.WriteAsync(RecordName.DeployedCommit, nextCommit!, cancellation);
        });
    }
}
