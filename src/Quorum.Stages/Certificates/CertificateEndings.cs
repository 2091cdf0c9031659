using Quorum.Cluster.Expiry;
using Quorum.Foundation;
using Quorum.Secrets;

namespace Quorum.Certificates;

/// <summary>Turns the certificates' dates into items of the list of all that ends.</summary>
internal static class CertificateEndings
{
    private const string StoreANewOne = "store the new one in the parameter that httpsCertificate names";

    public static IEnumerable<Ending> Of(CertificateLives lives)
    {
        if (lives.Slots is []) yield break;

        Remedy renewal = lives.Expired is null ? Advice.Deploy : WayOut(lives);
        yield return Item("node-certificate", "the nodes' oldest certificate", lives.NodesEnd, lives.NodesDueFrom, renewal);
        yield return Item("ca", "the cluster's CA", lives.Ca.Ends, lives.CaDueFrom, renewal);

        if (lives.Https is { } https)
        {
            var dueFrom = Ending.LastPart(CertificateLives.Parts, https.Begins, https.Ends);
            if (lives.Expired is null) renewal = $"{StoreANewOne}, then {Advice.Deploy}";
            yield return Item("https-certificate", "your HTTPS certificate", https.Ends, dueFrom, renewal);
        }
        else if (lives.State.FormerCaEnds is { } ends && ends > lives.Now)
        {
            yield return CopiesOfTheCa(lives, ends);
        }

        Ending Item(string kind, string what, DateTimeOffset at, DateTimeOffset dueFrom, Remedy how) =>
            new(kind, what, at, how) { DueFrom = dueFrom, ByDeploy = lives.Expired is null };
    }

    /// <summary>Returns the way out once something has expired.</summary>
    public static Remedy WayOut(CertificateLives lives)
    {
        var hasNewHttps = lives.State.Https is null || lives.State.HttpsLife?.Ends > lives.Now;
        if (!lives.HasHttpsExpired || hasNewHttps) return Advice.RenewCertificates;

        return $"{StoreANewOne}, then {Advice.RenewCertificates}";
    }

    /// <summary>Quorum cannot see which file an application has, so a person says when all have the new one.</summary>
    private static Ending CopiesOfTheCa(CertificateLives lives, DateTimeOffset ends)
    {
        var extended = lives.Ca.Ends - CertificateAuthority.CaValidity;
        var what = $"each copy of the CA from before {Ending.Day(extended)}";
        Remedy remedy =
            $"restart the applications, so that they read ca-certificate again, then {Advice.Deploy.With("--clients-restarted")}";
        return new("ca-copies", what, ends, remedy) { DueFrom = Ending.LastPart(CertificateLives.Parts, extended, ends) };
    }
}
