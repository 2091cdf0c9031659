using Amazon.EC2.Model;
using Quorum.Foundation;

namespace Quorum.Scenarios.Operations.Roll;

/// <summary>
/// A new AMI: provisioned, told of by a deployment, brought out slot by slot under the write proof.
/// </summary>
[FromNothing(slotsPerZone: 2)]
public sealed class RefreshInstancesTests : LabScenario
{
    private const string Ami = "ami-0fedcba9876543210";

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Refresh_AfterAChangedAmi_ReplacesEveryInstanceOnceAndLosesNothing()
    {
        await RefuseBeforeTheFirstDeploymentAsync();
        await Lab.MustAsync("Deploy");
        await Lab.CreateIndexAsync("kept", shards: 3);
        var (before, tasks) = (await InstancesAsync(), await Lab.TasksAsync());
        Assert.All(before.Values, instance => Assert.Equal("1", Version(instance)));

        // An ordinary deployment provisions the new AMI, and leaves what runs as it is.
        Lab.SetInfraOption("amiId", Ami);
        var deployed = await Lab.MustDeployAsync();
        Assert.Equal(StageResult.Changed, deployed["ProvisionInfra"].Result);
        Assert.Equal(StageResult.Unchanged, deployed["RollService"].Result);
        var told = Assert.Single(deployed["RollService"].Next);
        Assert.Matches(@"^6 slots \([^)]+\) have an outdated AMI", told);
        Assert.Contains("./build.sh RefreshInstances", told, StringComparison.Ordinal);
        Assert.Equal(tasks, await Lab.TasksAsync());

        var dry = await Lab.OutcomeOfAsync("RefreshInstances --dry-run");
        Assert.Equal(StageResult.Planned, dry.Result);
        Assert.All(["es-c2: i-", "version 2 is current", "1. canary es-a2"], line => Assert.Contains(line, dry.Summary));
        Assert.Equal(Ids(before.Values), Ids((await InstancesAsync()).Values));

        var outcome = await RefreshAsync();
        var refreshed = Lab.LastRoll;

        Assert.Equal(("RefreshInstances", StageResult.Changed), (outcome.Stage, outcome.Result));
        var after = await InstancesAsync();
        Assert.All(after.Values, instance => Assert.Equal(("2", Ami), (Version(instance), instance.ImageId)));
        // Each once: what was ended is listed still, and there is one of it for each slot.
        Assert.Equal(Ids(before.Values), Ids(await Lab.InstancesAsync("terminated")));
        var sets = refreshed.Report!.Sets;
        Assert.Equal(["es-a2"], sets[0]);
        Assert.All(sets, set => Assert.Single(set.Select(slot => slot[3]).Distinct()));
        Assert.Equal([1, 1, 2, 2], sets.Select(set => set.Count).Order());
        Assert.Equal(Lab.Revisions(tasks), Lab.Revisions(await Lab.TasksAsync()));
        Assert.True(refreshed.Proof!.Proved, refreshed.Proof.ToString());
        Assert.Empty(refreshed.Proof.Red);

        Assert.Equal(StageResult.Unchanged, (await RefreshAsync()).Result);
        Assert.Equal(Ids(after.Values), Ids((await InstancesAsync()).Values));

        await EnlargeStageByStageAsync();
    }

    /// <summary>The tasks were made for the smaller instances, and a refresh alone does not change them.</summary>
    private async Task EnlargeStageByStageAsync()
    {
        Lab.Set("SlotInstanceType", "m6i.xlarge");
        await Lab.MustAsync("ProvisionInfra");

        var outcome = await RefreshAsync();

        Assert.Contains(
            "to let es-a1, es-a2, es-b1, es-b2, es-c1, es-c2 use the memory of the larger instances, run ./build.sh Deploy", outcome.Next);
        var deployed = await Lab.MustDeployAsync();
        Assert.Equal((StageResult.Changed, 0), (deployed["RollService"].Result, deployed["RollService"].Next.Count));
        Assert.Empty((await RefreshAsync()).Next);
    }

    private async Task RefuseBeforeTheFirstDeploymentAsync()
    {
        await Lab.MustAsync("ProvisionInfra");

        var refused = await Lab.FailureOfAsync("RefreshInstances");

        Assert.Contains("not deployed", refused.Summary, StringComparison.Ordinal);
        Assert.Contains(refused.Next, line => line.Contains("./build.sh Deploy", StringComparison.Ordinal));
        Assert.All((await InstancesAsync()).Values, instance => Assert.Equal("1", Version(instance)));
    }

    private Task<StageOutcome> RefreshAsync() => Lab.OutcomeOfAsync("RefreshInstances");

    private static string? Version(Instance instance) => instance.Tags.Find(tag => tag.Key == "aws:ec2launchtemplate:version")?.Value;

    private static IEnumerable<string> Ids(IEnumerable<Instance> instances) =>
        instances.Select(instance => instance.InstanceId).Order(StringComparer.Ordinal);

    private async Task<Dictionary<string, Instance>> InstancesAsync() =>
        (await Lab.InstancesAsync("running")).ToDictionary(instance => instance.Tags.Find(tag => tag.Key == "quorum:slot")!.Value);
}
