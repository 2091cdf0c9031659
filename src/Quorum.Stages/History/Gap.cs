using Quorum.Clients.Git;
using Quorum.Cluster.Deployments;
using Quorum.Foundation;

namespace Quorum.History;

/// <summary>The reason why a checkout may lack changes that were deployed, with advice on how to get those changes.</summary>
/// <param name="What">The reason, as a clause that can follow the word "because".</param>
internal sealed record Gap(string What, Remedy Remedy) : Problem(What, Remedy)
{
    /// <summary>
    /// The checkout's commits, starting at its merge base with the deployed commit. If an item existed in one of these commits and is now
    /// gone, it was deleted on purpose, and Deploy removes it without asking for confirmation.
    /// </summary>
    public IReadOnlyList<string> Since { get; private init; } = [];

    /// <summary>
    /// Whether the user may confirm the deployment in a parameters file instead of on the command line. For compatibility, this is allowed
    /// in the cases where older Quorum releases already asked for confirmation.
    /// </summary>
    public bool WasAskedBefore { get; private init; }

    /// <summary>Whether the checkout is, or could be, older than the deployed commit.</summary>
    public bool MayBeOlder { get; private init; }

    /// <summary>
    /// Whether the last deployment included uncommitted edits from this same checkout. Reverting such edits needs no confirmation, unless
    /// that would re-enable a disabled user.
    /// </summary>
    public bool IsOfOwnEdits { get; private init; }

    /// <param name="isMainsWorkflow">Whether a workflow is running on the main branch, where git pull would not help.</param>
    /// <param name="then">The command that the user should run after getting the missing changes.</param>
    /// <returns>Null if the checkout's history contains everything that was deployed, so every removal is deliberate.</returns>
    public static Gap? Between(DeployedCommit deployed, string root, bool isMainsWorkflow, Advice then)
    {
        var checkout = new Checkout(root);
        var newest = deployed.Newest;
        var named = deployed.WentBackFrom is null
            ? $"{newest}, the commit that was last deployed"
            : $"{newest}, the newest commit that was deployed";

        var head = checkout.Head();
        if (head is null)
        {
            return isMainsWorkflow
                ? null
                : PossiblyOlder(
                    $"this folder has no git history to show that it is up to date with {named}",
                    $"in a clone of the repository, {then}");
        }

        if (checkout.Contains(newest.Id))
            return deployed.EditedIn is null ? null : OfEdits(deployed, checkout, isMainsWorkflow, deployed.HasItsEditsIn(root), then);

        var isOfMain = deployed is { Base: null, EditedIn: null };
        var isOlder = newest.IsNewerThan(checkout) && (isOfMain || checkout.LeadsTo(newest.Id));
        if (isOlder && (!isMainsWorkflow || checkout.LeadsTo(newest.Id) || checkout.IsShallow()))
        {
            var fix = isMainsWorkflow && isOfMain
                ? "to keep the deployed changes, do nothing: the newer commit stays deployed"
                : UpdateAdvice();
            return PossiblyOlder($"commit {Checkout.Short(head)} is older than {named}", fix);
        }

        // A shallow clone has no history to compare, so trust a workflow that deploys a newer commit of the main branch.
        if (checkout.IsShallow() && isMainsWorkflow && isOfMain) return null;

        var fork = checkout.MergeBaseWith(newest.Id) ?? (deployed.WentBackFrom is null ? checkout.MergeBaseWith(deployed.Base) : null);
        if (fork is null && checkout.IsShallow())
        {
            var unshallow = $"get the history (git fetch --unshallow; in a workflow, fetch-depth: 0), then {then}";
            return new($"this clone is shallow and lacks {named}", unshallow) { WasAskedBefore = !isMainsWorkflow, MayBeOlder = true };
        }

        // On a workstation, the deployed commit may just not have been fetched. A workflow fetches everything, so there a missing commit
        // means that the history was rewritten.
        return new($"this checkout does not contain {named}", UpdateAdvice())
        {
            Since = fork is not null ? [.. checkout.Changes(fork), fork] : isMainsWorkflow ? checkout.Changes(after: null) : [],
            WasAskedBefore = !isMainsWorkflow,
        };

        // With a detached HEAD, git pull does not work.
        string UpdateAdvice() => (isMainsWorkflow, isOfMain, checkout.IsOnABranch()) switch
        {
            (true, _, _) => $"to keep the deployed changes, merge {newest} into this branch; a squash merge also works",
            (_, false, _) => $"have commit {newest} merged into the main branch, get the newer commits (git pull), then {then}",
            (_, _, true) => $"get the newer commits (git pull), then {then}",
            _ => $"get the newer commits (switch to your branch, and git pull), then {then}",
        };
    }

    private static Gap PossiblyOlder(string why, Remedy fix) => new(why, fix) { WasAskedBefore = true, MayBeOlder = true };

    private static Gap OfEdits(DeployedCommit deployed, Checkout checkout, bool isMainsWorkflow, bool areOwn, Advice then)
    {
        areOwn &= !isMainsWorkflow;
        var fix = isMainsWorkflow
            ? "to keep the deployed changes, have those edits committed and pushed"
            : $"have those edits committed and pushed, get them (git pull), then {then}";
        var whose = areOwn ? "this checkout" : "another checkout";
        var why = $"the last deployment ran from {whose}, "
            + $"with uncommitted edits or command-line options on top of commit {deployed.Commit}";
        return new(why, fix)
        {
            Since = [.. checkout.Changes(deployed.Newest.Id), deployed.Newest.Id],
            WasAskedBefore = !isMainsWorkflow,
            IsOfOwnEdits = areOwn,
        };
    }
}
