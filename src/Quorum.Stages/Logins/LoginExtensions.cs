using Quorum.Cluster.Security;
using Quorum.Elasticsearch;
using Quorum.Secrets;

namespace Quorum.Logins;

internal static class LoginExtensions
{
    extension(ClusterSecrets secrets)
    {
        public ClusterUsers Users(Func<ClusterLogin, ElasticsearchClient> connect) =>
            new(secrets.Store, secrets.Names, secrets.Logins, connect) { HasKibana = secrets.Infra.Kibana is not null };
    }
}
