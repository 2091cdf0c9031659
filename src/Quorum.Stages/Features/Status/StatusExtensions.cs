using Quorum.Base.Cluster;

namespace Quorum.Features.Status;

/// <summary>Provides the status reader for a provisioned cluster.</summary>
internal static class StatusExtensions
{
    extension(ProvisionedCluster cluster)
    {
        public ClusterStatusReader Status => new(cluster.Context, cluster);
    }
}
