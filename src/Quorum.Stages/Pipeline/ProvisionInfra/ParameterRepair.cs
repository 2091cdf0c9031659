using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Running;
using Quorum.Features.Certificates;
using Quorum.Features.Logins;
using Quorum.Features.Secrets;
using Quorum.Foundation;

namespace Quorum.Pipeline.ProvisionInfra;

/// <summary>
/// Restores a deployed cluster's missing SSM parameters. For example, a lost password is replaced in both SSM and Elasticsearch. The repair
/// runs before the Pulumi update, because the update's safety checks need these parameters.
/// </summary>
internal sealed class ParameterRepair(StageContext context, IProgress<StageProgress> progress)
{
    /// <summary>Recreates the cluster's missing SSM parameters, and returns their names.</summary>
    /// <exception cref="StageException">The bootstrap flag cannot be recreated. This SSM parameter prevents the nodes from forming a second
    /// cluster.</exception>
    public async Task<IReadOnlyList<string>> RunAsync(CancellationToken cancellation)
    {
        var lost = await LostParameters.FindAsync(context, cancellation);
        if (lost.All.Count == 0) return [];

        var keys = LostKey.FindIn(lost).FindAll(key => context.Settings.Consent.Allows(key.AllowValue));
        var cluster = await context.FindClusterAsync(cancellation);
        var secrets = cluster.Secrets;
        foreach (var key in keys)
        {
            var value = Passwords.Make() + Passwords.Make();
            await secrets.Store.WriteSecretAsync(key.Parameter, value, overwrite: false, cancellation);
        }

        if (lost.NeededByTasks.Contains(secrets.Names.TlsState)) await RestoreTlsStateAsync(secrets, lost, cancellation);

        var hasTls = await secrets.Material.StateAsync(cancellation) is not null;
        if (hasTls) await secrets.Material.EnsureAsync(cancellation);

        if (lost.NeededByTasks.Contains(TaskSecrets.BootstrappedParameter(secrets.Names.Path)))
            await new BootstrapFlagRepair(context, progress).RestoreAsync(cluster, cancellation);

        await LoginCopies.RestoreAsync(secrets, lost, cancellation);
        if (lost.NeededByLogins.Count > 0 || lost.NeededByTasks.Contains(secrets.Names.ElasticPassword))
            await SetPasswordsAsync(cluster, cancellation);

        var stillLost = await LostParameters.FindAsync(context, cancellation);
        List<string> restored = [.. lost.All.Except(stillLost.All)];
        foreach (var name in restored) progress.Report(new(name, "restored"));
        return restored;
    }

    private static async Task RestoreTlsStateAsync(
        ClusterSecrets secrets, LostParameters lost, CancellationToken cancellation)
    {
        var hasNextCa = await secrets.Store.ReadAsync(secrets.Names.NextCa, cancellation) is not null;
        var state = LostTlsState.From(lost, hasNextCa);
        await secrets.Store.WriteAsync(secrets.Names.TlsState, state.ToText(), overwrite: false, cancellation);
    }

    private async Task SetPasswordsAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        if (!await cluster.HasFormedAsync(cancellation)) return;

        try
        {
            await cluster.Connections.ChooseAccessMethodAsync(cancellation);
            var nodes = await cluster.NodesAsync(cancellation);
            await cluster.Secrets.Users(login => cluster.Connect(login, nodes)).EnsureAsync(cancellation);
        }
        catch (ElasticsearchException unreachable) when (unreachable.IsTemporary)
        {
            // Do not fail: the nodes may be down only because they need the parameters that were just restored.
            const string postponedMessage = "the passwords that Quorum has just recreated in SSM may not work yet. "
                + "The next Deploy will set them in Elasticsearch, which is unavailable now";
            progress.Report(new("passwords", postponedMessage, Detail: unreachable.Message));
        }
    }
}
