using Quorum.Clients.Git;
using Quorum.Cluster.Deployments;
using Quorum.Foundation;
using Quorum.History;
using Quorum.Infra;
using Quorum.Pipeline;
using Quorum.Roll.Points;
using Quorum.Settings;

namespace Quorum.Roll.Back;

/// <summary>Records the changes that a deployment applies to the nodes and to Kibana.</summary>
internal sealed class NodeJournal(ProvisionedCluster cluster)
{
    private DeployedStore Store => cluster.Context.Deployed;

    private QuorumSettings Settings => cluster.Context.Settings;

    /// <summary>Records the attempt, runs the roll, and records its success.</summary>
    public async Task<StageRun<RolledCluster>> RecordAsync(
        NextDeployment next, Func<Task<StageRun<RolledCluster>>> roll, CancellationToken cancellation)
    {
        await Store.ChangeAsync(now => Trying(now, next), cancellation);
        var rolled = await roll();
        await FinishAsync(Arrived, rolled.Value, cancellation, deployed => deployed.Nodes);
        return rolled;

        DeploymentRecord Arrived(DeploymentRecord now)
        {
            var nodes = Store.Own(next.Content, next.Nodes, now.Deployed.Nodes) with { OnStack = PartContent.OfStack(Settings) };
            var keepsRollback = next.Rollback is { Holds: false } && Lacks(now.Deployed.Rejected?.Commit);
            return now.Replacing(now.Deployed.Nodes, next.Nodes).WithNodes(nodes, keepsRollback);
        }
    }

    /// <summary>
    /// Records what is deployed after a roll. Also adds the nodes' image and the versions of their secure settings to the deployment
    /// history.
    /// </summary>
    public async Task FinishAsync(
        Func<DeploymentRecord, DeploymentRecord> step, RolledCluster rolled, CancellationToken cancellation,
        Func<Deployed, DeployedPart?>? mirrored = null)
    {
        await Store.ChangeAsync(now => WithTheRoll(step(now)), cancellation, mirrored);
        if (Store.Entry is not { Result: null }) return;

        var running = (await new RevisionStore(cluster).PresentAsync(cancellation)).Values.FirstOrDefault();
        await Store.AmendAsync(entry => entry with { Image = running?.Image, Secrets = running?.Secrets }, cancellation);

        // A retry of a failed deployment may have nothing left to change. It still gets a history entry, to show that it succeeded.
        DeploymentRecord WithTheRoll(DeploymentRecord next) => next.History.Deployments switch
        {
            _ when rolled.Report is { Touched.Count: > 0 and var count } => next.Listing($"{Words.Count(count, "slot")} restarted"),
            [.., { IsCompleted: false }] => next.Listing(),
            _ => next,
        };
    }

    public Task NoteKibanaAsync(CancellationToken cancellation) => Store.ChangeAsync(
        now =>
        {
            var (before, files) = (now.Deployed.Kibana, cluster.Context.Wanted.Kibana);
            return now.Replacing(before, files) with { Deployed = now.Deployed with { Kibana = Store.Own(files.Id, files, before) } };
        },
        cancellation);

    private DeploymentRecord Trying(DeploymentRecord now, NextDeployment next)
    {
        var nodes = now.Deployed.Nodes;
        var tried = next.Content == nodes?.Content ? null : Store.Own(next.Content, next.Nodes, nodes);
        if (nodes?.Release is { } release && release != QuorumRelease.Own) now = now.Listing($"Quorum {release} → {QuorumRelease.Own}");

        return now.Replacing(nodes, next.Nodes) with { Deployed = now.Deployed with { Tried = tried, IsRollingBack = false } };
    }

    /// <summary>
    /// Returns true if the checkout's git history lacks the faulty commit that was rolled back, for example because the checkout is older.
    /// Quorum must then keep blocking the faulty change, because the next deployment from an up-to-date checkout would bring it back.
    /// </summary>
    private bool Lacks(DeployedCommit? rejected)
    {
        if (rejected is null) return false;

        var checkout = new Checkout(Settings.Root);
        var isOnAnotherBranch = !MainBranch.Of(Settings).IsCheckedOut && rejected.Base is null && checkout.IsReachable(rejected.Id);
        return rejected.Commit.IsNewerThan(checkout) || (isOnAnotherBranch && !checkout.Contains(rejected.Id));
    }
}
