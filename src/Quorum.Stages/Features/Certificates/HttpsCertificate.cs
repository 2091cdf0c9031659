using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Quorum.Foundation;

namespace Quorum.Features.Certificates;

/// <summary>A team's own certificate for port 9200, checked as the cluster's clients will check it.</summary>
/// <param name="ChainAndKey">The certificate, followed by the intermediate CAs, and its key.</param>
internal sealed record HttpsCertificate(NodeIdentity ChainAndKey, string RootPem)
{
    private const int IdDigits = 12;

    /// <summary>A short hash of the chain. It changes when any of the certificates does.</summary>
    public string Id => ShortHash.Of(ChainAndKey.CertificatePem + RootPem)[..IdDigits];

    /// <param name="parameterName">The parameter's name, for messages.</param>
    /// <param name="pem">Key, certificate and CAs, in any order.</param>
    /// <param name="hosts">Names and addresses by which the cluster is reached.</param>
    /// <exception cref="StageException">The certificate cannot be used. The message gives every reason.</exception>
    public static HttpsCertificate Read(string parameterName, string pem, IReadOnlyList<string> hosts, DateTimeOffset now)
    {
        var certificates = new X509Certificate2Collection();
        try
        {
            certificates.ImportFromPem(pem);
        }
        catch (CryptographicException)
        {
            throw InvalidCertificate("the parameter contains a damaged certificate");
        }

        if (certificates.Count == 0) throw InvalidCertificate("the parameter contains no certificate in PEM format");

        using var leaf = certificates.Select(each => WithKey(each, pem)).FirstOrDefault(each => each is not null)
            ?? throw InvalidCertificate("the certificate's private key is missing or is protected by a password");
        using var key = (AsymmetricAlgorithm?)leaf.GetRSAPrivateKey() ?? leaf.GetECDsaPrivateKey()
            ?? throw InvalidCertificate("its key is neither RSA nor ECDSA");

        using var chain = new X509Chain { ChainPolicy = Policy(certificates, now) };
        chain.Build(leaf);

        List<string> problems = [.. chain.ChainStatus.Select(Explain).Distinct()];
        var missing = hosts.Where(host => !leaf.MatchesHostname(host, allowCommonName: false)).ToList();
        if (missing.Count > 0) problems.Add($"its subjectAltName lacks {string.Join(',', missing.Select(AltName))}");
        if (problems.Count > 0) throw InvalidCertificate(string.Join("; ", problems));

        var pems = chain.ChainElements.Select(element => element.Certificate.ExportCertificatePem() + "\n").ToArray();
        var presented = pems.Length == 1 ? pems : pems[..^1];
        var identity = new NodeIdentity(string.Concat(presented), key.ExportPkcs8PrivateKeyPem() + "\n");
        return new(identity, RootPem: pems[^1]);

        StageException InvalidCertificate(string why) => new(
            $"The HTTPS certificate in {parameterName} cannot be used: {why}. No node was touched.",
            $"store the private key (without a password), a valid server certificate and its CAs up to the root in that parameter, "
                + $"as one PEM text: {Advice.Docs("https-certificate")}");
    }

    private static X509ChainPolicy Policy(X509Certificate2Collection certificates, DateTimeOffset now)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
            VerificationTime = now.LocalDateTime,
            ApplicationPolicy = { new Oid(CertificateAuthority.ServerAuthentication) },
        };

        foreach (var certificate in certificates)
        {
            var isRoot = certificate.Subject == certificate.Issuer;
            if (isRoot) policy.CustomTrustStore.Add(certificate);
            else policy.ExtraStore.Add(certificate);
        }

        return policy;
    }

    private static string Explain(X509ChainStatus status) => status.Status switch
    {
        X509ChainStatusFlags.NotTimeValid => "the certificate or one of its CAs has expired, or is not valid yet",
        X509ChainStatusFlags.PartialChain or X509ChainStatusFlags.UntrustedRoot =>
            "the root CA or an intermediate one is missing",
        X509ChainStatusFlags.NotValidForUsage => "the certificate is not valid for server authentication",
        _ => status.StatusInformation.Trim(),
    };

    private static string AltName(string host) => IPAddress.TryParse(host, out _) ? $"IP:{host}" : $"DNS:{host}";

    private static X509Certificate2? WithKey(X509Certificate2 certificate, string pem)
    {
        try
        {
            return X509Certificate2.CreateFromPem(certificate.ExportCertificatePem(), pem);
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            return null;
        }
    }
}
