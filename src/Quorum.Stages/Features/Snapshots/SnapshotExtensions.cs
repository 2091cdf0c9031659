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
            return new(await cluster.ClientAsync(use, cancellation), goal, cluster.Context.Clock);
        }

        /// <summary>Returns the cluster's own repository, followed by its backup repository if there is one.</summary>
        public async Task<List<ClusterSnapshots>> RepositoriesAsync(ClusterUse use, CancellationToken cancellation)
        {
            var own = await cluster.SnapshotsAsync(use, cancellation);
            if (cluster.Infra.SnapshotPlan.Bucket is null) return [own];

            var uuid = await cluster.Site.Store.ReadBootstrappedAsync(cancellation)
                ?? throw new StageException($"{cluster.Infra.ClusterName} has not formed yet, so it has no snapshots.", Advice.Deploy);
            var goal = RepositoryGoal.ForBackup(cluster.Context.Settings, cluster.Infra, uuid)!;
            return [own, new(await cluster.ClientAsync(use, cancellation), goal, cluster.Context.Clock)];
        }
    }
}
