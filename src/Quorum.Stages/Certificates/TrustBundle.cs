using System.Security.Cryptography.X509Certificates;
using Quorum.Secrets;

namespace Quorum.Certificates;

/// <summary>
/// The text of <see cref="SecretNames.TrustedCas"/>. Clients trust all of it. Among themselves nodes trust only what
/// stands above the divider: otherwise any certificate of the team's CA would let a machine join the cluster.
/// </summary>
/// <param name="Cluster">The cluster's own CAs, PEM.</param>
/// <param name="Https">The CAs of the team's HTTPS certificates, PEM; may be empty.</param>
internal sealed record TrustBundle(string Cluster, string Https)
{
    /// <summary>The container's entry point cuts the text at this line. Readers of PEM skip it.</summary>
    private const string Divider = "# HTTPS only\n";

    public static TrustBundle Parse(string? text) =>
        text?.Split(Divider, 2) is [var cluster, var https] ? new(cluster, https) : new(text ?? "", "");

    public TrustBundle WithCluster(string pem) => this with { Cluster = With(Cluster, pem) };

    /// <summary>Puts a CA of the cluster in the place of its former copy.</summary>
    public TrustBundle WithNewCopy(string pem)
    {
        using var copy = X509Certificate2.CreateFromPem(pem);
        var all = new X509Certificate2Collection();
        all.ImportFromPem(Cluster);
        var texts = all.Select(each => each.Subject == copy.Subject ? pem : each.ExportCertificatePem() + "\n");
        return this with { Cluster = string.Concat(texts) };
    }

    public TrustBundle WithHttps(string pem) => this with { Https = With(Https, pem) };

    public string ToText() => Https.Length == 0 ? Cluster : $"{Cluster.TrimEnd()}\n{Divider}{Https}";

    private static string With(string all, string pem) =>
        all.Contains(pem.Trim(), StringComparison.Ordinal) ? all : $"{all.TrimEnd()}\n{pem}".TrimStart();
}
