using Quorum.Scenarios.Features.History;

namespace Quorum.Scenarios.Features.Status;

/// <summary>Tests what the nightly role, which may not read the nodes' logs, reports when only a log has the cause.</summary>
[Trait(Tier.Name, Tier.EveryCommit)]
public sealed class UnreadableLogTests : LabScenario
{
    internal override Shape Shape => Edits.StartShape;

    [Fact]
    public async Task Nightly_WithANodeThatDoesNotStart_NamesTheCommandThatShowsTheCause()
    {
        Lab.Set("ElasticsearchVersion", "8.17.3");
        Lab.BreakConfiguration();
        await Lab.FailureOfAsync("Deploy");

        foreach (var report in await NightlyReportsAsync())
        {
            Assert.Matches(@"does not start\W+(why: )?Elasticsearch refused to start.*; this role may not read", report);
            Assert.Contains("no.such.setting", await FollowLogsAdviceAsync(report));
        }
    }

    [Fact]
    public async Task Nightly_WithALostQuorum_BlamesNoPasswordAndNamesTheCommandThatShowsTheCause()
    {
        await Lab.LoseVolumesAsync("es-a1", "es-b1");
        await Lab.UntilAsync(status => status.Problem?.Name == "quorum-lost");
        await Lab.Clock.Delay(TimeSpan.FromMinutes(20), Lab.Cancellation);

        foreach (var report in await NightlyReportsAsync())
        {
            Assert.True(report.Contains("no master responds") && !report.Contains("show no cause"), report);
            Assert.Contains("master not discovered", await FollowLogsAdviceAsync(report));
        }
    }

    /// <summary>Returns the output of Status, and the failure of the smoke test that the nightly workflow puts into its issue.</summary>
    private async Task<string[]> NightlyReportsAsync()
    {
        var status = await Lab.RunAsAsync("nightly", "Status");
        await Lab.RunAsAsync("nightly", "Smoke --write-probe false");
        return [status.Output, Lab.LastReport().Failure];
    }

    private async Task<string> FollowLogsAdviceAsync(string report)
    {
        var logs = PrintedAdvice.AllCommands(report).FirstOrDefault(words => words[0] == "Logs");
        Assert.True(logs is not null, report);
        return (await Lab.RunAsAsync("deploy", string.Join(' ', logs))).Output;
    }
}
