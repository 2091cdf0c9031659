using System.Text.Json.Nodes;
using Amazon.ECR;
using Amazon.ECR.Model;
using Quorum.Features.Images.Registry;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Infra.Export;
using Quorum.LocalCloud.Iam;
using Quorum.LocalCloud.Tests.Host;

namespace Quorum.LocalCloud.Tests.TargetPrefix;

/// <summary>Tests an ECR registry that uses enhanced scanning by Amazon Inspector.</summary>
public sealed class EnhancedScanTests
{
    private const string TargetPrefix = "AmazonEC2ContainerRegistry_V20150921";

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Findings_OfInspector_NeedPermissionsThatTheDeployRoleHas()
    {
        await using var cloud = await TestCloud.StartAsync();
        var config = new InfraConfig
        {
            ClusterName = Graphs.Cluster,
            Region = Graphs.Region,
            AccountId = "000000000000",
            GitHubRepository = "octo@1/repo@2",
        };
        await Graphs.ApplyAsync(cloud, JsonNode.Parse(await GraphExport.ExportAsync(config, "dev"))!.AsObject());
        await TestCloud.CallAsync(cloud.Http, $"{TargetPrefix}.PutRegistryScanningConfiguration", """{"scanType":"ENHANCED"}""");
        await cloud.RestartAsync();
        await TestCloud.CallAsync(cloud.Http, $"{TargetPrefix}.DescribeImageScanFindings", """{"repositoryName":"quorum/elasticsearch"}""");

        var recordedCalls = await cloud.Http.GetStringAsync("/_quorum/calls");
        var role = cloud.World.Get<RoleStore>().Find($"arn:aws:iam::000000000000:role/{config.RoleName("deploy")}")!;
        Assert.All(["inspector2:ListCoverage", "inspector2:ListFindings"], action =>
        {
            Assert.Equal(Ruling.Allowed, role.May(action, "*", new Dictionary<string, string>()));
            Assert.Contains(action, recordedCalls);
        });
    }

    [Theory]
    [InlineData(true, "", "", "CRITICAL")]
    [InlineData(false, "", "", "CRITICAL")]
    [InlineData(true, "LOW", "LOW", "LOW CRITICAL")]
    public async Task Gate_FindingsComeAfterComplete_Blocks(bool justPushed, params string[] answers) =>
        Assert.Contains("CRITICAL", (await Assert.ThrowsAsync<StageException>(() => RunScanGateAsync(justPushed, answers))).Message);

    [Theory]
    [InlineData("UNTRIAGED", "scanned, 1 UNTRIAGED, none blocking")]
    [InlineData("", "scanned, no findings")]
    public async Task Gate_NothingCritical_Passes(string answer, string expectedText) =>
        Assert.Equal(expectedText, await RunScanGateAsync(true, answer));

    /// <param name="answers">The severities in each successive response. The last response is repeated.</param>
    private static async Task<string> RunScanGateAsync(bool justPushed, params string[] answers)
    {
        using var inspector = new Inspector(answers);
        return await new ScanGate(inspector, inspector, [])
            .RequireAsync("q/es", "sha256:0", justPushed, new SynchronousProgress<StageProgress>(_ => { }), default);
    }

    private sealed class Inspector(string[] answers)
        : AmazonECRClient("id", "key", new AmazonECRConfig { ServiceURL = "http://127.0.0.1:1" }), IClock
    {
        private int _requestCount;

        public DateTimeOffset Now { get; private set; } = DateTimeOffset.UnixEpoch;

        public Task Delay(TimeSpan time, CancellationToken cancellation) => Task.FromResult(Now += time);

        public override Task<DescribeImageScanFindingsResponse> DescribeImageScanFindingsAsync(
            DescribeImageScanFindingsRequest request, CancellationToken cancellationToken = default)
        {
            var found = answers[Math.Min(_requestCount++, answers.Length - 1)].Split(' ', StringSplitOptions.RemoveEmptyEntries)
                .Select(severity => new EnhancedImageScanFinding { Title = "CVE-1", Severity = severity }).ToList();
            return Task.FromResult(new DescribeImageScanFindingsResponse
            {
                ImageScanStatus = new() { Status = ScanStatus.COMPLETE },
                ImageScanFindings = new() { Findings = [], EnhancedFindings = found.Count > 0 ? found : null },
            });
        }
    }
}
