using System.Security.Cryptography.X509Certificates;

namespace Quorum.Cluster.Security;

/// <summary>The time in which a certificate is valid.</summary>
internal sealed record CertificateLife(DateTimeOffset Begins, DateTimeOffset Ends)
{
    /// <summary>Returns the lives in a PEM text, in its order.</summary>
    public static IReadOnlyList<CertificateLife> AllOf(string pem)
    {
        var certificates = new X509Certificate2Collection();
        certificates.ImportFromPem(pem);
        return [.. certificates.Select(Of)];
    }

    /// <summary>Returns the life that ends first, because a chain ends with any of its certificates.</summary>
    public static CertificateLife ShortestOf(string pem) => AllOf(pem).MinBy(life => life.Ends)!;

    private static CertificateLife Of(X509Certificate2 certificate)
    {
        using (certificate) return new(certificate.NotBefore.ToUniversalTime(), certificate.NotAfter.ToUniversalTime());
    }
}
