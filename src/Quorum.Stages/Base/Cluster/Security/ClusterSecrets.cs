using Quorum.Base.Clients.Aws;
using Quorum.Base.Running;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;

namespace Quorum.Base.Cluster.Security;

/// <summary>The cluster's certificates and passwords in SSM.</summary>
internal sealed class ClusterSecrets(StageContext context, InfraOutputs infra)
{
    public InfraOutputs Infra => infra;

    public IClock Clock => context.Clock;

    public SecretStore Store => new(context.Aws.Ssm, Redaction.Shared, infra.KmsKeyArn);

    public SecretNames Names { get; } = new(infra.ParameterPath, infra.ClusterName);

    public LoginReader Logins => new(Store, Names);

    public RescueLogin Rescue => new(Store, Names);
}
