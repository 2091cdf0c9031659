using Quorum.Clients.Git;
using Quorum.Foundation;

namespace Quorum.Cluster.History;

/// <summary>Why a checkout may lack something that was deployed, and how it gets that.</summary>
/// <param name="Why">It completes "because".</param>
internal sealed record Gap(string Why, Remedy Cure)
{
    /// <param name="isMainsWorkflow">
    /// A workflow on the main branch is the team's decision, whatever desks have deployed, unless its commit is an
    /// older one.
    /// </param>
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
                : new($"without git, nothing shows that this folder has {named}", $"in a clone of the repository, {then}");
        }

        var older = newest.IsNewerThan(checkout) ? $"{Checkout.Short(head)} is older than {named}" : null;
        if (isMainsWorkflow)
            return older is null ? null : new(older, "to keep all of that, do nothing: the newer commit stays deployed");

        if (checkout.Contains(newest.Id))
            return deployed.HasItsEditsIn(root) ? null : Edited(deployed, then);

        if (older is null && checkout.IsShallow())
        {
            return new(
                $"this shallow clone does not reach {named}",
                $"get the history (git fetch --unshallow; in a workflow, fetch-depth: 0), then {then}");
        }

        // Without a branch, git has nothing to pull from.
        var pull = checkout.IsOnABranch() ? "git pull" : "switch to your branch, and git pull";
        return new(older ?? $"this checkout does not contain {named}", $"get the newer commits ({pull}), then {then}");
    }

    private static Gap Edited(DeployedCommit deployed, Advice then) => new(
        $"{deployed.Commit} was last deployed with uncommitted edits of another checkout",
        $"have those edits committed and pushed, get them (git pull), then {then}");
}
