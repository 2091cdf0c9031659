using Quorum.Pipeline;

namespace Quorum.Kibana;

/// <summary>Gives a cluster its Kibana.</summary>
internal static class KibanaExtensions
{
    extension(ProvisionedCluster cluster)
    {
        /// <summary>Null when the cluster has none.</summary>
        public ClusterKibana? Kibana => cluster.Infra.Kibana is null ? null : new(cluster.Context, cluster);
    }
}
