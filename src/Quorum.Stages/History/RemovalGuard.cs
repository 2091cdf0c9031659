using Quorum.Clients.Git;
using Quorum.Cluster.Deployments;
using Quorum.Declarations;
using Quorum.Declarations.Deploying;
using Quorum.Foundation;
using Quorum.Pipeline;

namespace Quorum.History;

/// <summary>
/// What this checkout's history has never declared is not this run's to take away. It may be a colleague's newer work, or a hotfix.
/// Consent covers only what the run has listed before it began.
/// </summary>
/// <param name="confirm">The cluster's name, if the person means the removals.</param>
internal sealed class RemovalGuard(StageContext context, string? confirm)
{
    /// <summary>The name of the fact that says that a deployment goes back.</summary>
    public const string GoesBack = "goes back";

    /// <summary>The command that the advice repeats.</summary>
    public Advice Command { get; init; } = Advice.Again;

    /// <summary>Nothing is going to be changed, so a pull request counts as the main branch.</summary>
    public bool IsPreview { get; init; }

    /// <summary>The run skips <c>ProvisionInfra</c>, so it takes nothing of the stack back.</summary>
    public bool SkipsTheStack { get; init; }

    private string Root => context.Settings.Root;

    private string DeclaredContent => ClusterDeclarations.HashOf(context.Wanted.Declared);

    private MainBranch Main => MainBranch.Of(context.Settings);

    private bool IsMainsWorkflow => Main.IsCheckedOut || (IsPreview && Main.IsPreviewed);

    /// <summary>Judges what <see cref="ReadChangesAsync"/> returns.</summary>
    public RemovalJudge Judge => new(context.Settings, confirm, Command);

    /// <summary>Checks the stack, the images and <c>cluster/</c>. A silent cluster is checked after the roll.</summary>
    public async Task RequireAsync(CancellationToken cancellation)
    {
        var refusal = await RefusalAsync(cancellation);
        if (refusal is not null) throw refusal;
    }

    /// <returns>Null when the deployment may go ahead.</returns>
    public async Task<StageException?> RefusalAsync(CancellationToken cancellation)
    {
        var parts = await ReadChangesAsync(cancellation);
        var refusal = Judge.Refusal(parts);
        if (refusal is null) List(parts);
        return refusal;
    }

    public async Task<List<ForeignChanges>> ReadChangesAsync(CancellationToken cancellation, bool onlyTheStack = false)
    {
        using var reader = await ReaderAsync(cancellation);
        var stack = await reader.OfStackAsync(cancellation);
        if (onlyTheStack) return stack;

        return [.. stack, .. reader.OfImages(), .. await reader.OfDefinitionsAsync(cluster: null, cancellation)];
    }

    /// <summary>The last check, right before <c>cluster/</c> is applied. If it passes, this checkout counts as deployed there.</summary>
    /// <exception cref="StageException">It would remove something without consent, or it cannot be read what it would remove.</exception>
    public async Task RequireForDefinitionsAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        await RequireListedAsync(cluster, cancellation);
        await context.Deployed.NoteDefinitionsAsync(DeclaredContent, context.Wanted.Definitions, cancellation);
    }

    /// <summary>The same check before the roll. If it passes, only this checkout's logins count as deployed.</summary>
    public async Task RequireForLoginsAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        await RequireListedAsync(cluster, cancellation);
        await context.Deployed.NoteLoginsAsync(DeclaredContent, keepsEarlier: false, cancellation);
    }

    /// <summary>After a refusal, applies the logins that this checkout's own history has removed or added.</summary>
    public async Task<IReadOnlyList<Change>> ApplyOwnLoginsAsync(
        ProvisionedCluster cluster, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        using var reader = await ReaderAsync(cancellation);
        var foreign = await reader.OfDefinitionsAsync(cluster, cancellation);
        if (foreign.Exists(part => part.IsUnread))
            throw new StageException("No login was removed or added, because the cluster's users cannot be read.", Advice.Status);

        var deployer = new DeclarationsDeployer(context, context.Wanted.Declared);
        return await deployer.ApplyLoginsAsync(cluster, NoteAsync, progress, cancellation, change => reader.IsOwn(change, foreign));

        Task NoteAsync() => context.Deployed.NoteLoginsAsync(DeclaredContent, reader.LacksEarlierLogins, cancellation);
    }

    private async Task RequireListedAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        using var reader = await ReaderAsync(cancellation);
        if (Judge.LateRefusal(await reader.OfDefinitionsAsync(cluster, cancellation), context.ListedRemovals) is { } refusal) throw refusal;
    }

    /// <summary>Says that a deployment from this checkout undoes commits that the cluster has.</summary>
    /// <returns>Null when it does not. Otherwise words that follow <see cref="GoesBack"/>.</returns>
    public async Task<string?> WayBackAsync(CancellationToken cancellation)
    {
        var record = (await ReadAsync(cancellation)).Deployed;
        var checkout = new Checkout(Root);
        var commits = new[] { record.Nodes, record.Definitions, record.Stack }.Select(part => part?.Commit).OfType<DeployedCommit>();
        if (!commits.Any() || checkout.Head() is not { } head) return null;

        return commits.Distinct().Select(From).FirstOrDefault(words => words is not null);

        string? From(DeployedCommit deployed)
        {
            var own = Checkout.Short(head);
            if (deployed.Commit.IsNewerThan(checkout) && (deployed.Base is null || checkout.LeadsTo(deployed.Id)))
                return $"from {deployed.Commit} to the older commit {own}";

            var isUnknown = checkout.IsShallow() || (IsMainsWorkflow && deployed.Base is null);
            if (isUnknown || checkout.Contains(deployed.Id)) return null;

            var isSquashed = checkout.Changes(checkout.ForkWith(deployed.Base)).Any(commit => checkout.FilesOf(commit) == deployed.Files);
            return isSquashed && deployed.Base is not null ? null : $"from {deployed.Commit} to {own}, which does not contain it";
        }
    }

    /// <summary>Lists what the consent covers, once in a run.</summary>
    public void List(IEnumerable<ForeignChanges> parts)
    {
        foreach (var line in Removal.Lines(RemovalJudge.AllOf(parts).FindAll(removal => context.ListedRemovals.Add(removal.Key))))
            context.Say($"With your consent, this deployment {(IsPreview ? "would" : "will")} {line}.");
    }

    private async Task<ForeignChangeReader> ReaderAsync(CancellationToken cancellation) =>
        new(context, await ReadAsync(cancellation), IsMainsWorkflow, Command);

    private async Task<DeploymentRecord> ReadAsync(CancellationToken cancellation)
    {
        if (IsPreview && await context.IsLocalCloudDownAsync(cancellation)) return new(new(), new());

        var record = await context.Deployed.ReadRecordAsync(cancellation);
        return SkipsTheStack ? record with { Deployed = record.Deployed with { Stack = null } } : record;
    }
}
