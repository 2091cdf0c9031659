using Quorum.Base.Clients.Git;
using Quorum.Base.Cluster.Deployments;
using Quorum.Foundation;

namespace Quorum.Features.History;

/// <summary>The reason why a checkout may lack changes that were deployed, with advice on how to get those changes.</summary>
/// <param name="What">The reason, as a clause that can follow the word "because".</param>
internal sealed record Divergence(string What, Remedy Remedy) : Problem(What, Remedy)
{
    private static readonly ShellCommand GitPull = ShellCommand.Of("git pull");

    /// <summary>
    /// The checkout's commits from its merge base with the deployed commit onward. They show which removals are intended. For example, if
    /// one of them declares a user that the checkout no longer has, Deploy disables that user without asking for confirmation.
    /// </summary>
    public IReadOnlyList<string> CommitsSinceMergeBase { get; private init; } = [];

    /// <summary>Whether the checkout is, or could be, older than the deployed commit.</summary>
    public bool MayBeOlder { get; private init; }

    /// <summary>
    /// Whether the last deployment included uncommitted edits from this same checkout. Reverting such edits needs no confirmation, unless
    /// that would re-enable a disabled user.
    /// </summary>
    public bool IsFromOwnEdits { get; private init; }

    /// <summary>Returns the reason why the checkout may lack deployed changes, or null if it has them all.</summary>
    /// <param name="isMainWorkflow">Whether this run is a GitHub workflow on the main branch.</param>
    /// <param name="nextCommand">The command that the user should run after getting the missing changes.</param>
    public static Divergence? Between(DeployedCommit deployed, string root, bool isMainWorkflow, Advice nextCommand)
    {
        var checkout = new Checkout(root);
        var newest = deployed.Newest;
        var commitText = deployed.NewerDeployedCommit is null
            ? $"{newest}, the commit that was last deployed"
            : $"{newest}, the newest commit that was deployed";

        var head = checkout.Head();
        if (head is null)
        {
            if (checkout.FindGitRefusal() is { } refusal) return FromGitError(refusal);

            return isMainWorkflow
                ? null
                : PossiblyOlder(
                    $"this folder has no git history, so Quorum cannot tell whether it includes {commitText}",
                    $"in a clone of the repository, {nextCommand}");
        }

        if (checkout.HeadContains(newest.Id))
            return deployed.EditedCheckoutId is null
                ? null
                : ForDeployedEdits(deployed, checkout, isMainWorkflow, deployed.IsReproducibleIn(root), nextCommand);

        var isFromMain = deployed is { MergeBase: null, EditedCheckoutId: null };
        var isOlder = newest.IsNewerThan(checkout) && (isFromMain || checkout.IsHeadAncestorOf(newest.Id));
        if (isOlder && (!isMainWorkflow || checkout.IsHeadAncestorOf(newest.Id) || checkout.IsShallow()))
        {
            var fix = isMainWorkflow && isFromMain
                ? "to keep the deployed changes, do nothing: the newer commit stays deployed"
                : UpdateAdvice();
            return PossiblyOlder($"commit {Checkout.ShortId(head)} is older than {commitText}", fix);
        }

        // A shallow clone cannot prove that it contains the deployed commit. Assume that it does if both commits are from the main branch:
        // a checkout with an older commit date was already caught above.
        if (checkout.IsShallow() && isMainWorkflow && isFromMain) return null;

        var mergeBase = checkout.MergeBaseWith(newest.Id)
            ?? (deployed.NewerDeployedCommit is null ? checkout.MergeBaseWith(deployed.MergeBase) : null);
        if (mergeBase is null && checkout.IsShallow())
        {
            var unshallowAdvice =
                $"get the history ({ShellCommand.Of("git fetch --unshallow")}; in a workflow, fetch-depth: 0), then {nextCommand}";
            return PossiblyOlder($"this clone is shallow and lacks {commitText}", unshallowAdvice);
        }

        // On a workstation, the deployed commit may just not have been fetched. A workflow fetches everything, so there a missing commit
        // means that the history was rewritten.
        var diverged = new Divergence($"this checkout does not contain {commitText}", UpdateAdvice());
        return mergeBase is not null || isMainWorkflow ? diverged.WithCommitsToSearch(checkout, mergeBase) : diverged;

        // Container jobs often run where git refuses to work. They are trusted as long as only commits of the main branch are deployed.
        Divergence? FromGitError(Problem cause)
        {
            var hasForeignEdits = isMainWorkflow ? deployed.EditedCheckoutId is not null : !deployed.IsReproducibleIn(root);
            var mayBeAHotfix = hasForeignEdits || deployed.MergeBase is not null;
            if (isMainWorkflow && !mayBeAHotfix) return null;

            var why = $"{cause.What}, so Quorum cannot tell whether it includes {commitText}";
            return new(why, cause.Remedy.Then($"then {nextCommand}")) { MayBeOlder = !mayBeAHotfix };
        }

        // With a detached HEAD, git pull does not work.
        string UpdateAdvice() => (isMainWorkflow, isFromMain, checkout.IsOnABranch()) switch
        {
            (true, _, _) => $"to keep the deployed changes, merge {newest} into this branch "
                + $"(Quorum also recognises the changes after a squash merge)",
            (_, false, _) => $"have commit {newest} merged into the main branch, get the newer commits ({GitPull}), then {nextCommand}",
            (_, _, true) => $"get the newer commits ({GitPull}), then {nextCommand}",
            _ => $"get the newer commits (switch to your branch, and {GitPull}), then {nextCommand}",
        };
    }

    private static Divergence PossiblyOlder(string why, Remedy fix) => new(why, fix) { MayBeOlder = true };

    private static Divergence ForDeployedEdits(
        DeployedCommit deployed, Checkout checkout, bool isMainWorkflow, bool areOwnEdits, Advice nextCommand)
    {
        areOwnEdits &= !isMainWorkflow;
        var fix = isMainWorkflow
            ? "to keep the deployed changes, ask whoever deployed them to commit and push them (options go in the profile)"
            : $"have the deployed changes committed and pushed (options go in the profile), get them ({GitPull}), then {nextCommand}";
        var checkoutLabel = areOwnEdits ? "this checkout" : "another checkout";
        var why = $"it could undo changes that are deployed but not in git. "
            + $"The last deployment ran from {checkoutLabel} at commit {deployed.Commit}, with uncommitted edits or command-line options "
            + "(ignored files and environment variables count too)";
        return new Divergence(why, fix) { IsFromOwnEdits = areOwnEdits }.WithCommitsToSearch(checkout, deployed.Newest.Id);
    }

    /// <param name="oldestCommit">The oldest commit to search, or null for the whole history.</param>
    private Divergence WithCommitsToSearch(Checkout checkout, string? oldestCommit)
    {
        var commits = checkout.CommitsWithChanges(after: oldestCommit, max: Checkout.MaxCommitsToSearch + 1);
        var limitNote = $". Quorum searched only the newest {Checkout.MaxCommitsToSearch} commits that changed the cluster's files, "
            + "so an older one may have the deployed changes";
        return this with
        {
            What = commits.Length > Checkout.MaxCommitsToSearch ? What + limitNote : What,
            CommitsSinceMergeBase = [.. commits.Take(Checkout.MaxCommitsToSearch).Append(oldestCommit).OfType<string>()],
        };
    }
}
