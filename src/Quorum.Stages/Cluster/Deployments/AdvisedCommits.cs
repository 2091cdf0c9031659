using Quorum.Clients.Git;
using Quorum.Foundation;

namespace Quorum.Cluster.Deployments;

/// <summary>Chooses the commits that advice switches to. It names none rather than one that lacks something which is deployed.</summary>
internal sealed class AdvisedCommits(Deployed deployed, string root, MainBranch main)
{
    private readonly Checkout _checkout = new(root);

    private string? Here => main.IsWorkflowsCheckout ? null : _checkout.Head();

    /// <summary>Returns the advice while a deployment of this commit is unfinished.</summary>
    public DeployedCheckout ToFinish(DeployedCommit unfinished)
    {
        // The record of the work has only the id. The parts that it has reached know whether edits went with it.
        var reached = new[] { deployed.Tried, deployed.Stack }.Select(part => part?.Commit);
        var source = reached.FirstOrDefault(commit => commit?.Id == unfinished.Id) ?? unfinished;

        // The advice repeats the typed options, so the checkout that began the work need not have edited files.
        var commit = IsFromHere(source) ? source.Id : WithItsEdits(source);
        return new(commit, commit) { Here = Here };
    }

    /// <param name="whole">The part whose commit a deployment would repeat.</param>
    public DeployedCheckout ToRepeat(DeployedPart whole)
    {
        var stack = deployed.Stack is { Commit: not null } recorded ? recorded : whole;
        var definitions = deployed.Logins ?? deployed.Definitions;
        var hasOtherStack = !AreOfOneSource(whole, stack);
        var lacksTheRelease = hasOtherStack && ReleaseOf(stack) != ReleaseOf(whole);
        var lacksOptions = hasOtherStack && OptionsOf(whole) != stack.Content;
        var lacksTheStack = lacksTheRelease || lacksOptions || Lacks(whole, stack, "infra");

        // The stack decides the nodes' heap and roles. After a failed roll, keeping it could repeat what has failed.
        var hasFailed = deployed.Tried is not null || deployed.Rejected is not null;
        var isUnsafe = lacksTheRelease || (lacksTheStack && hasFailed) || Lacks(whole, definitions, "cluster");

        var commit = WithItsEdits(whole.Commit!);
        return new(isUnsafe ? null : commit, lacksTheStack ? WithItsEdits(stack.Commit!) : commit)
        {
            KeepsTheStack = lacksTheStack,
            HasTheStackHere = lacksTheStack && _checkout.Contains(stack.Commit!.Id),
            Here = Here,
        };
    }

    /// <summary>Returns a commit with these files that the reader can get, or null. A squash or a rebase makes another.</summary>
    public string? Available(DeployedCommit source)
    {
        var head = _checkout.Head();
        if (head is null || _checkout.IsReachable(source.Id) || source.Id == Here) return source.Id;

        // A commit of the main branch may only be missing in this clone. A workflow has fetched all, unless its clone is shallow.
        var isUnfetched = source.Base is null && _checkout.TimeOf(source.Id) is null;
        if (isUnfetched && (_checkout.IsShallow() || !main.IsWorkflowsCheckout)) return source.Id;

        return _checkout.Changes(_checkout.ForkWith(source.Base)).FirstOrDefault(commit => _checkout.FilesOf(commit) == source.Files);
    }

    /// <summary>Deployed edits are in the checkout that still has them, or in a later commit with exactly these edits.</summary>
    private string? WithItsEdits(DeployedCommit source)
    {
        if (source.EditedIn is null || (IsFromHere(source) && _checkout.IsDirty())) return Available(source);
        if (source.Edits is null) return null;

        return _checkout.Changes(after: source.Id).FirstOrDefault(commit => _checkout.EditsBetween(source.Id, commit) == source.Edits);
    }

    private bool IsFromHere(DeployedCommit source) => source.Id == Here && source.HasItsEditsIn(root);

    /// <summary>Says whether the other part may have been deployed with changes to this folder that the first one lacks.</summary>
    private bool Lacks(DeployedPart whole, DeployedPart? other, string folder)
    {
        if (whole.Commit is not { } own || other?.Commit is not { } theirs || AreOfOneSource(whole, other)) return false;

        return theirs.EditedIn is not null || !_checkout.HasChangesOf(own.Id, theirs.Id, folder);
    }

    /// <summary>Only the nodes' part records the stack's options. They also hold for another part from the same source.</summary>
    private string? OptionsOf(DeployedPart whole) =>
        deployed.Nodes is { } nodes && AreOfOneSource(whole, nodes) ? nodes.OnStack : null;

    private static bool AreOfOneSource(DeployedPart one, DeployedPart other) =>
        (one.Commit?.Id, one.Commit?.EditedIn, one.Commit?.Edits) == (other.Commit?.Id, other.Commit?.EditedIn, other.Commit?.Edits);

    /// <summary>A release before 1.3.0 records no content, and leaves the number of another release in the record.</summary>
    private static string? ReleaseOf(DeployedPart part) => part.Content is null ? null : part.Release;
}
