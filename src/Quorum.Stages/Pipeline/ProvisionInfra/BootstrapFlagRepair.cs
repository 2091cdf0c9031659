using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Running;
using Quorum.Base.Stack.Company;
using Quorum.Features.Certificates;
using Quorum.Foundation;

namespace Quorum.Pipeline.ProvisionInfra;

/// <summary>
/// Recreates the SSM parameter <c>bootstrapped</c> if it was deleted, using the cluster UUID that the nodes report. The parameter records
/// that the cluster has formed. Without it, a node on an empty volume might form a second cluster.
/// </summary>
internal sealed class BootstrapFlagRepair(StageContext context, IProgress<StageProgress> progress)
{
    private string Name => TaskSecrets.BootstrappedParameter(context.Settings.ParameterPath);

    /// <summary>
    /// Tries to recreate the SSM parameter <c>bootstrapped</c> if it is missing. Every command that makes changes calls this first.
    /// Failures are ignored, because commands that need the parameter check for it themselves.
    /// </summary>
    public async Task TryRestoreAsync(CancellationToken cancellation)
    {
        try
        {
            if (await context.Aws.Ssm.FindAsync(Name, cancellation) is not null) return;

            // The SSM parameter "bootstrapped" is missing. That is normal before the first deployment and after Destroy, so recreate it
            // only if the cluster has ECS services.
            var services = await context.EcsCluster.ServicesAsync(cancellation);
            var hasSlots = services.Any(service => ForeignResources.IsOurs(service, context.Settings.ClusterName));
            if (hasSlots) await RestoreAsync(await context.FindClusterAsync(cancellation), cancellation);
        }
        catch (Exception failure) when (failure.IsRemoteFailure)
        {
            // Let the user's command continue even though the SSM parameter could not be recreated. If the nodes are unreachable, that
            // command may be the one that brings them back.
        }
    }

    /// <exception cref="StageException">No node reports a cluster UUID, or the nodes report different UUIDs.</exception>
    public async Task RestoreAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        var uuids = await QueryNodesAsync(cluster, cancellation);
        if (uuids is not [var uuid]) throw UnknownUuidError(uuids);

        await context.Store.WriteBootstrappedAsync(uuid, cancellation);
        cluster.ForgetLogins();
        progress.Report(new("bootstrapped", "restored from the cluster's UUID", Detail: uuid));
    }

    private StageException UnknownUuidError(List<string> uuids)
    {
        var why = uuids is [] ? "no node reports a cluster UUID" : $"the nodes report different cluster UUIDs, {Words.List(uuids)}";
        var putCommand =
            ShellCommand.Of($"aws ssm put-parameter --region {context.Settings.Region} --type String --name {Name} --value UUID");
        return new(
            $"The SSM parameter {Name}, which records the cluster's UUID, is missing. Quorum cannot restore it, because {why}.",
            $"store the cluster's UUID: {putCommand}, then {Advice.Rerun}\n"
                + $"to find the UUID, look for cluster.uuid in the log of a node that has your data ({Advice.Logs}); "
                + $"if the cluster has never formed, replace UUID with the word {TaskSecrets.NotBootstrapped}");
    }

    private static async Task<List<string>> QueryNodesAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        var nodes = await cluster.NodesAsync(cancellation);
        foreach (var login in await LoginsAsync(cluster, cancellation))
        {
            var responses = await Task.WhenAll(nodes.Select(node => QueryAsync(cluster.Connect(login, [node]))));
            List<string> uuids = [.. responses.OfType<string>().Distinct()];
            if (uuids.Count > 0) return uuids;
        }

        return [];

        async Task<string?> QueryAsync(ElasticsearchClient node)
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

    /// <summary>
    /// Returns the logins to try on the nodes: the superuser, and then the rescue user. Either is omitted if its password is missing from
    /// SSM. If security is off, returns one null entry, which means "connect without a login".
    /// </summary>
    private static async Task<List<ClusterLogin?>> LoginsAsync(
        ProvisionedCluster cluster, CancellationToken cancellation)
    {
        var store = cluster.Secrets.Store;
        var names = cluster.Secrets.Names;
        if (await cluster.Secrets.Material.StateAsync(cancellation) is null) return [null];

        var trustedCas = await store.ReadAsync(names.TrustedCas, cancellation);
        if (trustedCas is null) return [];

        await cluster.Connections.ChooseAccessMethodAsync(cancellation);
        var password = await store.ReadAsync(names.ElasticPassword, cancellation);
        var superuser = new ClusterLogin(
            LoginReader.Superuser, names.ElasticPassword, names.TrustedCas, trustedCas, password ?? "");
        var rescue = await cluster.Secrets.Rescue.ReadAsync(superuser, cancellation);

        List<ClusterLogin?> logins = password is null ? [] : [superuser];
        if (rescue is not null) logins.Add(rescue);
        return logins;
    }
}
