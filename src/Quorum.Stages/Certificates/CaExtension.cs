using Quorum.Foundation;
using Quorum.Secrets;

namespace Quorum.Certificates;

/// <summary>
/// Gives the CA a new end. Its name and its key stay, so the former and the new copy accept the same certificates, and
/// nodes and clients can change over one by one, whenever they restart.
/// </summary>
internal sealed class CaExtension(SecretStore store, SecretNames names, IClock clock)
{
    public async Task ExtendAsync(CancellationToken cancellation)
    {
        var published = await PublishedAsync(cancellation);

        // A rotation that was left half done has two CAs.
        foreach (var name in (string[])[names.CurrentCa, names.NextCa])
        {
            if (await ExtendAsync(name, cancellation) is { } certificate) published = published.WithNewCopy(certificate);
        }

        // The published text is written last, because its date says whether there is still something to do.
        await store.WriteAsync(names.TrustedCas, published.ToText(), overwrite: true, cancellation);
    }

    /// <summary>Makes another CA at once. Every node and every client must restart before it accepts the others.</summary>
    public async Task ReplaceAsync(CancellationToken cancellation)
    {
        // A rotation that died before its first step has left a CA, which may be as old as the lost one.
        await ExtendAsync(names.NextCa, cancellation);

        using var made = CertificateAuthority.Create(names.ClusterName, clock.Now);
        var published = await PublishedAsync(cancellation) with { Cluster = made.CertificatePem };

        // The key is written last, because a run that finds it takes the CA as published.
        await store.WriteAsync(names.TrustedCas, published.ToText(), overwrite: true, cancellation);
        await store.WriteSecretAsync(names.CurrentCa, made.ToPem(), overwrite: true, cancellation);
    }

    /// <returns>The CA's new certificate, or null when SSM lacks its key.</returns>
    private async Task<string?> ExtendAsync(string name, CancellationToken cancellation)
    {
        if (await store.ReadAsync(name, cancellation) is not { } pem) return null;

        using var former = CertificateAuthority.Read(pem);
        using var extended = former.Extend(clock.Now);
        await store.WriteSecretAsync(name, extended.ToPem(), overwrite: true, cancellation);
        return extended.CertificatePem;
    }

    private async Task<TrustBundle> PublishedAsync(CancellationToken cancellation) =>
        TrustBundle.Parse(await store.ReadAsync(names.TrustedCas, cancellation));
}
