using Quorum.Base.Cluster;
using Quorum.Scenarios.EndToEnd;

namespace Quorum.Scenarios.Operations.Roll;

/// <summary>Tests removing slots, and changing the roles and instance types of existing slots.</summary>
[FromNothing]
public sealed class ReshapeTests : LabScenario
{
    private const string Description = "the runner killed at each step: nothing lost, never red, three voters or more";

    internal static readonly EndToEndTest
        Shrink = new("shrink", $"six slots become three, {Description}", ShrinkAsync),
        ChangeMasters = new("masters", $"dedicated masters come and go, {Description}", ChangeMastersAsync);

    private static readonly string[] DataSlots = ["es-a1", "es-b1", "es-c1"], Masters = ["es-a0", "es-b0", "es-c0"];

    [Fact]
    [Trait(Tier.Name, Tier.Scheduled)]
    public async Task Slots_WithDedicatedMastersOnAndOffThenLargerMachines_LoseNothingAndAreNeverRed()
    {
        await Lab.MustAsync("Deploy");
        using var http = await Lab.HttpAsync();
        var clients = new ExternalClients(Lab, http);

        foreach (var change in (Func<Task>[])[AddMastersAsync, RemoveMastersAsync])
        {
            var clientReport = await clients.ObserveDuringAsync(change);
            Assert.True(clientReport.ShowsNoDisruption(handovers: 1), $"{clientReport}");
        }
        await GrowInstancesAsync();
    }

    [Fact]
    [FromNothing(slotsPerZone: 2)]
    [Trait(Tier.Name, Tier.Scheduled)]
    public Task SixSlots_ToThreeWithTheRunnerKilledAtEachStep_LoseNothing() => ShrinkAsync(Lab);

    [Fact]
    [Trait(Tier.Name, Tier.Scheduled)]
    public Task DedicatedMasters_OnAndOffWithTheRunnerKilledAtEachStep_LoseNothing() => ChangeMastersAsync(Lab);

    private static async Task<EndToEndResult> ShrinkAsync(Lab lab)
    {
        await lab.MustDeployAsync();
        using var http = await lab.HttpAsync();
        lab.Set("SlotsPerZone", "1");
        return new(await DeployWithKillsAsync(lab, new(lab, http), DataSlots, masterChanges: 0));
    }

    private static async Task<EndToEndResult> ChangeMastersAsync(Lab lab)
    {
        await lab.MustDeployAsync();
        using var http = await lab.HttpAsync();
        var clients = new ExternalClients(lab, http);
        lab.Set("InfraOptions", "dedicatedMasters=true");
        var afterAdding = await DeployWithKillsAsync(lab, clients, Masters, masterChanges: 1);
        lab.Set("InfraOptions", "");
        var afterRemoving = await DeployWithKillsAsync(lab, clients, DataSlots, masterChanges: 1);
        return new($"on: {afterAdding}. Off: {afterRemoving}");
    }

    private static async Task<string> DeployWithKillsAsync(Lab lab, ExternalClients clients, string[] masters, int masterChanges)
    {
        KilledRunner run = null!;
        var clientReport = await clients.ObserveDuringAsync(async () =>
        {
            run = await KilledRunner.DeployAsync(lab);
            Assert.True(run is { Succeeded: true, KilledAtSteps.Count: > 0 }, run.Output);
        });
        var nodes = await (await lab.ClientAsync()).NodesAsync(lab.Cancellation);
        Assert.Equal(masters, nodes.Where(node => node.MasterEligible).Select(node => node.Name));
        Assert.Equal(DataSlots.Union(masters).Count(), nodes.Count);
        Assert.True(clientReport.ShowsNoDisruption(masterChanges), $"{clientReport}");
        return $"{run.KilledAtSteps.Count} kills, {clientReport}";
    }

    private async Task AddMastersAsync()
    {
        Lab.SetInfraOption("dedicatedMasters", "true");
        await Lab.InterruptRollAsync(["Deploy"], "with its new roles");
        await AssertOtherCommandsRefusedAsync("will change roles");

        var rolled = (await Lab.MustDeployAsync()).Rolled!;

        var slots = Lab.LastResults.Cluster.Updated!.Infra.Slots;
        Assert.True(rolled.Proof?.Proved);
        Assert.Equal(["es-a0", "es-b0", "es-c0"], await VotersAsync());
        Assert.Equal(["es-a0", "es-b0", "es-c0"], slots.Where(slot => slot.Seed).Select(slot => slot.Name));
        var refused = await Lab.FailureOfAsync("Rollback");
        Assert.Contains("The last roll changed the roles of", refused.Summary, StringComparison.Ordinal);
    }

    private async Task RemoveMastersAsync()
    {
        Lab.SetInfraOption("dedicatedMasters", null);
        await Lab.InterruptRollAsync(["Deploy"], "stop es-");
        await AssertOtherCommandsRefusedAsync("es-a0, es-b0, es-c0 will leave");

        var outcomes = await Lab.MustDeployAsync("--allow", "es-a0-data");

        Assert.Equal(["es-a1", "es-b1", "es-c1"], await VotersAsync());
        Assert.StartsWith(
            "3 slots drained and removed: all nodes stayed in the cluster, never red", outcomes["RollService"].Summary);
        Assert.EndsWith("--allow es-b0-data+es-c0-data", Assert.Single(outcomes["RollService"].Next));
    }

    private async Task GrowInstancesAsync()
    {
        Lab.Set("NodeGroups", """{"data":{"PerZone":1,"InstanceType":"m6i.2xlarge","VolumeSize":300}}""");
        var plan = await Lab.PlanAsync();
        Assert.Contains("grow the volumes of es-a1, es-b1, es-c1 to 300 GiB", plan.Facts.Roll, StringComparison.Ordinal);
        Assert.Contains("move es-a1, es-b1, es-c1 to m6i.2xlarge", plan.Facts.Roll, StringComparison.Ordinal);

        await Lab.InterruptRollAsync(["Deploy"], "replace the instance", item: "es-");
        var rolled = await Lab.MustDeployAsync();

        Assert.True(rolled.Proof is { Proved: true, RedMoments: [] }, $"{rolled.Proof}");
        Assert.Equal(3, (await Lab.InstancesAsync("running")).Count(instance => instance.InstanceType == "m6i.2xlarge"));
        Assert.Empty((await Lab.PlanAsync()).Effects);
    }

    private async Task AssertOtherCommandsRefusedAsync(string expectedText)
    {
        Assert.Contains(expectedText, Assert.Single((await Lab.StatusAsync()).Reshaping), StringComparison.Ordinal);
        string[] commands = ["Rollback", "RefreshInstances", "RotateSecrets", $"Destroy --confirm {Lab.ClusterName}", "Smoke"];
        foreach (var command in commands)
        {
            var refused = await Lab.FailureOfAsync(command);
            Assert.Contains(expectedText, refused.Summary, StringComparison.Ordinal);
            Assert.Equal(["Deploy"], refused.Commands()[0]);
        }
    }

    private async Task<IEnumerable<string>> VotersAsync() =>
        (await Lab.StatusAsync()).Zones.SelectMany(zone => zone.Slots).Where(slot => slot.Votes).Select(slot => slot.Name);
}
