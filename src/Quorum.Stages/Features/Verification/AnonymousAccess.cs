using System.Net;
using System.Text.RegularExpressions;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Features.Verification;

/// <summary>Asks a node what a request without a login may do. The question itself changes nothing.</summary>
internal static partial class AnonymousAccess
{
    /// <param name="client">A client with a login, which finds a node that responds. Null while there is no node.</param>
    /// <returns>A failure if such a request may write.</returns>
    public static async Task<Reading<string>> ReadAsync(
        ProvisionedCluster cluster, ElasticsearchClient? client, CancellationToken cancellation)
    {
        if (client is null) return new Skipped("no cluster runs yet");
        if (await cluster.LoginAsync(ClusterUse.Deploy, cancellation) is not { } login) return new Skipped("the cluster has no security");

        ElasticsearchClient? anonymous = null;
        try
        {
            var node = await client.InTurnAsync("the search for a node", cancellation).FirstOrDefaultAsync(cancellation);
            anonymous = cluster.Connect(login.Anonymous, [node ?? client.Nodes[0]]);
            return Judge(await anonymous.OwnPrivilegesAsync(cancellation));
        }
        catch (ElasticsearchException failure)
        {
            var needsALogin = anonymous is not null && failure.Status == HttpStatusCode.Unauthorized;
            if (needsALogin) return "every request needs a login";

            return new Skipped($"no node could be asked: {failure.Message}");
        }
    }

    /// <summary>Any privilege that is not known to be read-only counts as a way to write.</summary>
    public static Reading<string> Judge(IReadOnlyList<string> privileges)
    {
        var writing = privileges.Where(privilege => !ReadOnlyPrivilege().IsMatch(privilege)).ToList();
        if (writing is []) return $"a request without a login may only read (its privileges: {Words.List(privileges, none: "none")})";

        return new Failed($"a request without a login may write, because it has the privileges {Words.List(writing)}");
    }

    [GeneratedRegex("""
        ^(none|(read|monitor)(_\w+)?|view_index_metadata|transport_client|cross_cluster_search
        |(cluster:monitor|indices:monitor|indices:data/read)/.*|.*/get)\z
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex ReadOnlyPrivilege();
}
