using Quorum.Base.Clients.Git;
using Quorum.Base.Cluster.Deployments;
using Quorum.Foundation;

namespace Quorum.Features.History;

/// <summary>
/// Tells a checkout that has reverted the rolled-back changes from one that never had them. Deploying the latter must not end the rollback,
/// because a later merge or pull would then bring the changes back.
/// </summary>
internal sealed class RejectedCommits(NextDeployment next)
{
    private readonly Checkout _checkout = new(next.Wanted.Settings.Root);

    /// <summary>Returns true if the checkout never had the changes of a rolled-back deployment, and could still get them.</summary>
    public bool MayReturn() => next.Record.Deployed.Rejections.Any(MayReturn);

    private bool MayReturn(Rejection rejection)
    {
        if (rejection.Bad.Commit is not { } faulty) return false;
        if (faulty.Commit.IsNewerThan(_checkout)) return true;

        var settings = next.Wanted.Settings;
        var isJobOnMain = MainBranch.Of(settings).IsJobOnMain;
        var divergence = Divergence.Between(faulty with { NewerDeployedCommit = null }, settings.Root, isJobOnMain, Advice.Rerun);
        if (divergence is null or { IsFromOwnEdits: true } || HasHadTheChanges(rejection, divergence)) return false;
        if (_checkout.IsReachable(faulty.Id) && !_checkout.HeadContains(faulty.Id)) return true;

        // A hotfix that this clone lacks was either abandoned or not pushed yet. So that an abandoned one does not stay in effect forever,
        // its rollback lasts only until the nodes' configuration next changes. NextDeployment still refuses its changes after that.
        var isHotfix = faulty.MergeBase is not null || faulty.EditedCheckoutId is not null;
        return isHotfix && next.Record.ChangesTo(StepKind.Nodes, next.Nodes) is [];
    }

    /// <summary>Searches by content, because a squash or a rebase gives the changes another commit id.</summary>
    private bool HasHadTheChanges(Rejection rejection, Divergence divergence)
    {
        if (next.RecordedFacts.ChangesOf(rejection) is not [_, ..] changes) return false;

        using var pastConfigurations = new PastConfigurations(next.Wanted.Settings);
        var pastVersions = pastConfigurations.Read(divergence.CommitsSinceMergeBase, earlier => earlier.Nodes);
        return pastVersions.Any(version => changes.TrueForAll(change => version[change.Item] == change.To));
    }
}
