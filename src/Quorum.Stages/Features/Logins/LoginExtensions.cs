using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster.Security;

namespace Quorum.Features.Logins;

internal static class LoginExtensions
{
    extension(ClusterSecrets secrets)
    {
        public ClusterUsers Users(Func<ClusterLogin, ElasticsearchClient> connect) =>
            new(secrets.Store, secrets.Names, secrets.Logins, connect) { HasKibana = secrets.Infra.Kibana is not null };
    }
}
