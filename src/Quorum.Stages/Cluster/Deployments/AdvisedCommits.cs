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
        // The record of unfinished work has only the commit id. The records of the nodes and the stack also show whether uncommitted edits
        // were deployed.
        var reached = new[] { deployed.Tried, deployed.Stack }.Select(part => part?.Commit);
        var source = reached.FirstOrDefault(commit => commit?.Id == unfinished.Id) ?? unfinished;

        // The checkout that started the deployment can finish it even without edited files, because the advice repeats the command-line
        // options.
        var commit = IsFromHere(source) ? source.Id : WithItsEdits(source);
        return new(commit, commit) { Here = Here };
    }

    /// <param name="basePart">The deployed part whose commit should be deployed again.</param>
    public DeployedCheckout ToRepeat(DeployedPart basePart)
    {
        var stack = deployed.Stack is { Commit: not null } recorded ? recorded : basePart;
        var definitions = deployed.Logins ?? deployed.Definitions;
        var hasOtherStack = !AreOfOneSource(basePart, stack);
        var lacksTheRelease = hasOtherStack && ReleaseOf(stack) != ReleaseOf(basePart);
        var lacksOptions = hasOtherStack && OptionsOf(basePart) != stack.Content;
        var lacksTheStack = lacksTheRelease || lacksOptions || Lacks(basePart, stack, "infra");

        // After a failed roll, keeping the current stack could repeat the failure, because the stack determines the nodes' heap and roles.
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

        // A missing commit of the main branch may simply not be fetched yet. That is ruled out only in a workflow with a full clone.
        var isUnfetched = source.Base is null && _checkout.TimeOf(source.Id) is null;
        if (isUnfetched && (_checkout.IsShallow() || !main.IsWorkflowsCheckout)) return source.Id;

        return _checkout.Changes(_checkout.MergeBaseWith(source.Base)).FirstOrDefault(commit => _checkout.FilesOf(commit) == source.Files);
    }

    /// <summary>
    /// Finds the uncommitted edits that were deployed. Returns the original commit if this checkout still has the edits, and otherwise a
    /// later commit that contains exactly these edits.
    /// </summary>
    private string? WithItsEdits(DeployedCommit source)
    {
        if (source.EditedIn is null || (IsFromHere(source) && _checkout.IsDirty())) return Available(source);
        if (source.Edits is null) return null;

        return _checkout.Changes(after: source.Id).FirstOrDefault(commit => _checkout.EditsBetween(source.Id, commit) == source.Edits);
    }

    private bool IsFromHere(DeployedCommit source) => source.Id == Here && source.HasItsEditsIn(root);

    /// <summary>Returns whether the second part may include changes to this folder that are missing from the first part's commit.</summary>
    private bool Lacks(DeployedPart basePart, DeployedPart? other, string folder)
    {
        if (basePart.Commit is not { } own || other?.Commit is not { } theirs || AreOfOneSource(basePart, other)) return false;

        return theirs.EditedIn is not null || !_checkout.HasChangesOf(own.Id, theirs.Id, folder);
    }

    /// <summary>
    /// Returns the hash of the stack options that a part was deployed with. Only the nodes' record stores this hash, so it is known only
    /// for parts with the same commit and edits as the nodes.
    /// </summary>
    private string? OptionsOf(DeployedPart basePart) =>
        deployed.Nodes is { } nodes && AreOfOneSource(basePart, nodes) ? nodes.OnStack : null;

    private static bool AreOfOneSource(DeployedPart one, DeployedPart other) =>
        (one.Commit?.Id, one.Commit?.EditedIn, one.Commit?.Edits) == (other.Commit?.Id, other.Commit?.EditedIn, other.Commit?.Edits);

    /// <summary>
    /// Returns the Quorum release that deployed a part, or null for a release before 1.3.0. Those releases record no content hash and do
    /// not update the release number.
    /// </summary>
    private static string? ReleaseOf(DeployedPart part) => part.Content is null ? null : part.Release;
}
