using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Quorum.Base.Cluster.Security;
using Quorum.Features.Certificates;
using Quorum.Tests.Pipeline.SmokeTestCluster;

namespace Quorum.Tests.Features.Certificates;

/// <summary>All dates in these tests differ, so a test fails if the code compares the wrong date.</summary>
public sealed class CertificatePeriodTests
{
    private static readonly CertificateDates Dates =
        new(Day(0), TlsState.First, new(Day(-1), Day(364), Day(100)), new(Day(-500), Day(2000)), [new("es-a1", Day(200), null)]);

    [Theory]
    [InlineData(10, 20, 30, 40)]
    [InlineData(40, 10, 20, 30)]
    [InlineData(30, 40, 10, 20)]
    [InlineData(20, 30, 40, 10)]
    public void FirstExpiry_OfAllCertificates_IsTheEarliest(int nodeExpiry, int storedExpiry, int httpsExpiry, int formerExpiry)
    {
        var dates = Dates with
        {
            Slots = [new("es-a1", Day(200), new(Day(-9), Day(90))), new("es-b1", Day(nodeExpiry), new(Day(-2), Day(httpsExpiry)))],
            Signing = Dates.Signing with { Ends = Day(storedExpiry) },
            FormerSigning = Dates.Signing with { Ends = Day(formerExpiry) },
        };

        Assert.Equal(Day(10), dates.FirstExpiry);
    }

    [Theory]
    [InlineData(-1, false)]
    [InlineData(0, true)]
    public void Deadline_AtItsExactTime_IsReached(int seconds, bool isReached)
    {
        var withHttps = DatesAt(Day(50)) with { Slots = [new("es-a1", Day(200), new(Day(-9), Day(50)))] };

        Assert.Equal(isReached, DatesAt(Dates.NodesDueFrom).AreNodesDue);
        Assert.Equal(isReached, DatesAt(Dates.CaDueFrom).IsCaDue);
        Assert.Equal(isReached, DatesAt(Day(200)).RefusalIfExpired() is not null);
        Assert.Equal(isReached, withHttps.HasHttpsExpired);

        CertificateDates DatesAt(DateTimeOffset deadline) => Dates with { Now = deadline.AddSeconds(seconds) };
    }

    [Fact]
    public void StoredCertificates_SignedYesterday_AreFreshWhateverTheNodesStillUse() => Assert.False(Dates.MayRenewEarly);

    [Fact]
    public void Nodes_StartedBetweenSignings_EachKeepTheExpiryOfTheirOwnCertificate()
    {
        var first = SigningDates.Of(new(Day(0), Day(100)));
        var second = first.AfterRenewal(new(Day(10), Day(110)), [Day(5)]);

        var third = second.AfterRenewal(new(Day(20), Day(120)), [Day(15), Day(5)]);

        Assert.Equal(Day(100), third.ExpiryFor(Day(5)));
        Assert.Equal(Day(110), third.ExpiryFor(Day(15)));
        Assert.Equal(Day(120), third.ExpiryFor(third.At));
        Assert.Equal(Day(100), third.FormerEnds);
        Assert.Equal(first, third.Former?.Former);
    }

    [Fact]
    public void PreviousGeneration_Replaced_KeepsItsExpiryForTheNodesThatUseIt()
    {
        var dates = Dates with
        {
            FormerSigning = SigningDates.Of(new(Day(-300), Day(65))),
            Slots = [new("es-a1", Day(65), null) { StartedAt = Day(-200), HasFormerGeneration = true }],
        };

        var state = dates.StateWithDatesOf(new(Day(0), Day(365)), dates.FormerGeneration);

        Assert.Equal(Day(65), state.FormerSigned!.ExpiryFor(Day(-200)));
    }

    [Fact]
    public void Chain_WhoseYoungerCertificateExpiresFirst_ExpiresWithThatOne()
    {
        var chain = $"{Certificate(Day(0), Day(90))}\n{Certificate(Day(10), Day(20))}";

        Assert.Equal(Day(20), CertificateValidity.ShortestOf(chain).Ends);

        static string Certificate(DateTimeOffset validFrom, DateTimeOffset expiresAt)
        {
            using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
            using var certificate = new CertificateRequest("CN=test", key, HashAlgorithmName.SHA256).CreateSelfSigned(validFrom, expiresAt);
            return certificate.ExportCertificatePem();
        }
    }

    private static DateTimeOffset Day(int number) => Healthy.Now.AddDays(number);
}
