using Quorum.Base.Clients.Git;
using Quorum.Foundation;

namespace Quorum.Base.Cluster.Deployments;

/// <summary>
/// Chooses the commit for advice such as "git switch --detach COMMIT, then Deploy". The commit must match what is already deployed, so that
/// a user who repairs the cluster neither deploys new changes nor reverts deployed ones.
/// </summary>
internal sealed class AdvisedCommits(Deployed deployed, string root, MainBranch main)
{
    private readonly Checkout _checkout = new(root);

    private string? CurrentCommit => main.IsWorkflowsCheckout ? null : _checkout.Head();

    /// <summary>Returns the commit to check out in order to finish an unfinished deployment.</summary>
    public DeployedCheckout CheckoutToFinish(DeployedCommit unfinished)
    {
        // The unfinished deployment may have included uncommitted edits, which are needed to finish it. Only the records of the nodes and
        // of the stack mention such edits, so prefer those records to the bare commit id.
        var recordedCommits = new[] { deployed.Tried, deployed.Stack }.Select(part => part?.Commit);
        var source = recordedCommits.FirstOrDefault(commit => commit?.Id == unfinished.Id) ?? unfinished;

        // If the deployment was started from this checkout at its current commit, the user can finish it from here. Otherwise, find a
        // commit that contains the files that were being deployed.
        var commit = IsFromThisCheckout(source) ? source.Id : FindCommitWithEdits(source);
        return new(commit, commit) { CurrentCommit = CurrentCommit };
    }

    /// <summary>Returns the commits from which the user can redeploy the cluster without introducing new changes.</summary>
    /// <param name="basePart">The record of the deployment to repeat, usually the last deployment of the nodes.</param>
    public DeployedCheckout CheckoutToRedeploy(DeployedPart basePart)
    {
        var stack = deployed.Stack is { Commit: not null } recorded ? recorded : basePart;
        var definitions = deployed.Logins ?? deployed.Definitions;
        var hasOtherStack = !HaveSameSource(basePart, stack);
        var lacksTheRelease = hasOtherStack && ReleaseOf(stack) != ReleaseOf(basePart);
        var lacksOptions = hasOtherStack && InfraOptionsHashOf(basePart) != stack.Content;
        var lacksTheStack = lacksTheRelease || lacksOptions || MayLackChanges(basePart, stack, "infra");

        // If the stack is newer than the nodes, the suggested command skips ProvisionInfra, and so keeps the newer stack. After a failed
        // roll that is unsafe, because the stack's heap size or node roles may have caused the failure.
        var hasFailed = deployed.Tried is not null || deployed.Rejected is not null;
        var isUnsafe = lacksTheRelease || (lacksTheStack && hasFailed) || MayLackChanges(basePart, definitions, "cluster");

        var commit = FindCommitWithEdits(basePart.Commit!);
        return new(isUnsafe ? null : commit, lacksTheStack ? FindCommitWithEdits(stack.Commit!) : commit)
        {
            IsStackNewer = lacksTheStack,
            HasStackCommit = lacksTheStack && _checkout.HeadContains(stack.Commit!.Id),
            CurrentCommit = CurrentCommit,
        };
    }

    /// <summary>
    /// Returns a commit that has the deployed files and that the user can fetch, or null. After a squash or rebase, its id differs from the
    /// deployed commit's id.
    /// </summary>
    public string? FindFetchableCommit(DeployedCommit source)
    {
        var head = _checkout.Head();
        if (head is null || _checkout.IsReachable(source.Id) || source.Id == CurrentCommit) return source.Id;

        // If the deployed commit was on the main branch and this clone lacks it, assume that the user can fetch it. Do not assume so in a
        // CI job with a full clone, which has already fetched everything.
        var isUnfetched = source.MergeBase is null && _checkout.TimeOf(source.Id) is null;
        if (isUnfetched && (_checkout.IsShallow() || !main.IsWorkflowsCheckout)) return source.Id;

        return _checkout.CommitsWithChanges(_checkout.MergeBaseWith(source.MergeBase))
            .FirstOrDefault(commit => _checkout.FilesHashOf(commit) == source.FilesHash);
    }

    /// <summary>
    /// Returns the commit to check out to get the deployed files, including any edits that were uncommitted at the time. Returns null if
    /// those edits are neither in this working tree nor in a later commit.
    /// </summary>
    private string? FindCommitWithEdits(DeployedCommit source)
    {
        if (source.EditedCheckoutId is null || (IsFromThisCheckout(source) && _checkout.IsDirty())) return FindFetchableCommit(source);
        if (source.EditsHash is null) return null;

        return _checkout.CommitsWithChanges(after: source.Id)
            .FirstOrDefault(commit => _checkout.EditsHashBetween(source.Id, commit) == source.EditsHash);
    }

    private bool IsFromThisCheckout(DeployedCommit source) => source.Id == CurrentCommit && source.IsReproducibleIn(root);

    /// <summary>
    /// Returns true if the commit of one deployment may lack changes that another deployment made to a folder. For example, if a run
    /// updated the stack and then failed, the nodes are still at an older commit, which lacks the changes to infra/.
    /// </summary>
    private bool MayLackChanges(DeployedPart basePart, DeployedPart? other, string folder)
    {
        if (basePart.Commit is not { } baseCommit || other?.Commit is not { } otherCommit || HaveSameSource(basePart, other)) return false;

        return otherCommit.EditedCheckoutId is not null || !_checkout.HasChangesOf(baseCommit.Id, otherCommit.Id, folder);
    }

    /// <summary>
    /// Returns the hash of the infrastructure settings that a deployment used, or null if it is unknown. The hash is read from the nodes'
    /// record, so it is known only if the nodes were deployed from the same files.
    /// </summary>
    private string? InfraOptionsHashOf(DeployedPart basePart) =>
        deployed.Nodes is { } nodes && HaveSameSource(basePart, nodes) ? nodes.OnStack : null;

    private static bool HaveSameSource(DeployedPart one, DeployedPart other) =>
        (one.Commit?.Id, one.Commit?.EditedCheckoutId, one.Commit?.EditsHash)
        == (other.Commit?.Id, other.Commit?.EditedCheckoutId, other.Commit?.EditsHash);

    /// <summary>
    /// Returns the Quorum release that deployed a part of the cluster, such as its nodes. Returns null if that release was older than
    /// 1.3.0. Such releases recorded neither their number nor a content hash.
    /// </summary>
    private static string? ReleaseOf(DeployedPart part) => part.Content is null ? null : part.Release;
}
