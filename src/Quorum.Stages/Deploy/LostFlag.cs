using Quorum.Certificates;
using Quorum.Clients.Aws;
using Quorum.Cluster;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Rollout;
using Quorum.Secrets;
using Quorum.Stack.Company;

namespace Quorum.Deploy;

/// <summary>
/// Reads a deleted <c>bootstrapped</c> back from the nodes. Without it, a cluster with data would count as a new one,
/// and a node on an empty volume might form a second cluster.
/// </summary>
internal sealed class LostFlag(StageContext context, IProgress<StageProgress> progress)
{
    private string Name => TaskSecrets.BootstrappedParameter(context.Settings.ParameterPath);

    /// <summary>Every changing command begins with this. One that needs the flag refuses by itself.</summary>
    public async Task TryReadBackAsync(CancellationToken cancellation)
    {
        try
        {
            if (await context.Aws.Ssm.FindAsync(Name, cancellation) is not null) return;

            // The parameter is made before the first service, and deleted after the last.
            var services = await context.EcsCluster.ServicesAsync(cancellation);
            var hasSlots = services.Any(service => ForeignThings.IsOurs(service, context.Settings.ClusterName));
            if (hasSlots) await ReadBackAsync(await context.FindClusterAsync(cancellation), cancellation);
        }
        catch (Exception unread) when (unread is StageException or TransientPortException or RefusedPortException)
        {
            // The command may be the one that mends the way to the nodes.
        }
    }

    /// <exception cref="StageException">No node tells its cluster, or the nodes do not agree.</exception>
    public async Task ReadBackAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        var uuids = await AskNodesAsync(cluster, cancellation);
        if (uuids is not [var uuid]) throw Unknown(uuids);

        await context.Store.WriteBootstrappedAsync(uuid, cancellation);
        cluster.ForgetLogins();
        progress.Report(new("bootstrapped", "read back from the cluster", Detail: uuid));
    }

    private StageException Unknown(List<string> uuids)
    {
        var why = uuids is [] ? "no node tells which cluster it is in" : $"the nodes name {Words.List(uuids)}";
        return new(
            $"The SSM parameter {Name} is missing, and cannot be read back: {why}.",
            $"store the cluster's UUID: aws ssm put-parameter --type String --name {Name} --value UUID, "
                + $"then {Advice.Again}\n"
                + $"the nodes log it as cluster.uuid ({Advice.Logs}); "
                + $"if the cluster has never formed, the value is {TaskSecrets.NotBootstrapped}");
    }

    private static async Task<List<string>> AskNodesAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        var nodes = await cluster.NodesAsync(cancellation);
        foreach (var login in await LoginsAsync(cluster, cancellation))
        {
            var answers = await Task.WhenAll(nodes.Select(node => AskAsync(cluster.Connect(login, [node]))));
            List<string> uuids = [.. answers.OfType<string>().Distinct()];
            if (uuids.Count > 0) return uuids;
        }

        return [];

        async Task<string?> AskAsync(ElasticsearchClient node)
        {
            try
            {
                var root = await node.RootAsync(cancellation);
                return root.Formed ? root.ClusterUuid : null;
            }
            catch (ElasticsearchException)
            {
                return null;
            }
        }
    }

    /// <summary>Any of these passwords may be lost too. A cluster without security has the login null.</summary>
    private static async Task<List<ClusterLogin?>> LoginsAsync(
        ProvisionedCluster cluster, CancellationToken cancellation)
    {
        var store = cluster.Secrets.Store;
        var names = cluster.Secrets.Names;
        if (await cluster.Secrets.Material.StateAsync(cancellation) is null) return [null];

        var cas = await store.ReadAsync(names.TrustedCas, cancellation);
        if (cas is null) return [];

        await cluster.Connections.ChooseWayAsync(cancellation);
        var password = await store.ReadAsync(names.ElasticPassword, cancellation);
        var superuser = new ClusterLogin(
            LoginReader.Superuser, names.ElasticPassword, names.TrustedCas, cas, password ?? "");
        var rescue = await cluster.Secrets.Rescue.ReadAsync(superuser, cancellation);

        List<ClusterLogin?> logins = password is null ? [] : [superuser];
        if (rescue is not null) logins.Add(rescue);
        return logins;
    }
}
