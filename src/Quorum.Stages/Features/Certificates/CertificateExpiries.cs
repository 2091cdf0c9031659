using Quorum.Base.Cluster.Expiry;
using Quorum.Foundation;

namespace Quorum.Features.Certificates;

/// <summary>Lists the cluster's certificates for expiry warnings, each with its expiry date and advice on how to renew it.</summary>
internal static class CertificateExpiries
{
    private const string StoreNewCertificateAdvice = "store a new certificate in the SSM parameter that httpsCertificate specifies";

    public static IEnumerable<ExpiringItem> Of(CertificateDates dates)
    {
        if (dates.Slots is []) yield break;

        Remedy renewal = dates.ExpiredDescription is null ? Advice.Deploy : AdviceAfterExpiry(dates);
        yield return Item("node-certificate", "the nodes' oldest certificate", dates.NodesExpiry, dates.NodesDueFrom, renewal);
        yield return Item("ca", "the cluster's CA", dates.Ca.Ends, dates.CaDueFrom, renewal);

        if (dates.Https is { } https)
        {
            var dueFrom = ExpiringItem.WarningStart(CertificateDates.RenewalWindowDivisor, https.Begins, https.Ends);
            if (dates.ExpiredDescription is null) renewal = $"{StoreNewCertificateAdvice}, then run {Advice.Deploy}";
            yield return Item("https-certificate", "your HTTPS certificate", https.Ends, dueFrom, renewal);
        }
        else if (dates.State.FormerCaEnds is { } expires && expires > dates.Now)
        {
            yield return FormerCaExpiry(dates, expires);
        }

        ExpiringItem Item(string kind, string what, DateTimeOffset time, DateTimeOffset dueFrom, Remedy remedy) =>
            new(kind, what, time, remedy) { DueFrom = dueFrom, ByDeploy = dates.ExpiredDescription is null };
    }

    /// <summary>Returns the advice for a cluster with an expired certificate.</summary>
    public static Remedy AdviceAfterExpiry(CertificateDates dates)
    {
        var hasNewHttps = dates.State.Https is null || dates.State.HttpsLife?.Ends > dates.Now;
        if (!dates.HasHttpsExpired || hasNewHttps) return Advice.RenewCertificates;

        return $"{StoreNewCertificateAdvice}, then run {Advice.RenewCertificates}";
    }

    /// <summary>
    /// Returns the expiry of the old CA certificate that applications may still use. Quorum cannot see which certificate they have loaded,
    /// so a user must confirm that all have the new one.
    /// </summary>
    private static ExpiringItem FormerCaExpiry(CertificateDates dates, DateTimeOffset expires)
    {
        var extendedAt = dates.Ca.Ends - CertificateAuthority.CaValidity;
        var what = $"the old CA certificate (replaced on {ExpiringItem.FormatDate(extendedAt)}, but applications may still use it)";
        Remedy remedy =
            $"restart the applications, so that they reload the CA from the SSM parameter ca-certificate, "
            + $"then clear this warning with {Advice.Deploy.With("--clients-restarted")}";
        return new("ca-copies", what, expires, remedy)
        {
            DueFrom = ExpiringItem.WarningStart(CertificateDates.RenewalWindowDivisor, extendedAt, expires),
        };
    }
}
