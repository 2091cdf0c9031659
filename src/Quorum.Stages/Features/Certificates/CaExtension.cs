using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster.Security;
using Quorum.Foundation;

namespace Quorum.Features.Certificates;

/// <summary>
/// Extends the CA's validity. Its name and key stay the same, so the old and the new CA certificate validate the same node certificates.
/// Nodes and clients can therefore switch one by one, whenever they restart.
/// </summary>
internal sealed class CaExtension(SecretStore store, SecretNames names, IClock clock)
{
    public async Task ExtendAsync(CancellationToken cancellation)
    {
        var published = await ReadPublishedBundleAsync(cancellation);

        // An unfinished rotation has two CAs, so extend both.
        foreach (var name in (string[])[names.CurrentCa, names.NextCa])
        {
            if (await ExtendAsync(name, cancellation) is { } certificate) published = published.WithRenewedCa(certificate);
        }

        // Update the list of trusted CAs last. If this run is interrupted earlier, the next run still finds the old expiry date in that
        // list, and renews the CA again.
        await store.WriteAsync(names.TrustedCas, published.ToText(), overwrite: true, cancellation);
    }

    /// <summary>Replaces the CA immediately. Nodes and clients trust the new CA only after they restart.</summary>
    public async Task ReplaceAsync(CancellationToken cancellation)
    {
        // A CA rotation that was interrupted long ago may have left an expired CA in SSM. Renew that CA, so that the rotation can still be
        // resumed.
        await ExtendAsync(names.NextCa, cancellation);

        using var created = CertificateAuthority.Create(names.ClusterName, clock.Now);
        var published = await ReadPublishedBundleAsync(cancellation) with { Cluster = created.CertificatePem };

        // Add the new CA to the trusted CAs in SSM before storing its private key. A later run that finds the key assumes that both writes
        // succeeded.
        await store.WriteAsync(names.TrustedCas, published.ToText(), overwrite: true, cancellation);
        await store.WriteSecretAsync(names.CurrentCa, created.ToPem(), overwrite: true, cancellation);
    }

    /// <returns>The CA's new certificate, or null when SSM lacks its key.</returns>
    private async Task<string?> ExtendAsync(string name, CancellationToken cancellation)
    {
        if (await store.ReadAsync(name, cancellation) is not { } pem) return null;

        using var previous = CertificateAuthority.Read(pem, name);
        using var extended = previous.Extend(clock.Now);
        await store.WriteSecretAsync(name, extended.ToPem(), overwrite: true, cancellation);
        return extended.CertificatePem;
    }

    private async Task<TrustBundle> ReadPublishedBundleAsync(CancellationToken cancellation) =>
        TrustBundle.Parse(await store.ReadAsync(names.TrustedCas, cancellation));
}
