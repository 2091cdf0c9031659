using Quorum.Pipeline;

namespace Quorum.Status;

/// <summary>Gives a cluster the reader of its status.</summary>
internal static class StatusExtensions
{
    extension(ProvisionedCluster cluster)
    {
        public ClusterStatusReader Status => new(cluster.Context, cluster);
    }
}
