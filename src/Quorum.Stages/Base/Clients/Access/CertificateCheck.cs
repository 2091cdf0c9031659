using System.Globalization;
using System.Security.Cryptography.X509Certificates;

namespace Quorum.Base.Clients.Access;

/// <summary>Validates a node's certificate, and explains why it is rejected. The system's CAs are not trusted.</summary>
internal static class CertificateCheck
{
    private const string ExpiredOnPhrase = "expired on";

    /// <param name="intermediates">The additional certificates that the node sent.</param>
    /// <param name="now">The time to validate for, or null to use the system time.</param>
    /// <returns>Null when the certificate is accepted.</returns>
    public static string? WhyRefused(
        X509Certificate2 nodeCertificate,
        X509Certificate2Collection intermediates,
        X509Certificate2Collection roots,
        bool matchesHostName,
        DateTimeOffset? now = null)
    {
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.CustomTrustStore.AddRange(roots);
        chain.ChainPolicy.ExtraStore.AddRange(intermediates);
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        if (now is { } given) chain.ChainPolicy.VerificationTime = given.LocalDateTime;

        if (chain.Build(nodeCertificate)) return matchesHostName ? null : "TLS: the node's certificate does not match the host name";

        var outsideValidity = chain.ChainElements
            .FirstOrDefault(element => HasStatus(element.ChainElementStatus, X509ChainStatusFlags.NotTimeValid));
        if (outsideValidity?.Certificate is { } certificate)
        {
            var subject = certificate.Equals(nodeCertificate) ? "the node's certificate" : "the certificate of the node's CA";
            return certificate.NotBefore > chain.ChainPolicy.VerificationTime
                ? $"TLS: {subject} is not valid before {FormatTime(certificate.NotBefore)}"
                : $"TLS: {subject} {ExpiredOnPhrase} {FormatTime(certificate.NotAfter)}";
        }

        var reasons = chain.ChainStatus.Select(each => each.StatusInformation.Trim());
        return HasStatus(chain.ChainStatus, X509ChainStatusFlags.PartialChain | X509ChainStatusFlags.UntrustedRoot)
            ? $"TLS: the node's certificate is from a CA ({nodeCertificate.Issuer}) that is not in the SSM parameter ca-certificate"
            : $"TLS: the node's certificate is refused: {string.Join("; ", reasons)}";
    }

    /// <summary>
    /// Returns true if an error reports an expired certificate. The error may come from this class, or from Python or curl on the bastion.
    /// </summary>
    public static bool ReportsExpiry(string why) =>
        why.Contains("certificate has expired", StringComparison.Ordinal)
        || (why.Contains("TLS: ", StringComparison.Ordinal) && why.Contains($" {ExpiredOnPhrase} ", StringComparison.Ordinal));

    private static bool HasStatus(X509ChainStatus[] all, X509ChainStatusFlags flags) =>
        Array.Exists(all, each => (each.Status & flags) != 0);

    private static string FormatTime(DateTime time) =>
        time.ToUniversalTime().ToString("yyyy-MM-dd HH:mm 'UTC'", CultureInfo.InvariantCulture);
}
