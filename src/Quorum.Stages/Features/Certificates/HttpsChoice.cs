using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;

namespace Quorum.Features.Certificates;

internal enum HttpsChange { None, Switched, WaitsForClients }

/// <summary>
/// Chooses the certificate that the next roll installs on port 9200. If the team supplies a certificate in an SSM parameter, Quorum
/// validates it and stores a copy under a unique name. Nodes read only the copy, so an invalid certificate never reaches a node, and a
/// rollback still finds the previous certificate.
/// </summary>
internal sealed class HttpsChoice(SecretStore store, SecretNames names, InfraOutputs infra, IClock clock)
{
    /// <summary>An advanced SSM parameter holds at most this many characters.</summary>
    private const int MaxParameterLength = 8192;

    /// <returns>The HTTPS certificate that the user supplied, or null if the cluster uses the certificates that Quorum issues.</returns>
    public async Task<HttpsCertificate?> ReadAsync(string source, CancellationToken cancellation)
    {
        if (source.Length == 0) return null;

        var pem = await store.ReadAsync(source, cancellation);
        if (pem is null)
            throw new StageException(
                $"httpsCertificate specifies the SSM parameter {source}, which does not exist.",
                $"correct the name, or store your certificate and its key in that parameter: {Advice.Docs("https-certificate")}");

        string?[] hosts =
        [
            .. infra.Slots.Select(slot => slot.HostName), infra.EndpointName, infra.LoadBalancerDnsName,
            .. infra.Slots.Select(slot => slot.Address), infra.BalancerAddress,
        ];
        return HttpsCertificate.Read(source, pem, [.. hosts.OfType<string>()], clock.Now);
    }

    /// <summary>Selects the HTTPS certificate that the nodes get in the next roll.</summary>
    /// <param name="source">The SSM parameter with the team's certificate, or empty to use the certificates that Quorum issues.</param>
    /// <param name="clientsRestarted">True if the applications have reloaded their trusted CAs. If false, and the cluster has known
    /// applications, a certificate from a different CA is postponed to a later run.</param>
    /// <param name="hasExpired">True if the current certificate has expired. Clients cannot connect anyway, so Quorum replaces the
    /// certificate without waiting for them to trust the new CA.</param>
    public async Task<HttpsChange> ApplyAsync(string source, bool clientsRestarted, CancellationToken cancellation, bool hasExpired = false)
    {
        var state = TlsState.Parse(await store.ReadAsync(names.TlsState, cancellation) ?? "", names.Path);
        var wanted = await ReadAsync(source, cancellation);

        // If the certificate's CA is added to the trusted CAs in SSM only now, no application can have loaded it yet. In that case, ignore
        // the user's --clients-restarted, which claims that they have.
        if (wanted is not null && await AddTrustedCaAsync(wanted.RootPem, cancellation)) clientsRestarted = false;

        var validity = wanted is null ? null : CertificateValidity.ShortestOf(wanted.ChainAndKey.CertificatePem + wanted.RootPem);
        var switched = state with { Https = wanted?.Id, HttpsLife = validity };
        if (wanted?.Id == state.Https)
        {
            if (wanted is not null && !await HasCopyAsync(wanted, cancellation))
                await StoreCopyAsync(wanted, cancellation);

            // Save the certificate's validity dates in SSM if they are missing. Earlier Quorum releases did not save them.
            if (switched != state) await store.WriteAsync(names.TlsState, switched.ToText(), overwrite: true, cancellation);
            return HttpsChange.None;
        }

        var root = state.Https is null ? null : await store.ReadAsync(names.HttpsCa(state.Https), cancellation);
        var changesCa = root?.Trim() != wanted?.RootPem.Trim();
        if (changesCa && !clientsRestarted && !hasExpired)
        {
            var logins = await store.NamesAsync(names.Logins, cancellation);
            if (logins.Count > 0) return HttpsChange.WaitsForClients;
        }

        if (wanted is not null) await StoreCopyAsync(wanted, cancellation);

        await store.WriteAsync(names.TlsState, switched.ToText(), overwrite: true, cancellation);
        return HttpsChange.Switched;
    }

    private async Task<bool> HasCopyAsync(HttpsCertificate certificate, CancellationToken cancellation)
    {
        var id = certificate.Id;
        var storedNames = await store.NamesAsync(names.Https(id), cancellation);
        return storedNames.IsSupersetOf([names.HttpsCa(id), names.HttpsCertificate(id), names.HttpsKey(id)]);
    }

    private async Task StoreCopyAsync(HttpsCertificate certificate, CancellationToken cancellation)
    {
        var id = certificate.Id;
        var identity = certificate.ChainAndKey;
        await store.WriteAsync(names.HttpsCa(id), certificate.RootPem, overwrite: false, cancellation);
        await store.WriteAsync(names.HttpsCertificate(id), identity.CertificatePem, overwrite: false, cancellation);
        await store.WriteSecretAsync(names.HttpsKey(id), identity.KeyPem, overwrite: false, cancellation);
    }

    /// <summary>Adds a root CA to the SSM parameter from which clients load their trusted CAs.</summary>
    /// <returns>True if the CA was added, or false if the parameter already contained it.</returns>
    private async Task<bool> AddTrustedCaAsync(string root, CancellationToken cancellation)
    {
        var present = TrustBundle.Parse(await store.ReadAsync(names.TrustedCas, cancellation));
        var wanted = present.WithHttpsCa(root);
        if (wanted == present) return false;

        // Leave room in the parameter for the additional cluster CA that a later rotation adds.
        if (wanted.ToText().Length + wanted.Cluster.Length > MaxParameterLength)
            throw new StageException(
                $"The HTTPS certificate's CA cannot be added, because the SSM parameter {names.TrustedCas} has no room for another CA.",
                $"remove the CAs that are no longer in use by running {Advice.RotateSecrets}");

        return await store.WriteAsync(names.TrustedCas, wanted.ToText(), overwrite: true, cancellation);
    }
}
