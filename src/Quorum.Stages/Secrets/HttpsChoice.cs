using Quorum.Foundation;
using Quorum.Provisioning;

namespace Quorum.Secrets;

internal enum HttpsChange { None, Switched, WaitsForClients }

/// <summary>
/// Chooses the certificate that the next roll puts on port 9200. Nodes get a checked copy of the team's parameter under a name of its own,
/// so a wrong value there reaches no node that restarts, and a rollback finds the former certificate.
/// </summary>
internal sealed class HttpsChoice(SecretStore store, SecretNames names, InfraOutputs infra, IClock clock)
{
    /// <summary>Of an advanced SSM parameter.</summary>
    private const int MaxParameter = 8192;

    /// <returns>Null for the cluster's own certificates.</returns>
    private async Task<HttpsCertificate?> ReadAsync(string source, CancellationToken cancellation)
    {
        if (source.Length == 0) return null;
        var pem = await store.ReadAsync(source, cancellation) ?? throw new StageException(
            $"httpsCertificate names the parameter {source}, which does not exist.", Advice.Docs("https-certificate"));
        string?[] hosts =
        [
            .. infra.Slots.Select(slot => slot.HostName), infra.EndpointName, infra.LoadBalancerDnsName,
            .. infra.Slots.Select(slot => slot.Address), infra.BalancerAddress,
        ];
        return HttpsCertificate.Read(source, pem, [.. hosts.OfType<string>()], clock.Now);
    }

    /// <param name="source">The team's parameter; empty for the cluster's own certificates.</param>
    /// <param name="clientsRestarted">False: where clients have logins, another CA is only published, and not used yet.</param>
    public async Task<HttpsChange> ApplyAsync(string source, bool clientsRestarted, CancellationToken cancellation)
    {
        var state = TlsState.Parse(await store.ReadAsync(names.TlsState, cancellation) ?? "");
        var wanted = await ReadAsync(source, cancellation);
        // No client can have read a CA that is published only now.
        if (wanted is not null && await TrustAsync(wanted.RootPem, cancellation)) clientsRestarted = false;
        if (wanted?.Id == state.Https) return HttpsChange.None;

        var root = state.Https is null ? null : await store.ReadAsync(names.HttpsCa(state.Https), cancellation);
        if (root?.Trim() != wanted?.RootPem.Trim() && !clientsRestarted && (await store.NamesAsync(names.Logins, cancellation)).Count > 0)
            return HttpsChange.WaitsForClients;
        if (wanted is not null)
        {
            await store.WriteAsync(names.HttpsCa(wanted.Id), wanted.RootPem, overwrite: false, cancellation);
            await store.WriteAsync(names.HttpsCertificate(wanted.Id), wanted.Identity.CertificatePem, overwrite: false, cancellation);
            await store.WriteSecretAsync(names.HttpsKey(wanted.Id), wanted.Identity.KeyPem, overwrite: false, cancellation);
        }
        await store.WriteAsync(names.TlsState, (state with { Https = wanted?.Id }).ToText(), overwrite: true, cancellation);
        return HttpsChange.Switched;
    }

    /// <returns>False when it was already published.</returns>
    private async Task<bool> TrustAsync(string root, CancellationToken cancellation)
    {
        var present = TrustBundle.Parse(await store.ReadAsync(names.TrustedCas, cancellation));
        var wanted = present.WithHttps(root);
        if (wanted == present) return false;
        // A rotation needs room for a second CA of the cluster.
        if (wanted.ToText().Length + wanted.Cluster.Length > MaxParameter)
            throw new StageException(
                $"{names.TrustedCas} has no room for another CA.", $"{Advice.RotateSecrets} drops those that are no longer in use");
        return await store.WriteAsync(names.TrustedCas, wanted.ToText(), overwrite: true, cancellation);
    }
}
