using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Quorum.Testing;

/// <summary>A company's private CA, consisting of a root CA and an intermediate CA that issues the certificates.</summary>
internal sealed class TeamCa
{
    private readonly DateTimeOffset _notBefore;
    private readonly X509Certificate2 _issuer;

    public TeamCa(DateTimeOffset? now = null)
    {
        _notBefore = (now ?? DateTimeOffset.UtcNow).AddDays(-10);
        using ECDsa rootKey = ECDsa.Create(ECCurve.NamedCurves.nistP256), key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var root = CaRequest("root", rootKey).CreateSelfSigned(_notBefore, _notBefore.AddYears(9));
        var request = CaRequest("issuer", key);
        request.CertificateExtensions.Add(AuthorityKeyId(root));
        _issuer = request.Create(root, _notBefore, _notBefore.AddYears(5), [1]).CopyWithPrivateKey(key);
        Root = root.ExportCertificatePem() + "\n";
    }

    public string Root { get; }

    /// <returns>The root CA, intermediate CA, key and certificate. This differs from the order in which a server sends them.</returns>
    /// <param name="notBefore">The start of the validity period. If null, the period starts with the CA's, and <c>days</c> counts from
    /// now.</param>
    public string[] Issue(IEnumerable<string> hosts, int days = 90, DateTimeOffset? notBefore = null)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=search", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        foreach (var host in hosts)
        {
            if (IPAddress.TryParse(host, out var address)) names.AddIpAddress(address);
            else names.AddDnsName(host);
        }
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(AuthorityKeyId(_issuer));
        using var leaf = request.Create(_issuer, notBefore ?? _notBefore, (notBefore ?? DateTimeOffset.UtcNow).AddDays(days), [2]);
        return [Root, _issuer.ExportCertificatePem(), key.ExportECPrivateKeyPem(), leaf.ExportCertificatePem()];
    }

    private static X509AuthorityKeyIdentifierExtension AuthorityKeyId(X509Certificate2 ca) =>
        X509AuthorityKeyIdentifierExtension.CreateFromCertificate(ca, includeKeyIdentifier: true, includeIssuerAndSerial: false);

    private static CertificateRequest CaRequest(string name, ECDsa key)
    {
        var request = new CertificateRequest($"CN={name} {Guid.NewGuid():N}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        return request;
    }
}
