using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Foundation;

namespace Quorum.Features.Certificates;

/// <summary>Extension members for reading, creating and renewing a cluster's certificates.</summary>
internal static class CertificateExtensions
{
    extension(ProvisionedCluster cluster)
    {
        public CertificateReader Certificates =>
            new(cluster.Site, cluster.Context.EcsCluster, cluster.Secrets.Store, cluster.Secrets.Names, cluster.Context.Clock);

        public CertificateRenewal Renewal(IProgress<StageProgress> progress) =>
            new(cluster.Certificates, cluster.Secrets.Material, cluster.Secrets.Store, cluster.Secrets.Names, cluster.Context.Clock)
            {
                Progress = progress,
                CasChanged = cluster.ForgetLogins,
            };
    }

    extension(ClusterSecrets secrets)
    {
        public ClusterMaterial Material => new(secrets.Store, secrets.Names, secrets.Infra, secrets.Clock);

        public HttpsChoice Https => new(secrets.Store, secrets.Names, secrets.Infra, secrets.Clock);
    }
}
