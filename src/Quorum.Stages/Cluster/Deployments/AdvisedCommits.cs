using Quorum.Clients.Git;
using Quorum.Foundation;

namespace Quorum.Cluster.Deployments;

/// <summary>
/// Chooses which commit Quorum's advice tells the user to check out. If deploying that commit would revert a deployed change, no commit is
/// recommended.
/// </summary>
internal sealed class AdvisedCommits(Deployed deployed, string root, MainBranch main)
{
    private readonly Checkout _checkout = new(root);

    private string? Here => main.IsWorkflowsCheckout ? null : _checkout.Head();

    /// <summary>Returns the commit to check out in order to finish an unfinished deployment.</summary>
    public DeployedCheckout ToFinish(DeployedCommit unfinished)
    {
        // The interrupted command saved only its commit id. Look that commit up in the deployed state of the nodes and the stack, to find
        // out whether uncommitted edits were deployed with it.
        var reached = new[] { deployed.Tried, deployed.Stack }.Select(part => part?.Commit);
        var source = reached.FirstOrDefault(commit => commit?.Id == unfinished.Id) ?? unfinished;

        // If this checkout started the deployment, recommend its current commit even if it has no uncommitted edits now. A deployment is
        // also marked as edited when it only used command-line options, and the suggested command repeats those options.
        var commit = IsFromHere(source) ? source.Id : WithItsEdits(source);
        return new(commit, commit) { Here = Here };
    }

    /// <param name="basePart">The part of the cluster, such as its nodes, whose commit should be deployed again.</param>
    public DeployedCheckout ToRepeat(DeployedPart basePart)
    {
        var stack = deployed.Stack is { Commit: not null } recorded ? recorded : basePart;
        var definitions = deployed.Logins ?? deployed.Definitions;
        var hasOtherStack = !AreOfOneSource(basePart, stack);
        var lacksTheRelease = hasOtherStack && ReleaseOf(stack) != ReleaseOf(basePart);
        var lacksOptions = hasOtherStack && OptionsOf(basePart) != stack.Content;
        var lacksTheStack = lacksTheRelease || lacksOptions || Lacks(basePart, stack, "infra");

        // A failed roll may have been caused by a change to the Pulumi stack, which sets the nodes' heap and roles. Do not recommend an
        // older commit while that stack change is still deployed, because the roll could fail again.
        var hasFailed = deployed.Tried is not null || deployed.Rejected is not null;
        var isUnsafe = lacksTheRelease || (lacksTheStack && hasFailed) || Lacks(basePart, definitions, "cluster");

        var commit = WithItsEdits(basePart.Commit!);
        return new(isUnsafe ? null : commit, lacksTheStack ? WithItsEdits(stack.Commit!) : commit)
        {
            KeepsTheStack = lacksTheStack,
            HasTheStackHere = lacksTheStack && _checkout.Contains(stack.Commit!.Id),
            Here = Here,
        };
    }

    /// <summary>
    /// Returns a commit that has the deployed files and that the user can fetch, or null. After a squash or rebase, its id differs from the
    /// deployed commit's id.
    /// </summary>
    public string? Available(DeployedCommit source)
    {
        var head = _checkout.Head();
        if (head is null || _checkout.IsReachable(source.Id) || source.Id == Here) return source.Id;

        // A commit of the main branch that is missing from this clone has probably not been fetched yet, so it is still recommended. The
        // exception is a CI job with a full clone: there, a missing commit no longer exists.
        var isUnfetched = source.Base is null && _checkout.TimeOf(source.Id) is null;
        if (isUnfetched && (_checkout.IsShallow() || !main.IsWorkflowsCheckout)) return source.Id;

        return _checkout.Changes(_checkout.MergeBaseWith(source.Base)).FirstOrDefault(commit => _checkout.FilesOf(commit) == source.Files);
    }

    /// <summary>
    /// Returns the commit that reproduces a deployment of commit X plus uncommitted edits. Returns X if the edits are still uncommitted in
    /// this checkout. Otherwise returns the later commit in which exactly these edits were committed, or null.
    /// </summary>
    private string? WithItsEdits(DeployedCommit source)
    {
        if (source.EditedIn is null || (IsFromHere(source) && _checkout.IsDirty())) return Available(source);
        if (source.Edits is null) return null;

        return _checkout.Changes(after: source.Id).FirstOrDefault(commit => _checkout.EditsBetween(source.Id, commit) == source.Edits);
    }

    private bool IsFromHere(DeployedCommit source) => source.Id == Here && source.HasItsEditsIn(root);

    /// <summary>
    /// Returns whether redeploying the commit of <paramref name="basePart"/> could revert deployed changes to a folder. For example, the
    /// nodes' commit may lack a change to infra/ that the stack (<paramref name="other"/>) already has.
    /// </summary>
    private bool Lacks(DeployedPart basePart, DeployedPart? other, string folder)
    {
        if (basePart.Commit is not { } own || other?.Commit is not { } theirs || AreOfOneSource(basePart, other)) return false;

        return theirs.EditedIn is not null || !_checkout.HasChangesOf(own.Id, theirs.Id, folder);
    }

    /// <summary>
    /// Returns the hash of the profile's infrastructure settings at the time when the nodes were deployed. Returns null if the given part
    /// of the cluster, such as the stack, was deployed from a different commit or with different edits than the nodes.
    /// </summary>
    private string? OptionsOf(DeployedPart basePart) =>
        deployed.Nodes is { } nodes && AreOfOneSource(basePart, nodes) ? nodes.OnStack : null;

    private static bool AreOfOneSource(DeployedPart one, DeployedPart other) =>
        (one.Commit?.Id, one.Commit?.EditedIn, one.Commit?.Edits) == (other.Commit?.Id, other.Commit?.EditedIn, other.Commit?.Edits);

    /// <summary>
    /// Returns the Quorum release that deployed a part of the cluster, such as its nodes. Returns null if that release was older than
    /// 1.3.0. Such releases recorded neither their number nor a content hash.
    /// </summary>
    private static string? ReleaseOf(DeployedPart part) => part.Content is null ? null : part.Release;
}
