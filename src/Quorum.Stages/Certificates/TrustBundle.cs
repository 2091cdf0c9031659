using System.Security.Cryptography.X509Certificates;
using Quorum.Secrets;

namespace Quorum.Certificates;

/// <summary>
/// The trusted CA certificates, as stored in the SSM parameter <see cref="SecretNames.TrustedCas"/>. Clients trust all of them. Between
/// nodes, only the cluster's own CAs are trusted, so that a certificate from the team's HTTPS CA cannot be used to join the cluster.
/// </summary>
/// <param name="Cluster">The cluster's own CAs, PEM.</param>
/// <param name="Https">The CAs of the team's HTTPS certificates, PEM; may be empty.</param>
internal sealed record TrustBundle(string Cluster, string Https)
{
    /// <summary>The container's entry point splits the bundle at this line. PEM parsers ignore the line.</summary>
    private const string Divider = "# HTTPS only\n";

    public static TrustBundle Parse(string? text) =>
        text?.Split(Divider, 2) is [var cluster, var https] ? new(cluster, https) : new(text ?? "", "");

    public TrustBundle WithCluster(string pem) => this with { Cluster = AppendIfMissing(Cluster, pem) };

    /// <summary>Replaces a cluster CA's certificate with a newer certificate that has the same subject.</summary>
    public TrustBundle WithNewCopy(string pem)
    {
        using var copy = X509Certificate2.CreateFromPem(pem);
        var all = new X509Certificate2Collection();
        all.ImportFromPem(Cluster);
        var texts = all.Select(each => each.Subject == copy.Subject ? pem : each.ExportCertificatePem() + "\n");
        return this with { Cluster = string.Concat(texts) };
    }

    public TrustBundle WithHttps(string pem) => this with { Https = AppendIfMissing(Https, pem) };

    public string ToText() => Https.Length == 0 ? Cluster : $"{Cluster.TrimEnd()}\n{Divider}{Https}";

    private static string AppendIfMissing(string all, string pem) =>
        all.Contains(pem.Trim(), StringComparison.Ordinal) ? all : $"{all.TrimEnd()}\n{pem}".TrimStart();
}
