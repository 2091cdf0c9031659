using System.Globalization;
using System.Security.Cryptography.X509Certificates;

namespace Quorum.Clients.Access;

/// <summary>Judges a node's certificate, and says why it is refused. The system's CAs are not trusted.</summary>
internal static class CertificateCheck
{
    /// <param name="intermediates">What the node has sent beside its own certificate.</param>
    /// <param name="now">Null for the system's time.</param>
    /// <returns>Null when the certificate is accepted.</returns>
    public static string? WhyRefused(
        X509Certificate2 own,
        X509Certificate2Collection intermediates,
        X509Certificate2Collection roots,
        bool hasTheName,
        DateTimeOffset? now = null)
    {
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.CustomTrustStore.AddRange(roots);
        chain.ChainPolicy.ExtraStore.AddRange(intermediates);
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        if (now is { } given) chain.ChainPolicy.VerificationTime = given.LocalDateTime;

        if (chain.Build(own)) return hasTheName ? null : "TLS: the node's certificate is for other names";

        var untimely = chain.ChainElements
            .FirstOrDefault(element => Has(element.ChainElementStatus, X509ChainStatusFlags.NotTimeValid));
        if (untimely?.Certificate is { } certificate)
        {
            var whose = certificate.Equals(own) ? "the node's certificate" : "the certificate of the node's CA";
            return certificate.NotBefore > chain.ChainPolicy.VerificationTime
                ? $"TLS: {whose} is not valid before {Time(certificate.NotBefore)}"
                : $"TLS: {whose} expired on {Time(certificate.NotAfter)}";
        }

        var reasons = chain.ChainStatus.Select(each => each.StatusInformation.Trim());
        return Has(chain.ChainStatus, X509ChainStatusFlags.PartialChain | X509ChainStatusFlags.UntrustedRoot)
            ? $"TLS: the node's certificate is from a CA that ca-certificate lacks ({own.Issuer})"
            : $"TLS: the node's certificate is refused: {string.Join("; ", reasons)}";
    }

    /// <summary>Recognises an expired certificate in these words, and in those of Python and curl on the bastion.</summary>
    public static bool SaysExpired(string why) =>
        why.Contains("certificate has expired", StringComparison.Ordinal)
        || (why.Contains("TLS: ", StringComparison.Ordinal) && why.Contains(" expired on ", StringComparison.Ordinal));

    private static bool Has(X509ChainStatus[] all, X509ChainStatusFlags flags) =>
        Array.Exists(all, each => (each.Status & flags) != 0);

    private static string Time(DateTime time) =>
        time.ToUniversalTime().ToString("yyyy-MM-dd HH:mm 'UTC'", CultureInfo.InvariantCulture);
}
