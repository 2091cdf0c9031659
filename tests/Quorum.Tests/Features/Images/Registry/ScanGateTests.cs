using Amazon.ECR;
using Amazon.ECR.Model;
using Quorum.Features.Images.Registry;
using Quorum.Foundation;

namespace Quorum.Tests.Features.Images.Registry;

public sealed class ScanGateTests
{
    private readonly ManualClock clock = new();
    private readonly List<StageProgress> told = [];

    private static DescribeImageScanFindingsResponse Answer(ScanStatus status, params (string Name, string Severity)[] findings) => new()
    {
        ImageScanStatus = new ImageScanStatus { Status = status, Description = "d" },
        ImageScanFindings = new ImageScanFindings
        {
            Findings = [.. findings.Select(finding => new ImageScanFinding { Name = finding.Name, Severity = finding.Severity })],
        },
    };

    private Task<string> Run(
        Func<int, DescribeImageScanFindingsResponse> answers, IReadOnlyList<ScanException>? exceptions = null, bool justPushed = true)
    {
        var asked = 0;
        string? page = null;
        var ecr = new FakeEcr
        {
            Scan = request =>
            {
                Assert.Equal(("q/es", "sha256:0", page), (request.RepositoryName, request.ImageId.ImageDigest, request.NextToken));
                var answer = answers(++asked);
                page = answer.NextToken;
                return answer;
            },
        };
        return new ScanGate(ecr, clock, exceptions ?? []).RequireAsync(
            "q/es", "sha256:0", justPushed, new SynchronousProgress<StageProgress>(told.Add), default);
    }

    [Fact]
    public async Task Require_ScanUnderWay_IsWaitedForAndTold()
    {
        Assert.Equal("scanned, no findings", await Run(asked => Answer(asked < 5 ? ScanStatus.IN_PROGRESS : ScanStatus.COMPLETE)));
        Assert.Contains(new StageProgress("scan", "in_progress"), told);
    }

    [Fact]
    public async Task Require_ScanNeverEnds_FailsAtTheLimit() =>
        Assert.Contains(
            "still IN_PROGRESS after 5 minutes",
            (await Assert.ThrowsAsync<StageException>(() => Run(_ => Answer(ScanStatus.IN_PROGRESS)))).Message);

    [Fact]
    public async Task Require_LesserFindings_PassAndAreCounted() =>
        Assert.Equal(
            "scanned, 2 HIGH, 1 LOW, none blocking",
            await Run(_ => Answer(ScanStatus.COMPLETE, ("CVE-1", "HIGH"), ("CVE-2", "LOW"), ("CVE-3", "HIGH"))));

    [Theory]
    [InlineData("CRITICAL")]
    [InlineData("APOCALYPTIC")]
    public async Task Require_SevereOrUnknownSeverity_Blocks(string severity) =>
        Assert.Contains(
            "CVE-9", (await Assert.ThrowsAsync<StageException>(() => Run(_ => Answer(ScanStatus.COMPLETE, ("CVE-9", severity))))).Message);

    /// <summary>Enhanced scanning never completes, and has a list of its own.</summary>
    [Fact]
    public async Task Require_CriticalFindingOfEnhancedScanning_Blocks()
    {
        var answer = Answer(ScanStatus.ACTIVE);
        answer.ImageScanFindings.EnhancedFindings =
            [new() { Severity = "CRITICAL", PackageVulnerabilityDetails = new() { VulnerabilityId = "CVE-7" } }];
        Assert.Contains("CVE-7", (await Assert.ThrowsAsync<StageException>(() => Run(_ => answer))).Message);
    }

    [Fact]
    public async Task Require_ExceptedUntilToday_PassesAndBlocksTheDayAfter()
    {
        ScanException[] policy = [new("CVE-9", DateOnly.FromDateTime(clock.Now.UtcDateTime), "no fix yet")];

        await Run(_ => Answer(ScanStatus.COMPLETE, ("CVE-9", "CRITICAL")), policy);
        clock.Now += TimeSpan.FromDays(1);

        Assert.Contains(
            "its exception expired",
            (await Assert.ThrowsAsync<StageException>(() => Run(_ => Answer(ScanStatus.COMPLETE, ("CVE-9", "CRITICAL")), policy))).Message);
    }

    [Fact]
    public async Task Require_BlockingOnTheSecondPage_IsSeen()
    {
        var error = await Assert.ThrowsAsync<StageException>(() => Run(asked =>
        {
            var answer = asked == 1 ? Answer(ScanStatus.COMPLETE, ("CVE-1", "LOW")) : Answer(ScanStatus.COMPLETE, ("CVE-2", "CRITICAL"));
            answer.NextToken = asked == 1 ? "more" : null;
            return answer;
        }));

        Assert.Contains("CVE-2", error.Message);
    }

    [Theory]
    [InlineData("UNSUPPORTED_IMAGE")]
    [InlineData("FAILED")]
    [InlineData("SCAN_ELIGIBILITY_EXPIRED")]
    public async Task Require_CannotBeScanned_SaysSo(string status) =>
        Assert.StartsWith($"not scanned: {status}", await Run(_ => Answer(ScanStatus.FindValue(status))));

    /// <summary>A scan starts some time after the push; an old image may never get one.</summary>
    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 30)]
    public async Task Require_NoScan_SaysSoAtOnceOrWhenItShouldHaveStarted(bool justPushed, int seconds)
    {
        var before = clock.Now;

        Assert.StartsWith("not scanned", await Run(_ => throw new ScanNotFoundException("none"), justPushed: justPushed));
        Assert.Equal(before.AddSeconds(seconds), clock.Now);
    }

    [Fact]
    public async Task Require_ScanStartsLate_IsFound() =>
        Assert.StartsWith("scanned", await Run(asked => asked < 3 ? throw new ScanNotFoundException("none") : Answer(ScanStatus.COMPLETE)));

    [Fact]
    public void Read_File_GivesItsExceptionsAndNoneWithoutIt()
    {
        using var folder = new TempFolder();
        Assert.Empty(ScanException.Read(folder.Path));
        folder.Write(ScanException.FileName, """[{"name":"CVE-1","until":"2026-12-31","reason":"r"}]""");

        Assert.Equal(new ScanException("CVE-1", new DateOnly(2026, 12, 31), "r"), Assert.Single(ScanException.Read(folder.Path)));
    }

    [Theory]
    [InlineData("{")]
    [InlineData("""[{"name":"CVE-1","reason":"for ever"}]""")]
    [InlineData("""[{"name":"CVE-1","until":"soon","reason":"r"}]""")]
    [InlineData("""[{"name":"CVE-1","until":"2026-12-31","reason":" "}]""")]
    public void Read_Unusable_NamesTheFile(string text)
    {
        using var folder = new TempFolder().Write(ScanException.FileName, text);

        Assert.Contains(ScanException.FileName, Assert.Throws<StageException>(() => ScanException.Read(folder.Path)).Message);
    }
}
