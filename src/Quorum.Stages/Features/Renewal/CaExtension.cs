using Quorum.Features.Secrets.Certificates;
using Quorum.Foundation;
using Quorum.Secrets;

namespace Quorum.Features.Renewal;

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
            if (await store.ReadAsync(name, cancellation) is not { } pem) continue;

            using var former = CertificateAuthority.Read(pem);
            using var extended = former.Extend(clock.Now);
            await store.WriteSecretAsync(name, extended.ToPem(), overwrite: true, cancellation);
            published = published.WithNewCopy(extended.CertificatePem);
        }

        // The published text is written last, because its date says whether there is still something to do.
        await store.WriteAsync(names.TrustedCas, published.ToText(), overwrite: true, cancellation);
    }

    /// <summary>Makes another CA at once. Every node and every client must restart before it accepts the others.</summary>
    public async Task ReplaceAsync(CancellationToken cancellation)
    {
        using var made = CertificateAuthority.Create(names.ClusterName, clock.Now);
        var published = await PublishedAsync(cancellation) with { Cluster = made.CertificatePem };

        // The key is written last, because a run that finds it takes the CA as published.
        await store.WriteAsync(names.TrustedCas, published.ToText(), overwrite: true, cancellation);
        await store.WriteSecretAsync(names.CurrentCa, made.ToPem(), overwrite: true, cancellation);
    }

    private async Task<TrustBundle> PublishedAsync(CancellationToken cancellation) =>
        TrustBundle.Parse(await store.ReadAsync(names.TrustedCas, cancellation));
}
