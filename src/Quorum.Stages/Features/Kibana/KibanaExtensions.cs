using Quorum.Base.Cluster;

namespace Quorum.Features.Kibana;

/// <summary>Adds the Kibana property to a provisioned cluster.</summary>
internal static class KibanaExtensions
{
    extension(ProvisionedCluster cluster)
    {
        /// <summary>Null when the cluster has no Kibana.</summary>
        public ClusterKibana? Kibana => cluster.Infra.Kibana is null ? null : new(cluster.Context, cluster);
    }
}
