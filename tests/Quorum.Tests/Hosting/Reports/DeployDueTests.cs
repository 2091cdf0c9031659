using Quorum.Base.Cluster.Expiry;
using Quorum.Base.Running;
using Quorum.Foundation;
using Quorum.Hosting.Reports;
using Quorum.Pipeline.SmokeTestCluster;

namespace Quorum.Tests.Hosting.Reports;

/// <summary>Tests the step output deploy-due, which tells the weekly workflow to start a deployment.</summary>
public sealed class DeployDueTests : IDisposable
{
    private readonly string _outputsFile = Path.GetTempFileName();

    public void Dispose() => File.Delete(_outputsFile);

    [Theory]
    [InlineData(true, -1, "true")]
    [InlineData(true, 1, "false")]
    [InlineData(false, -1, "false")]
    public void Output_AlsoOfAFailedRun_IsTrueOnlyWhenDeployRenewsWhatIsDue(bool byDeploy, int dueInDays, string expected)
    {
        var now = DateTimeOffset.UnixEpoch;
        var expiringItem =
            new ExpiringItem("kind", "it", now.AddDays(9), Advice.Deploy) { ByDeploy = byDeploy, DueFrom = now.AddDays(dueInDays) };
        var results = new RunResults();
        results.Smoke.Expiries = new(now, [expiringItem], ReadErrors: []);
        var github = GitHubActionsTests.Active(summary: "", _outputsFile, TextWriter.Null, new Redaction());

        new StepOutputs(github, results).Write(SampleReport.Of(failed: true));

        Assert.Matches($@"(?m)^deploy-due(=|<<\S+\r?\n){expected}\r?$", File.ReadAllText(_outputsFile));
    }
}
