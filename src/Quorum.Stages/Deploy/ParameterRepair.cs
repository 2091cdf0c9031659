using Quorum.Certificates;
using Quorum.Cluster;
using Quorum.Cluster.Security;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Logins;
using Quorum.Pipeline;
using Quorum.Secrets;

namespace Quorum.Deploy;

/// <summary>
/// Brings back the parameters that a deployed cluster has lost, and invents none: a value is read back, worked out, or
/// set in the cluster too. It runs before the stack is applied, because the stack's guards need the flag and a login.
/// </summary>
internal sealed class ParameterRepair(StageContext context, IProgress<StageProgress> progress)
{
    /// <returns>The parameters that are back.</returns>
    /// <exception cref="StageException">A key is gone for good, or the flag cannot be read back.</exception>
    public async Task<IReadOnlyList<string>> RunAsync(CancellationToken cancellation)
    {
        var lost = await LostParameters.FindAsync(context, cancellation);
        if (lost.All.Count == 0) return [];

        var keys = RequireConsent(lost);
        var cluster = await context.FindClusterAsync(cancellation);
        var secrets = cluster.Secrets;
        await RequireCaAsync(secrets, lost, cancellation);
        foreach (var key in keys)
        {
            var value = Passwords.Make() + Passwords.Make();
            await secrets.Store.WriteSecretAsync(key.Parameter, value, overwrite: false, cancellation);
        }

        if (lost.OfTasks.Contains(secrets.Names.TlsState)) await RestoreTlsStateAsync(secrets, lost, cancellation);

        var hasTls = await secrets.Material.StateAsync(cancellation) is not null;
        if (hasTls) await secrets.Material.EnsureAsync(cancellation);

        if (lost.OfTasks.Contains(TaskSecrets.BootstrappedParameter(secrets.Names.Path)))
            await new LostFlag(context, progress).ReadBackAsync(cluster, cancellation);

        await LoginCopies.RestoreAsync(secrets, lost, cancellation);
        if (lost.OfLogins.Count > 0 || lost.OfTasks.Contains(secrets.Names.ElasticPassword))
            await SetPasswordsAsync(cluster, cancellation);

        var left = await LostParameters.FindAsync(context, cancellation);
        List<string> restored = [.. lost.All.Except(left.All)];
        foreach (var name in restored) progress.Report(new(name, "restored"));
        return restored;
    }

    private List<LostKey> RequireConsent(LostParameters lost)
    {
        var keys = LostKey.Among(lost);
        if (keys.TrueForAll(key => context.Settings.Consent.Allows(key.Allowed))) return keys;

        throw new StageException(
            $"The infrastructure was not changed: SSM has lost {Words.List(keys.Select(key => key.Parameter))}, "
                + "and a new key cannot read what the former one has encrypted.",
            LostKey.WaysOut(keys));
    }

    /// <summary>The manual allows deleting the CA's key. Then only the nodes still have what it has signed.</summary>
    private static async Task RequireCaAsync(
        ClusterSecrets secrets, LostParameters lost, CancellationToken cancellation)
    {
        var names = secrets.Names;
        var signed = lost.OfTasks.Where(name => name == names.TrustedCas || IsOfASlot(name)).ToList();
        if (signed is [] || await secrets.Store.ReadAsync(names.CurrentCa, cancellation) is not null) return;

        throw new StageException(
            $"The infrastructure was not changed: SSM has lost {Words.List(signed)}, and without the CA's key "
                + $"({names.CurrentCa}) it cannot be made again.",
            "restart no slot; store the CA's key again, or copy ca.crt, node.crt or node.key from the slot's running "
                + $"container into the lost parameter (aws ssm put-parameter), then {Advice.Again}");

        static bool IsOfASlot(string name) => name.Split('/') is [.., "tls", _, _, "certificate" or "key"];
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
            await cluster.Connections.ChooseWayAsync(cancellation);
            var nodes = await cluster.NodesAsync(cancellation);
            await cluster.Secrets.Users(login => cluster.Connect(login, nodes)).EnsureAsync(cancellation);
        }
        catch (ElasticsearchException away) when (away.IsTemporary)
        {
            // The nodes may be waiting for the very parameters that are back now.
            progress.Report(new("passwords", "the next Deploy sets them", Detail: away.Message));
        }
    }
}
