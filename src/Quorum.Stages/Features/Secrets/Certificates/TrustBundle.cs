using Quorum.Secrets;

namespace Quorum.Features.Secrets.Certificates;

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

    public TrustBundle WithHttps(string pem) => this with { Https = With(Https, pem) };

    public string ToText() => Https.Length == 0 ? Cluster : $"{Cluster.TrimEnd()}\n{Divider}{Https}";

    private static string With(string all, string pem) =>
        all.Contains(pem.Trim(), StringComparison.Ordinal) ? all : $"{all.TrimEnd()}\n{pem}".TrimStart();
}
