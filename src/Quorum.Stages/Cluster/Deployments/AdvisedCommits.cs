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
        // An unfinished command records only its commit id. Prefer the entry for that commit in the nodes' or the stack's deployment
        // record, which also shows whether uncommitted edits were deployed.
        var reached = new[] { deployed.Tried, deployed.Stack }.Select(part => part?.Commit);
        var source = reached.FirstOrDefault(commit => commit?.Id == unfinished.Id) ?? unfinished;

        // A deployment with command-line options is recorded like one with uncommitted edits. The advice repeats those options, so the
        // checkout that started the deployment can finish it even if that checkout has no uncommitted files.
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

        // The stack sets the nodes' heap and roles, so a stack change may be why a roll failed. In that case, deploying an older commit on
        // the current stack could fail again.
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

        // If this clone lacks a commit of the main branch, assume that the user can still fetch it. Only a workflow with a full clone can
        // be sure that the commit no longer exists.
        var isUnfetched = source.Base is null && _checkout.TimeOf(source.Id) is null;
        if (isUnfetched && (_checkout.IsShallow() || !main.IsWorkflowsCheckout)) return source.Id;

        return _checkout.Changes(_checkout.MergeBaseWith(source.Base)).FirstOrDefault(commit => _checkout.FilesOf(commit) == source.Files);
    }

    /// <summary>
    /// Returns the commit to check out for a deployment that included uncommitted edits. This is the deployed commit if this checkout still
    /// has the edits, and otherwise a later commit that adds exactly these edits.
    /// </summary>
    private string? WithItsEdits(DeployedCommit source)
    {
        if (source.EditedIn is null || (IsFromHere(source) && _checkout.IsDirty())) return Available(source);
        if (source.Edits is null) return null;

        return _checkout.Changes(after: source.Id).FirstOrDefault(commit => _checkout.EditsBetween(source.Id, commit) == source.Edits);
    }

    private bool IsFromHere(DeployedCommit source) => source.Id == Here && source.HasItsEditsIn(root);

    /// <summary>
    /// Returns whether <paramref name="other"/> may have been deployed with changes to the folder that the commit of
    /// <paramref name="basePart"/> lacks.
    /// </summary>
    private bool Lacks(DeployedPart basePart, DeployedPart? other, string folder)
    {
        if (basePart.Commit is not { } own || other?.Commit is not { } theirs || AreOfOneSource(basePart, other)) return false;

        return theirs.EditedIn is not null || !_checkout.HasChangesOf(own.Id, theirs.Id, folder);
    }

    /// <summary>
    /// Returns the hash of the stack options in the checkout that deployed a part of the cluster. Quorum records this hash only for the
    /// nodes, so the result is null unless the part was deployed from the same commit and edits as the nodes.
    /// </summary>
    private string? OptionsOf(DeployedPart basePart) =>
        deployed.Nodes is { } nodes && AreOfOneSource(basePart, nodes) ? nodes.OnStack : null;

    private static bool AreOfOneSource(DeployedPart one, DeployedPart other) =>
        (one.Commit?.Id, one.Commit?.EditedIn, one.Commit?.Edits) == (other.Commit?.Id, other.Commit?.EditedIn, other.Commit?.Edits);

    /// <summary>
    /// Returns the Quorum release that deployed a part of the cluster. Returns null if the part has no content hash, which means that a
    /// release before 1.3.0 deployed it and left the recorded release number out of date.
    /// </summary>
    private static string? ReleaseOf(DeployedPart part) => part.Content is null ? null : part.Release;
}
