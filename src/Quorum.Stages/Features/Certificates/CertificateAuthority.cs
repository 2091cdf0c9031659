using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Quorum.Base.Cluster.Security;
using Quorum.Foundation;

namespace Quorum.Features.Certificates;

/// <summary>One node's certificate and private key, both PEM; the key as PKCS#8, which Elasticsearch's <c>ssl.key</c> expects.</summary>
internal sealed record NodeIdentity(string CertificatePem, string KeyPem)
{
    /// <summary>Without the key, so that no log can show it.</summary>
    public override string ToString() => "(certificate and key)";
}

/// <summary>
/// The cluster's own CA. It signs only the nodes' certificates. Uses ECDSA on P-256, which every client reads and which is small enough for
/// SSM's limit of 4 KB per parameter.
/// </summary>
internal sealed class CertificateAuthority(X509Certificate2 caCertificate, ECDsa caKey) : IDisposable
{
    /// <summary>Lifetime of the CA. A deployment extends it in the last third.</summary>
    public static readonly TimeSpan CaValidity = TimeSpan.FromDays(5 * 365);

    /// <summary>Lifetime of a node's certificate. A deployment renews it in the last third at the latest.</summary>
    public static readonly TimeSpan NodeValidity = SigningDates.NodeValidity;

    private const int SerialBytes = 16, ShownIdBytes = 4;

    internal const string ServerAuthentication = "1.3.6.1.5.5.7.3.1", ClientAuthentication = "1.3.6.1.5.5.7.3.2";

    /// <summary>Only the certificate, PEM.</summary>
    public string CertificatePem => caCertificate.ExportCertificatePem() + "\n";

    public DateTimeOffset NotAfter => new(caCertificate.NotAfter.ToUniversalTime());

    public static CertificateAuthority Create(string clusterName, DateTimeOffset now)
    {
        var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var identifier = new X509SubjectKeyIdentifierExtension(new PublicKey(key), critical: false);
        // During a rotation two CAs of one cluster are trusted. The name distinguishes them, for people and for openssl, which searches by
        // subject.
        var name = new X500DistinguishedName(
            $"CN={clusterName} CA {identifier.SubjectKeyIdentifier![..(2 * ShownIdBytes)].ToLowerInvariant()}, O=Quorum");
        var request = new CertificateRequest(name, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority(pathLengthConstraint: 0));
        request.CertificateExtensions.Add(
            new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, critical: true));
        request.CertificateExtensions.Add(identifier);
        return new(
            request.Create(name, X509SignatureGenerator.CreateForECDsa(key), now - SigningDates.ClockSkew, now + CaValidity, Serial()),
            key);
    }

    /// <param name="parameter">The SSM parameter that holds the CA, for the error message.</param>
    internal static CertificateAuthority Read(string pem, string parameter)
    {
        var key = ECDsa.Create();
        try
        {
            key.ImportFromPem(pem);
            var certificate = X509Certificate2.CreateFromPem(pem);
            using var publicKey = certificate.GetECDsaPublicKey();
            if (publicKey is null || !publicKey.ExportSubjectPublicKeyInfo().AsSpan().SequenceEqual(key.ExportSubjectPublicKeyInfo()))
                throw new CryptographicException("the key does not belong to the certificate");
            return new(certificate, key);
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            key.Dispose();
            throw new StageException(
                $"The cluster's CA cannot be read from the SSM parameter {parameter}: {e.Message}",
                $"{SecretNames.RestorePreviousValue}\n"
                    + $"if no valid value is left, delete the parameter, then create a new CA (three rolls) with {Advice.RotateSecrets}",
                e);
        }
    }

    /// <summary>Returns the same CA with a whole life before it. Only the end and the serial number differ.</summary>
    internal CertificateAuthority Extend(DateTimeOffset now)
    {
        var key = ECDsa.Create(caKey.ExportParameters(includePrivateParameters: true));
        var name = caCertificate.SubjectName;
        var request = new CertificateRequest(name, key, HashAlgorithmName.SHA256);
        foreach (var extension in caCertificate.Extensions) request.CertificateExtensions.Add(extension);

        var begins = caCertificate.NotBefore.ToUniversalTime();
        return new(request.Create(name, X509SignatureGenerator.CreateForECDsa(key), begins, now + CaValidity, Serial()), key);
    }

    /// <summary>Certificate and private key; a secret.</summary>
    public string ToPem() => CertificatePem + caKey.ExportPkcs8PrivateKeyPem() + "\n";

    /// <param name="names">DNS names the node answers to.</param>
    /// <param name="addresses">Addresses it answers to.</param>
    /// <param name="keyPem">The key of a certificate that is renewed or was lost; null makes a new one.</param>
    public NodeIdentity Issue(
        string node, IEnumerable<string> names, IEnumerable<IPAddress> addresses, DateTimeOffset now, string? keyPem = null)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        if (keyPem is not null) key.ImportFromPem(keyPem);
        var request = new CertificateRequest(new X500DistinguishedName($"CN={node}, O=Quorum"), key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForEndEntity(critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
        // On the transport layer every node is both client and server.
        request.CertificateExtensions.Add(
            new X509EnhancedKeyUsageExtension([new Oid(ServerAuthentication), new Oid(ClientAuthentication)], critical: false));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        request.CertificateExtensions.Add(
            X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier(
                caCertificate.Extensions.OfType<X509SubjectKeyIdentifierExtension>().First()));
        var alternatives = new SubjectAlternativeNameBuilder();
        foreach (var name in names.Distinct(StringComparer.Ordinal)) alternatives.AddDnsName(name);
        foreach (var address in addresses.Distinct()) alternatives.AddIpAddress(address);
        request.CertificateExtensions.Add(alternatives.Build());
        var until = now + NodeValidity < NotAfter ? now + NodeValidity : NotAfter;
        using var certificate = request.Create(
            caCertificate.SubjectName, X509SignatureGenerator.CreateForECDsa(caKey), now - SigningDates.ClockSkew, until, Serial());
        return new(certificate.ExportCertificatePem() + "\n", key.ExportPkcs8PrivateKeyPem() + "\n");
    }

    public void Dispose()
    {
        caCertificate.Dispose();
        caKey.Dispose();
    }

    // Positive, as RFC 5280 requires, and long enough to be unique.
    private static byte[] Serial()
    {
        var serial = RandomNumberGenerator.GetBytes(SerialBytes);
        serial[0] = (byte)((serial[0] & 0x7f) | 0x40);
        return serial;
    }
}
