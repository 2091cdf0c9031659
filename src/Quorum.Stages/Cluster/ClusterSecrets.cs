using Quorum.Elasticsearch;
using Quorum.Features.Secrets;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Provisioning;
using Quorum.Secrets;

namespace Quorum.Cluster;

/// <summary>The cluster's certificates and passwords in SSM.</summary>
internal sealed class ClusterSecrets(StageContext context, InfraOutputs infra)
{
    public SecretStore Store => new(context.Aws.Ssm, Redaction.Shared, infra.KmsKeyArn);

    public SecretNames Names { get; } = new(infra.ParameterPath, infra.ClusterName);

    public ClusterMaterial Material => new(Store, Names, infra, context.Clock);

    public LoginReader Logins => new(Store, Names);

    public RescueLogin Rescue => new(Store, Names);

    /// <summary>Quorum's own users in the cluster.</summary>
    public ClusterUsers Users(Func<ClusterLogin, ElasticsearchClient> connect) =>
        new(Store, Names, Logins, connect) { HasKibana = infra.Kibana is not null };
}
