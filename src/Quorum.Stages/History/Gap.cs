using Quorum.Clients.Git;
using Quorum.Cluster.Deployments;
using Quorum.Foundation;

namespace Quorum.History;

/// <summary>Why a checkout may lack something that was deployed, and how it gets that.</summary>
/// <param name="What">It completes "because".</param>
internal sealed record Gap(string What, Remedy Remedy) : Problem(What, Remedy)
{
    /// <summary>
    /// The commits of the checkout since its history parted from what is deployed, with the last common one. Whatever one of them
    /// declared, this history may take away.
    /// </summary>
    public IReadOnlyList<string> Since { get; private init; } = [];

    /// <summary>Earlier releases asked here too, so consent in a file still counts.</summary>
    public bool WasAskedBefore { get; private init; }

    /// <summary>The checkout is older than what is deployed, or nothing shows that it is not.</summary>
    public bool MayBeOlder { get; private init; }

    /// <summary>The edits were this checkout's own. It may take them back, except for the end of a login.</summary>
    public bool IsOfOwnEdits { get; private init; }

    /// <param name="isMainsWorkflow">The checkout is the main branch, which cannot pull anything.</param>
    /// <param name="then">The command that the cure ends with.</param>
    /// <returns>Null when the checkout has all of it, so that whatever it lacks was taken out on purpose.</returns>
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
                : Asked($"without git, nothing shows that this folder has {named}", $"in a clone of the repository, {then}");
        }

        if (checkout.Contains(newest.Id))
            return deployed.EditedIn is null ? null : OfEdits(deployed, checkout, isMainsWorkflow, deployed.HasItsEditsIn(root), then);

        var isOfMain = deployed is { Base: null, EditedIn: null };
        var isOlder = newest.IsNewerThan(checkout) && (isOfMain || checkout.LeadsTo(newest.Id));
        if (isOlder && (!isMainsWorkflow || checkout.LeadsTo(newest.Id) || checkout.IsShallow()))
        {
            var cure = isMainsWorkflow && isOfMain ? "to keep all of that, do nothing: the newer commit stays deployed" : Cured();
            return Asked($"{Checkout.Short(head)} is older than {named}", cure);
        }

        // A workflow with a shallow clone has no history to ask. A later commit of the main branch is the team's decision.
        if (checkout.IsShallow() && isMainsWorkflow && isOfMain) return null;

        var fork = checkout.ForkWith(newest.Id) ?? (deployed.WentBackFrom is null ? checkout.ForkWith(deployed.Base) : null);
        if (fork is null && checkout.IsShallow())
        {
            var unshallow = $"get the history (git fetch --unshallow; in a workflow, fetch-depth: 0), then {then}";
            return new($"this shallow clone does not reach {named}", unshallow) { WasAskedBefore = !isMainsWorkflow, MayBeOlder = true };
        }

        // A desk may only have failed to fetch. A workflow has fetched everything, so the history was rewritten.
        return new($"this checkout does not contain {named}", Cured())
        {
            Since = fork is not null ? [.. checkout.Changes(fork), fork] : isMainsWorkflow ? checkout.Changes(after: null) : [],
            WasAskedBefore = !isMainsWorkflow,
        };

        // Without a branch, git has nothing to pull from.
        string Cured() => (isMainsWorkflow, isOfMain, checkout.IsOnABranch()) switch
        {
            (true, _, _) => $"to keep all of that, merge {newest} into this branch; a squash will do",
            (_, false, _) => $"have {newest} merged, get the newer commits (git pull), then {then}",
            (_, _, true) => $"get the newer commits (git pull), then {then}",
            _ => $"get the newer commits (switch to your branch, and git pull), then {then}",
        };
    }

    private static Gap Asked(string why, Remedy cure) => new(why, cure) { WasAskedBefore = true, MayBeOlder = true };

    private static Gap OfEdits(DeployedCommit deployed, Checkout checkout, bool isMainsWorkflow, bool areOwn, Advice then)
    {
        areOwn &= !isMainsWorkflow;
        var cure = isMainsWorkflow
            ? "to keep all of that, have those edits committed and pushed"
            : $"have those edits committed and pushed, get them (git pull), then {then}";
        var whose = areOwn ? "this checkout" : "another checkout";
        return new($"{deployed.Commit} was last deployed with uncommitted edits or typed options of {whose}", cure)
        {
            Since = [.. checkout.Changes(deployed.Newest.Id), deployed.Newest.Id],
            WasAskedBefore = !isMainsWorkflow,
            IsOfOwnEdits = areOwn,
        };
    }
}
