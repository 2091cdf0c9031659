using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Secrets;

namespace Quorum.Snapshots;

/// <summary>Gives a cluster its snapshots.</summary>
internal static class SnapshotExtensions
{
    extension(ProvisionedCluster cluster)
    {
        /// <summary>Returns the cluster's snapshots, as this user may see them.</summary>
        public async Task<ClusterSnapshots> SnapshotsAsync(ClusterUse use, CancellationToken cancellation)
        {
            var goal = RepositoryGoal.For(cluster.Context.Settings, cluster.Infra);
            return new(await cluster.ClientAsync(use, cancellation), goal, cluster.Context.Clock);
        }

        /// <summary>Returns the snapshots of the cluster's own repository, and then those of the second one if it has one.</summary>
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
