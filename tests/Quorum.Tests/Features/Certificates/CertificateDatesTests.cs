using Quorum.Base.Cluster.Security;
using Quorum.Features.Certificates;
using Quorum.Tests.Pipeline.SmokeTestCluster;

namespace Quorum.Tests.Features.Certificates;

public sealed class CertificateDatesTests
{
    private static readonly DateTimeOffset Now = Healthy.Now;

    [Theory]
    [InlineData(1, 1000, true, "^$")]
    [InlineData(100, 1000, false, "^$")]
    [InlineData(100, 1000, true, "^the slots that restart also get renewed certificates")]
    [InlineData(300, 1000, false, "^renew the nodes' certificates")]
    [InlineData(1, 500, false, "^extend the CA")]
    public void Plan_ByTheAgeOfTheCertificates_NamesWhatTheDeploymentRenews(int ageInDays, int caDaysLeft, bool rolls, string expected) =>
        Assert.Matches(expected, string.Join('\n', Dates(ageInDays, caDaysLeft).PlanLines(rolls)));

    /// <summary>
    /// A run that resumes an interrupted renewal must compute the same renewal label, because a new label restarts every slot.
    /// </summary>
    [Fact]
    public void Renewal_ThatIsDue_IsNamedAfterTheSigningThatTheNodesGet()
    {
        var interrupted = Dates(ageInDays: 1) with { Slots = Dates(ageInDays: 300).Slots };

        Assert.Equal("earlier", Dates(ageInDays: 100).NextRenewalLabel);
        Assert.Equal("earlier", (Dates(ageInDays: 300) with { Slots = [] }).NextRenewalLabel);
        Assert.Equal($"{Now:s}", Dates(ageInDays: 300).NextRenewalLabel);
        Assert.Equal($"{Now.AddDays(-1):s}", interrupted.NextRenewalLabel);
    }

    [Fact]
    public void Slot_WithAnExpiredHttpsCertificate_CountsAsExpiredDespiteAValidNodeCertificate()
    {
        var dates = Dates(ageInDays: 1);
        dates = dates with { Slots = [.. dates.Slots, new("es-b1", dates.NodesExpiry, new(Now.AddDays(-30), Now))] };

        Assert.Equal(["es-b1"], dates.ExpiredSlots);
        Assert.Matches("because your HTTPS certificate expired", dates.RefusalIfExpired()?.Message);
    }

    /// <param name="ageInDays">The days since the nodes' certificates were signed.</param>
    private static CertificateDates Dates(int ageInDays, int caDaysLeft = 1000)
    {
        var signedAt = Now.AddDays(-ageInDays);
        var expiresAt = signedAt + CertificateAuthority.NodeValidity;
        var state = TlsState.First with { Renewal = "earlier" };
        return new(
            Now,
            state,
            new(signedAt, expiresAt, expiresAt),
            new(signedAt, Now.AddDays(caDaysLeft)),
            [new("es-a1", expiresAt, null)]);
    }
}
