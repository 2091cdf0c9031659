using System.Security.Cryptography.X509Certificates;
using Quorum.Base.Cluster.Security;

namespace Quorum.Features.Certificates;

/// <summary>
/// The trusted CA certificates, as stored in the SSM parameter <see cref="SecretNames.TrustedCas"/>. Clients trust all of them. Between
/// nodes, only the cluster's own CAs are trusted, so that a certificate from the team's HTTPS CA cannot be used to join the cluster.
/// </summary>
/// <param name="Cluster">The cluster's own CAs, PEM.</param>
/// <param name="HttpsCas">The CAs of the team's HTTPS certificates, PEM; may be empty.</param>
internal sealed record TrustBundle(string Cluster, string HttpsCas)
{
    /// <summary>The container's entry point splits the bundle at this line. PEM parsers ignore the line.</summary>
    private const string Divider = "# HTTPS only\n";

    public static TrustBundle Parse(string? text) =>
        text?.Split(Divider, 2) is [var cluster, var https] ? new(cluster, https) : new(text ?? "", "");

    public TrustBundle WithClusterCa(string pem) => this with { Cluster = AppendIfMissing(Cluster, pem) };

    /// <summary>Replaces a cluster CA's certificate with a newer certificate that has the same subject.</summary>
    public TrustBundle WithRenewedCa(string pem)
    {
        using var renewedCa = X509Certificate2.CreateFromPem(pem);
        var all = new X509Certificate2Collection();
        all.ImportFromPem(Cluster);
        var texts = all.Select(each => each.Subject == renewedCa.Subject ? pem : each.ExportCertificatePem() + "\n");
        return this with { Cluster = string.Concat(texts) };
    }

    public TrustBundle WithHttpsCa(string pem) => this with { HttpsCas = AppendIfMissing(HttpsCas, pem) };

    public string ToText() => HttpsCas.Length == 0 ? Cluster : $"{Cluster.TrimEnd()}\n{Divider}{HttpsCas}";

    private static string AppendIfMissing(string bundlePem, string pem) =>
        bundlePem.Contains(pem.Trim(), StringComparison.Ordinal) ? bundlePem : $"{bundlePem.TrimEnd()}\n{pem}".TrimStart();
}
