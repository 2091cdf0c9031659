using System.Text.RegularExpressions;
using Quorum.LocalCloud.Elasticsearch;
using Quorum.Models.Elasticsearch;

namespace Quorum.Scenarios.Operations.Roll;

/// <summary>
/// A roll waits for ILM only if stopping a node would do harm. It never waits for an ILM step that is itself waiting for the roll.
/// </summary>
[Trait(Tier.Name, Tier.Ci)]
public sealed class LifecycleStepTests : LabScenario
{
    private const string Deploy = "Deploy --write-proof false";

    private ClusterModel Model => Lab.World.Get<SimulatedNodes>().Model;

    [Theory]
    [InlineData("aged", "downsample-1h-aged", true)]
    [InlineData("shrink-x-k2-downsample-1h-aged", "downsample-1d-aged", true)]
    [InlineData("aged", "downsample-1h-middle-aged", false)]
    public async Task SmokeAndRoll_OfAnIndexWithoutReplicas_RecogniseADownsample(string source, string target, bool isBeingBuilt)
    {
        await Lab.FillAsync(source, documents: 1, replicas: 1);
        await Lab.FillAsync(target, documents: 1, replicas: 0);

        var smoke = await Lab.RunAsync("Smoke --write-probe false");
        var restart = await Lab.RunAsync("Restart --write-proof false", interruptAt: "zero-replicas");

        Assert.Equal((isBeingBuilt, isBeingBuilt), (smoke.Succeeded, restart.Output.Contains("is still building")));
    }

    [Theory]
    [InlineData("ERROR")]
    [InlineData("check-not-write-index")]
    public async Task DeployAndRollback_WhileAShrinkHasPinnedNothing_DoNotWait(string step)
    {
        (await CreateIlmIndexAsync()).LifecycleStep = ("shrink", step);
        Lab.ConfigureRecovery("62mb");

        foreach (var command in (string[])[Deploy, "Rollback"])
        {
            var run = await Lab.RunAsync(command, interruptAt: "no-ilm-shrink");
            Assert.True(run.Succeeded, run.Output);
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Upgrade_WhileAShrinkWaitsForASecondUpgradedZone_FinishesBoth(int replicas)
    {
        var shrink = new LifecycleAction(Model, Lab.World.Queue, await CreateIlmIndexAsync(replicas));
        Lab.Set("ElasticsearchVersion", "8.19.26");
        await Lab.RunAsync(Deploy, interruptAt: "rejoined and recovered");
        Lab.World.Do(() => shrink.Shrink(Model.Cluster!.Nodes.MaxBy(node => node.Version)!.Id));

        await Lab.MustAsync(Deploy);

        Assert.True(shrink.IsDone);
    }

    [Theory]
    [InlineData("downsample")]
    [InlineData("fm-clone")]
    public async Task Deploy_WhileIlmBuildsAnIndexWithoutReplicas_WaitsAndIsNeverRed(string kind)
    {
        var action = new LifecycleAction(Model, Lab.World.Queue, await CreateIlmIndexAsync());
        Action<TimeSpan> begin = kind == "downsample" ? action.Downsample : action.MergeClone;
        Lab.World.Do(() => begin(TimeSpan.FromSeconds(40)));
        Lab.ConfigureRecovery("62mb");

        var run = await Lab.MustAsync("Deploy");

        Assert.Contains($"is still building {kind}-", run.Output);
        Assert.Contains("never red", run.Output);
    }

    /// <summary>
    /// A failed shrink pins the index to one node, so copies on other nodes stay unassigned after a restart. Stopping the pinned node would
    /// then turn the index red.
    /// </summary>
    [Theory]
    [InlineData("Restart")]
    [InlineData("Rollback")]
    public async Task Roll_WhileAFailedShrinkPinsItsIndex_PrintsHowToRemoveThePinAndSetItAgain(string command)
    {
        Lab.ConfigureRecovery("62mb");
        await Lab.MustAsync(Deploy);
        var index = await CreateIlmIndexAsync();
        var node = Model.Cluster!.Nodes[0].Id;
        await Lab.SendAsync("PUT", "/aged/_settings", $$"""{"{{LifecycleAction.Pin}}":"{{node}}"}""");
        index.LifecycleStep = ("shrink", "ERROR");

        var halted = await Lab.RunAsync(command);
        await SendPrintedRequestAsync(halted);
        var resumed = await Lab.MustAsync(command);

        Assert.Contains($"{LifecycleAction.Pin}={node}", halted.Output);
        Assert.Contains("you need it to retry a failed shrink", halted.Output);
        Assert.Contains("never red", resumed.Output);
    }

    [Fact]
    public async Task Rollback_DuringALongDownsample_PrintsAtOnceHowToStopWaiting()
    {
        Lab.ConfigureRecovery("62mb");
        await Lab.MustAsync(Deploy);
        var action = new LifecycleAction(Model, Lab.World.Queue, await CreateIlmIndexAsync());
        Lab.World.Do(() => action.Downsample(TimeSpan.FromDays(1)));

        await SendPrintedRequestAsync(await Lab.RunAsync("Rollback", interruptAt: "is still building"));
        var resumed = await Lab.MustAsync("Rollback");

        Assert.Contains("never red", resumed.Output);
        Assert.False(action.IsDone);
    }

    private async Task SendPrintedRequestAsync(LabRun run)
    {
        var request = Regex.Match(run.Output, @"PUT (/\S+/_settings) (\{.*?\})");
        Assert.True(request.Success, run.Output);
        await Lab.SendAsync("PUT", request.Groups[1].Value, request.Groups[2].Value);
    }

    private async Task<IndexState> CreateIlmIndexAsync(int replicas = 1)
    {
        var settings = $$"""{"number_of_shards":3,"number_of_replicas":{{replicas}},"index.lifecycle.name":"aging"}""";
        await Lab.SendAsync("PUT", "/aged", $$"""{"settings":{{settings}}}""");
        await Lab.SendAsync("GET", "/_cluster/health/aged?wait_for_status=green");
        return Lab.World.Do(() => Model.Cluster!.Index("aged")!);
    }
}
