using Quorum.Base.Clients.Git;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Running;
using Quorum.Features.Declarations;
using Quorum.Features.Declarations.Deploying;
using Quorum.Foundation;

namespace Quorum.Features.History;

/// <summary>
/// Prevents an outdated checkout from accidentally undoing deployed work, such as a colleague's hotfix. The user can override this guard,
/// but only for the changes that were listed at the start of the run.
/// </summary>
/// <param name="confirm">The value of <c>--confirm</c>. The user overrides the guard by passing the cluster's name.</param>
internal sealed class RemovalGuard(StageContext context, string? confirm)
{
    /// <summary>The opening words of the notice that a deployment reverts commits: "goes back from the deployed commit …".</summary>
    public const string RevertNoticePrefix = "goes back";

    /// <summary>The command that an error message tells the user to run again.</summary>
    public Advice RerunCommand { get; init; } = Advice.Rerun;

    /// <summary>Whether the run is only a preview. A pull request is previewed as if it were already merged into the main branch.</summary>
    public bool IsPreview { get; init; }

    /// <summary>Whether the run skips <c>ProvisionInfra</c>, and therefore reverts nothing in the stack.</summary>
    public bool SkipsTheStack { get; init; }

    private string Root => context.Settings.Root;

    private string DeclarationsHash => ClusterDeclarations.HashOf(context.Desired.Declared);

    private MainBranch Main => MainBranch.Of(context.Settings);

    private bool IsMainWorkflow => Main.IsJobOnMain || (IsPreview && Main.IsPullRequestToMain);

    /// <summary>Decides whether the changes returned by <see cref="ReadChangesAsync"/> are allowed.</summary>
    public RemovalPolicy Policy => new(context.Settings, confirm, RerunCommand);

    public async Task<List<ForeignChanges>> ReadChangesAsync(CancellationToken cancellation, bool onlyTheStack = false)
    {
        ReviewCheckout(onlyTheStack ? SourceFolders.StackFolders : SourceFolders.All(context.Settings));
        using var reader = await ReaderAsync(cancellation);
        var stack = await reader.FindInStackAsync(cancellation);
        if (onlyTheStack) return stack;

        return [.. stack, .. reader.FindInImages(), .. await reader.FindInDefinitionsAsync(cluster: null, cancellation)];
    }

    /// <summary>
    /// Runs the final check for removals just before <c>cluster/</c> is applied. If the check passes, this checkout's definitions are
    /// recorded as deployed.
    /// </summary>
    /// <exception cref="HeldBackException">The folder is incomplete, or has a retention that would not work.</exception>
    /// <exception cref="StageException">A removal is not confirmed, or the removals cannot be determined.</exception>
    public async Task RequireForDefinitionsAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        await RequireRemovalsConfirmedAsync(cluster, cancellation);
        if (await new ClusterDeclarations(context).RefusalOfRetentionsAsync(cluster, cancellation) is { } mistake)
            throw new HeldBackException(mistake.Message, mistake.Remedy);

        await context.Journal.BeginDefinitionsAsync(DeclarationsHash, context.Desired.Definitions, cancellation);
    }

    /// <summary>
    /// Throws if applying <c>cluster/</c> would undo someone else's deployed changes. Otherwise, records this checkout as the source of the
    /// cluster's logins. Call this just before adding and removing logins.
    /// </summary>
    public async Task RequireForLoginsAsync(ProvisionedCluster cluster, IReadOnlyList<Difference> changes, CancellationToken cancellation)
    {
        await RequireRemovalsConfirmedAsync(cluster, cancellation);
        await context.Journal.BeginLoginsAsync(DeclarationsHash, changes, keepsEarlier: false, cancellation);
    }

    /// <summary>
    /// Adds and removes logins while deployments are blocked, because revoking a user's access cannot wait. Skips any change that would
    /// only undo someone else's deployment.
    /// </summary>
    public async Task<IReadOnlyList<Change>> ApplyIntendedLoginsAsync(
        ProvisionedCluster cluster, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        using var reader = await ReaderAsync(cancellation);
        var foreign = await reader.FindInDefinitionsAsync(cluster, cancellation);
        if (foreign.Exists(part => part.IsClusterUnreadable))
            throw new StageException(
                "No login was removed or added, because Elasticsearch could not be queried for its users. "
                    + "Normally, a CI job updates logins even if its deployment is refused.",
                Advice.Status);

        var deployer = new DeclarationsDeployer(context, context.Desired.Declared);
        return await deployer.ApplyLoginsAsync(cluster, RecordAsync, progress, cancellation, change => reader.IsIntended(change, foreign));

        Task RecordAsync(IReadOnlyList<Difference> changes) =>
            context.Journal.BeginLoginsAsync(DeclarationsHash, changes, reader.LacksEarlierLogins, cancellation);
    }

    /// <summary>Disables the people whom this checkout's commits removed. It needs no file in a subfolder of <c>cluster/</c>.</summary>
    /// <exception cref="StageException"><c>users.yml</c> is refused, or may be misplaced.</exception>
    public async Task<IReadOnlyList<Change>> DisableRemovedPeopleAsync(
        ProvisionedCluster cluster, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var users = context.Desired.Users;
        using var reader = await ReaderAsync(cancellation);

        // Without any definitions, no file is compared with the cluster, and every declared login is a candidate.
        return await new DeclarationsDeployer(context, declared: []).ApplyLoginsAsync(cluster, RecordAsync, progress, cancellation, IsDue);

        bool IsDue(Change change) => change.Verb == Verb.Disable
            && !ProgramRemovals.DisablesAProgram(change)
            && users.All(user => user.Id != change.Id)
            && reader.HasRemoved(change.Id);

        Task RecordAsync(IReadOnlyList<Difference> changes) =>
            context.Journal.BeginLoginsAsync(ClusterDeclarations.HashOf(users), changes, reader.LacksEarlierLogins, cancellation);
    }

    private void ReviewCheckout(params string[] folders)
    {
        var review = CheckoutReview.Of(context);
        review.RequireComplete(folders);
        review.CompareWithCommit();
    }

    private async Task RequireRemovalsConfirmedAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        ReviewCheckout(SourceFolders.Definitions);
        using var reader = await ReaderAsync(cancellation);
        if (Policy.RefusalBeforeApply(await reader.FindInDefinitionsAsync(cluster, cancellation), context.ListedRemovals) is { } refusal)
            throw refusal;
    }

    /// <summary>Begins an outcome's summary with the result of <see cref="DescribeRevertAsync"/>, if there is one.</summary>
    public static StageOutcome WithRevertNotice(StageOutcome outcome, string? revertNotice)
    {
        if (revertNotice is null) return outcome;

        var summary = $"{RevertNoticePrefix} {revertNotice}; {outcome.Summary}";
        return (outcome with { Summary = summary }).With(RevertNoticePrefix, revertNotice);
    }

    /// <summary>Checks whether deploying this checkout would revert commits that are deployed to the cluster.</summary>
    /// <returns>A phrase that can follow <see cref="RevertNoticePrefix"/>, or null if no commit would be reverted.</returns>
    public async Task<string?> DescribeRevertAsync(CancellationToken cancellation)
    {
        var record = (await ReadAsync(cancellation)).Deployed;
        var checkout = new Checkout(Root);
        var commits = new[] { record.Nodes, record.Definitions, record.Stack }.Select(part => part?.Commit).OfType<DeployedCommit>();
        if (!commits.Any() || checkout.Head() is not { } head) return null;

        using var reader = await ReaderAsync(cancellation);
        return commits.Distinct().Select(RevertNoticeFor).FirstOrDefault(phrase => phrase is not null);

        string? RevertNoticeFor(DeployedCommit deployed)
        {
            var headId = Checkout.ShortId(head);
            if (deployed.Commit.IsNewerThan(checkout) && (deployed.MergeBase is null || checkout.IsHeadAncestorOf(deployed.Id)))
                return $"from the deployed commit {deployed.Commit} to the older commit {headId}";

            var isUnknown = checkout.IsShallow() || (IsMainWorkflow && deployed.MergeBase is null);
            if (isUnknown || checkout.HeadContains(deployed.Id)) return null;

            var isSquashed =
                checkout.CommitsWithChanges(checkout.MergeBaseWith(deployed.MergeBase))
                    .Any(commit => checkout.FilesHashOf(commit) == deployed.FilesHash);
            return deployed.MergeBase is not null && (isSquashed || reader.HistoryHasDeployedValues())
                ? null
                : $"from the deployed commit {deployed.Commit} to commit {headId}, whose history does not include the deployed commit. "
                    + $"Changes that exist only in the deployed commit may be undone";
        }
    }

    /// <summary>Prints the confirmed removals. Each removal is printed only once in a run.</summary>
    public void PrintRemovals(IEnumerable<ForeignChanges> parts)
    {
        foreach (var line in Removal.Lines(RemovalPolicy.AllOf(parts).FindAll(removal => context.ListedRemovals.Add(removal.Key))))
            context.Say($"With your consent, this deployment {(IsPreview ? "would" : "will")} {line}.");
    }

    private async Task<ForeignChangeReader> ReaderAsync(CancellationToken cancellation) =>
        new(context, await ReadAsync(cancellation), IsMainWorkflow, RerunCommand);

    public async Task<DeploymentRecord> ReadAsync(CancellationToken cancellation)
    {
        if (IsPreview && await context.IsLocalCloudDownAsync(cancellation)) return new(new(), new());

        var record = await context.Deployed.ReadRecordAsync(cancellation);
        return SkipsTheStack ? record with { Deployed = record.Deployed with { Stack = null } } : record;
    }
}
