using Quorum.Foundation;
using Quorum.Secrets;

namespace Quorum.Certificates;

/// <summary>
/// Extends the CA's validity. Its name and key stay the same, so the old and the new CA certificate validate the same node certificates.
/// Nodes and clients can therefore switch one by one, whenever they restart.
/// </summary>
internal sealed class CaExtension(SecretStore store, SecretNames names, IClock clock)
{
    public async Task ExtendAsync(CancellationToken cancellation)
    {
        var published = await PublishedAsync(cancellation);

        // An unfinished rotation has two CAs, so extend both.
        foreach (var name in (string[])[names.CurrentCa, names.NextCa])
        {
            if (await ExtendAsync(name, cancellation) is { } certificate) published = published.WithNewCopy(certificate);
        }

        // Write the trust bundle last, because a later run uses its expiry date to decide whether the extension is complete.
        await store.WriteAsync(names.TrustedCas, published.ToText(), overwrite: true, cancellation);
    }

    /// <summary>Replaces the CA immediately. Nodes and clients trust the new CA only after they restart.</summary>
    public async Task ReplaceAsync(CancellationToken cancellation)
    {
        // An interrupted CA rotation may have left its new CA in SSM. Extend that CA's validity, because it may have expired too.
        await ExtendAsync(names.NextCa, cancellation);

        using var created = CertificateAuthority.Create(names.ClusterName, clock.Now);
        var published = await PublishedAsync(cancellation) with { Cluster = created.CertificatePem };

        // Write the key last, because a later run that finds the key assumes that the CA has been published.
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

    private async Task<TrustBundle> PublishedAsync(CancellationToken cancellation) =>
        TrustBundle.Parse(await store.ReadAsync(names.TrustedCas, cancellation));
}
