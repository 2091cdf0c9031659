using Quorum.Cluster.Expiry;
using Quorum.Foundation;
using Quorum.Secrets;

namespace Quorum.Certificates;

/// <summary>Lists the cluster's certificates for expiry warnings, each with its expiry date and advice on how to renew it.</summary>
internal static class CertificateExpiries
{
    private const string StoreANewOne = "store a new certificate in the SSM parameter that httpsCertificate specifies";

    public static IEnumerable<ExpiringItem> Of(CertificateDates lives)
    {
        if (lives.Slots is []) yield break;

        Remedy renewal = lives.Expired is null ? Advice.Deploy : NextStep(lives);
        yield return Item("node-certificate", "the nodes' oldest certificate", lives.NodesEnd, lives.NodesDueFrom, renewal);
        yield return Item("ca", "the cluster's CA", lives.Ca.Ends, lives.CaDueFrom, renewal);

        if (lives.Https is { } https)
        {
            var dueFrom = ExpiringItem.LastPart(CertificateDates.Parts, https.Begins, https.Ends);
            if (lives.Expired is null) renewal = $"{StoreANewOne}, then run {Advice.Deploy}";
            yield return Item("https-certificate", "your HTTPS certificate", https.Ends, dueFrom, renewal);
        }
        else if (lives.State.FormerCaEnds is { } expires && expires > lives.Now)
        {
            yield return CopiesOfTheCa(lives, expires);
        }

        ExpiringItem Item(string kind, string what, DateTimeOffset at, DateTimeOffset dueFrom, Remedy how) =>
            new(kind, what, at, how) { DueFrom = dueFrom, ByDeploy = lives.Expired is null };
    }

    /// <summary>Returns the advice for a cluster with an expired certificate.</summary>
    public static Remedy NextStep(CertificateDates lives)
    {
        var hasNewHttps = lives.State.Https is null || lives.State.HttpsLife?.Ends > lives.Now;
        if (!lives.HasHttpsExpired || hasNewHttps) return Advice.RenewCertificates;

        return $"{StoreANewOne}, then run {Advice.RenewCertificates}";
    }

    /// <summary>
    /// Returns the expiry of the old CA certificate that applications may still use. Quorum cannot see which certificate they have loaded,
    /// so a user must confirm that all have the new one.
    /// </summary>
    private static ExpiringItem CopiesOfTheCa(CertificateDates lives, DateTimeOffset expires)
    {
        var extended = lives.Ca.Ends - CertificateAuthority.CaValidity;
        var what = $"the old CA certificate (replaced on {ExpiringItem.Day(extended)}, but applications may still use it)";
        Remedy remedy =
            $"restart the applications, so that they reload the CA from the SSM parameter ca-certificate, "
            + $"then clear this warning with {Advice.Deploy.With("--clients-restarted")}";
        return new("ca-copies", what, expires, remedy) { DueFrom = ExpiringItem.LastPart(CertificateDates.Parts, extended, expires) };
    }
}
