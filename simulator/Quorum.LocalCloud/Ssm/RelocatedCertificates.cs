using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Quorum.LocalCloud.Foundation;

namespace Quorum.LocalCloud.Ssm;

/// <summary>
/// Reissues local node certificates after the state folder has moved. A certificate contains its node's IP address, which depends on the
/// folder's path. The same CA signs the new certificate before the node starts. The key, DNS names and validity period do not change.
/// </summary>
internal static class RelocatedCertificates
{
    public static void Renew(World world) => world.Do(() =>
    {
        if (world.State.Relocation is not { FormerFolders.Count: > 0 } relocation) return;
        var store = world.Get<ParameterStore>();
        var authorities = store.All.Where(each => each.Name.StartsWith("/quorum-ca/", StringComparison.Ordinal)).ToList();
        foreach (var parameter in store.All.Where(each => each.Name.EndsWith("/certificate", StringComparison.Ordinal)).ToList())
        {
            try
            {
                var reissued = authorities.Select(authority => Reissue(store.Plain(parameter), store.Plain(authority), relocation));
                if (reissued.OfType<string>().FirstOrDefault() is { } pem) store.Put(parameter with { Kept = pem });
            }
            catch (Exception e) when (e is CryptographicException or InvalidOperationException)
            {
                world.Log.Write($"certificate {parameter.Name} could not be reissued and keeps its previous addresses: {e.Message}");
            }
        }
    });

    /// <returns>The reissued certificate, or null if a different CA issued the original.</returns>
    private static string? Reissue(string certificatePem, string authorityPem, StateRelocation relocation)
    {
        using var certificate = X509Certificate2.CreateFromPem(certificatePem);
        using var authority = X509Certificate2.CreateFromPem(authorityPem, authorityPem);
        using var key = authority.GetECDsaPrivateKey();
        var issuer = certificate.Extensions.OfType<X509AuthorityKeyIdentifierExtension>().Single().KeyIdentifier.GetValueOrDefault();
        var subject = authority.Extensions.OfType<X509SubjectKeyIdentifierExtension>().Single().SubjectKeyIdentifierBytes;
        if (key is null || !issuer.Span.SequenceEqual(subject.Span)) return null;

        var request = new CertificateRequest(certificate.SubjectName, certificate.PublicKey, HashAlgorithmName.SHA256);
        foreach (var extension in certificate.Extensions)
            request.CertificateExtensions.Add(
                extension is X509SubjectAlternativeNameExtension old ? RelocateAltNames(old, relocation) : extension);
        using var reissued = request.Create(
            authority.SubjectName, X509SignatureGenerator.CreateForECDsa(key), certificate.NotBefore, certificate.NotAfter,
            Guid.NewGuid().ToByteArray());
        return reissued.ExportCertificatePem() + "\n";
    }

    private static X509Extension RelocateAltNames(X509SubjectAlternativeNameExtension names, StateRelocation relocation)
    {
        var builder = new SubjectAlternativeNameBuilder();
        foreach (var name in names.EnumerateDnsNames()) builder.AddDnsName(name);
        foreach (var address in names.EnumerateIPAddresses()) builder.AddIpAddress(IPAddress.Parse(relocation.WithAddresses($"{address}")));
        return builder.Build();
    }
}
