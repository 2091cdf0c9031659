using Quorum.Scenarios.Features.Snapshots;

namespace Quorum.Scenarios.Features.Status;

/// <summary>Checks that common questions about a running cluster get a readable answer, and that the suggested commands work.</summary>
public sealed class CommonQuestionTests : LabScenario
{
    internal override Shape Shape => BackedUpCluster.Shape;

    [Fact]
    public async Task SnapshotList_OfTwoRepositories_ShowsAgeAndSizeAndTakesNone()
    {
        await Lab.FillAsync("notes", Lab.BookCount, replicas: 1);
        await Lab.MustAsync("Snapshot");
        var mainSnapshots = await Lab.SnapshotNamesAsync(BackedUpCluster.OwnRepository);

        var listed = (await Lab.MustAsync("Snapshot --snapshot-list")).Output;

        Assert.All(
            mainSnapshots.Concat(await Lab.SnapshotNamesAsync(BackedUpCluster.BackupRepository)),
            name => Assert.Contains(name, listed));
        Assert.Matches(@"quorum-backup: \d+ snapshots\n.* UTC .* ago +SUCCESS +[1-9]\d* [KM]iB +quorum-manual-", listed);
        Assert.Contains(mainSnapshots[^1], (await Lab.MustAsync("Snapshot --snapshot-list --dry-run")).Output);
        Assert.Equal(mainSnapshots, await Lab.SnapshotNamesAsync(BackedUpCluster.OwnRepository));
    }

    [Theory]
    [InlineData("Application")]
    [InlineData("Reader")]
    public async Task Logins_WithoutAName_ListWhoMayReadAndWriteWhat(string target)
    {
        await Lab.MustAsync("Application --application-name shop");
        await Lab.MustAsync("Reader --reader-name ann --reader-indices shop-*");
        await Lab.MustAsync("Shipper --shipper-name beats --shipper-indices logs-*");
        await Lab.SendAsync("PUT", "/_security/role/audit", """{"indices":[{"names":["pay-*"],"privileges":["indices:data/read/get"]}]}""");
        await Lab.SendAsync("PUT", "/_security/user/eve", """{"password":"not-a-secret","roles":["audit","gone"]}""");

        var listed = (await Lab.MustAsync(target)).Output;

        Assert.Matches(@"shop .*\n +reads shop, shop-\*; writes shop, shop-\*\n", listed);
        Assert.Matches(@"ann .*\n +reads shop-\*; writes nothing\n", listed);
        Assert.Matches(@"beats .*\n +reads nothing; writes logs-\*", listed);
        Assert.Matches(@"eve .*\n +reads pay-\*; writes nothing; .*gone\n", listed);
        Assert.Matches(@"elastic .*\n +reads \*; writes \*", listed);
        Assert.Matches(@"quorum-drill-a .*\n +reads \*; writes nothing\n", listed);
    }

    [Fact]
    public async Task Status_WithThreeReplicasOnThreeNodes_ReportsTheCauseAndItsCommandFixesIt()
    {
        await Lab.FillAsync("notes", documents: 1, replicas: 2);
        await Lab.SendAsync("PUT", "/notes/_settings", """{"index.number_of_replicas":3}""");

        var status = (await Lab.RunAsync("Status")).Output;

        Assert.Contains("notes has too many replicas: each of the 3 eligible nodes already has a copy", status);
        await Lab.MustAsync(PrintedAdvice.First(status)!.Commands[0]);
        await Lab.UntilAsync(Lab.IsGreenAndComplete);
        Assert.Equal(3 * Lab.ShardCount, await Lab.StartedCopiesAsync("notes"));
    }

    [Fact]
    public async Task Status_WithAllocationSwitchedOff_DoesNotAdviseFewerReplicas()
    {
        await Lab.FillAsync("notes", documents: 1, replicas: 1);
        await Lab.SendAsync("PUT", "/notes/_settings", """{"index.number_of_replicas":2,"index.routing.allocation.enable":"none"}""");

        var status = (await Lab.RunAsync("Status")).Output;

        Assert.DoesNotContain("number_of_replicas", status);
        Assert.Contains("index.routing.allocation.enable is none", status);
        Assert.Contains("""PUT /notes/_settings {"index.routing.allocation.enable":null}""", status);
    }

    [Fact]
    public async Task Smoke_WithABadHealthReport_ReportsTheCauseAndItsCommandFixesIt()
    {
        await Lab.SendAsync("POST", "/_slm/stop");

        var smoke = (await Lab.RunAsync("Smoke")).Output;

        Assert.Contains("Snapshot Lifecycle Management is stopped", smoke);
        await Lab.MustAsync(PrintedAdvice.AllCommands(smoke).First(command => command[0] == "Curl"));
        await Lab.MustAsync("Smoke");
    }

    [Theory]
    [InlineData("Status")]
    [InlineData("Plan")]
    [InlineData("Deploy")]
    [InlineData("Deploy --dry-run")]
    [InlineData("Destroy --dry-run")]
    [InlineData("Snapshot")]
    public async Task Command_AfterTheLocalRegionChanged_NamesBothRegionsAndHowToKeepTheCluster(string command)
    {
        Lab.Set("DeployRegion", "eu-west-1");

        var run = await Lab.RunAsync(command);

        Assert.False(run.Succeeded, run.Output);
        Assert.Contains("is in eu-central-1, but DeployRegion is now eu-west-1", run.Output);
        PrintedAdvice.First(run.Output)!.ApplyEdits(Lab);
        await Lab.MustAsync("Status");
    }

    [Theory]
    [InlineData("DeployRegion", "eu-west-1")]
    [InlineData("DeployAccount", "111111111111")]
    public async Task LocalDown_AfterTheAddressChanged_DeletesTheCluster(string parameter, string value)
    {
        var folder = Lab.Settings.LocalFolder;
        Lab.Set(parameter, value);

        await Lab.MustAsync("LocalDown --forget");

        Assert.False(Directory.Exists(folder));
    }
}
