using System.Security.Cryptography.X509Certificates;

namespace Quorum.Base.Cluster.Security;

/// <summary>The validity period of a certificate.</summary>
internal sealed record CertificateValidity(DateTimeOffset Begins, DateTimeOffset Ends)
{
    /// <summary>Returns the validity periods of the certificates in a PEM text, in order.</summary>
    public static IReadOnlyList<CertificateValidity> AllOf(string pem)
    {
        var certificates = new X509Certificate2Collection();
        certificates.ImportFromPem(pem);
        return [.. certificates.Select(Of)];
    }

    /// <summary>Returns the validity period that ends first, because a chain is invalid once any of its certificates expires.</summary>
    public static CertificateValidity ShortestOf(string pem) => AllOf(pem).MinBy(validity => validity.Ends)!;

    private static CertificateValidity Of(X509Certificate2 certificate)
    {
        using (certificate) return new(certificate.NotBefore.ToUniversalTime(), certificate.NotAfter.ToUniversalTime());
    }
}
