using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Foundation;

namespace Quorum.Features.Snapshots;

/// <summary>Provides access to the snapshots of a provisioned cluster.</summary>
internal static class SnapshotExtensions
{
    extension(ProvisionedCluster cluster)
    {
        /// <summary>Returns the snapshots of the cluster's own repository, accessed with the specified login.</summary>
        public async Task<ClusterSnapshots> SnapshotsAsync(ClusterUse use, CancellationToken cancellation)
        {
            var goal = RepositoryGoal.For(cluster.Context.Settings, cluster.Infra);
            return await cluster.OpenAsync(goal with { FormerSchedule = cluster.Context.FormerSnapshotPlan?.Primary }, use, cancellation);
        }

        /// <summary>Returns the cluster's own repository, followed by its backup repository if there is one.</summary>
        public async Task<List<ClusterSnapshots>> RepositoriesAsync(ClusterUse use, CancellationToken cancellation)
        {
            var own = await cluster.SnapshotsAsync(use, cancellation);
            if (cluster.Infra.SnapshotPlan.Bucket is null) return [own];

            var uuid = await cluster.Site.Store.ReadBootstrappedAsync(cancellation)
                ?? throw new StageException($"{cluster.Infra.ClusterName} has not formed yet, so it has no snapshots.", Advice.Deploy);
            var goal = RepositoryGoal.ForBackup(cluster.Context.Settings, cluster.Infra, uuid)!;
            goal = goal with { FormerSchedule = cluster.Context.FormerSnapshotPlan?.Backup };
            return [own, await cluster.OpenAsync(goal, use, cancellation)];
        }

        private async Task<ClusterSnapshots> OpenAsync(RepositoryGoal goal, ClusterUse use, CancellationToken cancellation) =>
            new(await cluster.ClientAsync(use, cancellation), goal, cluster.Context.Clock) { Consent = cluster.Context.Settings.Consent };
    }
}
