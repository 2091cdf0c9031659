using Quorum.Features.Smoke;
using Quorum.Rollout.Observing;
using Quorum.Tests.Pipeline.SmokeTestCluster;

namespace Quorum.Tests.Features.Status;

public sealed class StoppedIlmAdviceTests
{
    [Theory]
    [InlineData("cluster.metadata.quorum.ilm-mode", false)]
    [InlineData("cluster.metadata.owner", true)]
    public void SmokeTest_WithIlmStopped_AdvisesToStartItUnlessARestoreStoppedIt(string setting, bool advisesToStart)
    {
        var seen = Healthy.Seen with
        {
            HealthReport = Healthy.Report(("ilm", HealthStatus.Yellow)),
            Settings = Healthy.Settings(setting, "KEPT_STOPPED logs"),
        };

        var remedy = HostChecks.All.Single(check => check.Name == "health-report").BetterRemedy(seen, Healthy.Expected);

        Assert.Equal(advisesToStart, remedy!.Contains("/_ilm/start"));
    }
}
