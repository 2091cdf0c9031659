using System.Text.RegularExpressions;

namespace Quorum.Scenarios.Operations.Roll;

/// <summary>Changes a cluster's node groups several times while external clients write to it.</summary>
[FromNothing]
[Trait(Tier.Name, Tier.Scheduled)]
public sealed partial class ReshapeScenarioTests(ITestOutputHelper output) : LabScenario
{
    [Fact]
    public async Task ThreeSlots_ToTiersAndBackWithTheRunnerKilledAtEachStep_LoseNothingAndAreNeverRed()
    {
        await Lab.MustAsync("Deploy");
        using var http = await Lab.HttpAsync();
        var clients = new ExternalClients(Lab, http);
        await Lab.PutAsync("/old", """{"settings":{"index.routing.allocation.include._tier_preference":"data_warm,data_hot"}}""");

        await ReshapeAsync(clients, Tiers(warmPerZone: 1), masterChanges: 1, "es-?0", "es-hot-?1", "es-warm-?1");
        var copies = await (await Lab.ClientAsync()).ShardsAsync(default);
        Assert.All(copies, copy => Assert.StartsWith(copy.Index == "old" ? "es-warm-" : "es-hot-", copy.NodeName));
        Assert.DoesNotContain(
            copies, copy => copy.Index.StartsWith(Quorum.Operations.Roll.Proof.WriterProof.IndexPrefix, StringComparison.Ordinal));

        var tasks = await Lab.TasksAsync();
        await ReshapeAsync(clients, Tiers(warmPerZone: 2), masterChanges: 0, "es-?0", "es-hot-?1", "es-warm-?1", "es-warm-?2");
        Assert.Empty(tasks.Except(await Lab.TasksAsync()));

        await ReshapeAsync(clients, "", masterChanges: 1, "es-?1");
        Assert.Equal(12, (await Lab.StatusAsync()).KeptVolumes.Count);
    }

    private static string Tiers(int warmPerZone) => $$"""
        { "master": { "Roles": "master", "PerZone": 1, "VolumeSize": 20 },
          "hot": { "Roles": "data_hot data_content ingest", "PerZone": 1 },
          "warm": { "Roles": "data_warm", "PerZone": {{warmPerZone}}, "VolumeSize": 200 } }
        """.ReplaceLineEndings("");

    /// <param name="expectedSlots">The slots expected after the change, with ? as a placeholder for each zone's letter.</param>
    private async Task ReshapeAsync(ExternalClients clients, string groups, int masterChanges, params string[] expectedSlots)
    {
        Lab.Copy.Configure(("NodeGroups", groups));
        var plan = await Lab.PlanAsync();
        KilledRunner run = null!;

        var clientReport = await clients.ObserveDuringAsync(async () =>
        {
            run = await KilledRunner.DeployAsync(Lab);
            Assert.True(run.Succeeded, run.Output);
        });

        output.WriteLine($"{plan.Facts.Roll}killed at: {string.Join("; ", run.KilledAtSteps)}\n{clientReport}");
        Assert.True(clientReport.ShowsNoDisruption(masterChanges), $"{clientReport}");
        var steps = PlannedStep.Matches(plan.Facts.Roll).Select(step => step.Value.Replace("start", "create the services of")).ToList();
        Assert.StartsWith(run.KilledAtSteps[0], steps[0], StringComparison.Ordinal);
        Assert.All(steps, step => Assert.Contains(step, run.Output, StringComparison.Ordinal));
        var expected = expectedSlots.SelectMany(slot => "abc".Select(zone => slot.Replace('?', zone))).Order().ToList();
        Assert.Equal(expected, (await (await Lab.ClientAsync()).NodesAsync(default)).Select(node => node.Name).Order());
        Assert.Equal(expected.Count, (await Lab.InstancesAsync("running")).Count);
    }

    [GeneratedRegex(@"(?<=\d\. )[^:;\n]+")]
    private static partial Regex PlannedStep { get; }
}
