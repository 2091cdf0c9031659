using System.Text.Json.Nodes;
using Quorum.Hosting.Reports;

namespace Quorum.Scenarios.Operations.Roll;

/// <summary>Tests that the reports of a halted roll count only the slots that it has stopped.</summary>
public sealed class EarlyHaltTests : LabScenario
{
    private const string WithoutReplicas = """{"settings":{"number_of_shards":3,"number_of_replicas":0}}""";

    [Fact]
    public async Task Restart_ThatARuleHaltsAtOnce_HasRolledNoSlot()
    {
        await Lab.SendAsync("PUT", "/lonely", WithoutReplicas);

        // Time must pass between the halt and the end of the roll, as it does on a real network.
        Lab.Conditions.RoundTrips = new();
        await Lab.FailureOfAsync("Restart");

        AssertNoSlotRolled();
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Restart_ThatGivesUpTheSlotWhichItHasPrepared_HasRolledNoSlot()
    {
        Task? creation = null;

        await RestartAsync(whenPrepared: () => creation ??= Lab.SendAsync("PUT", "/lonely", WithoutReplicas));

        await creation!;
        AssertNoSlotRolled();
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Restart_ThatLosesEcsBeforeItsFirstStop_HasRolledNoSlot()
    {
        await RestartAsync(whenPrepared: () => Lab.Conditions.UnavailableServices.Add("ecs"));

        AssertNoSlotRolled();
    }

    private async Task RestartAsync(Action whenPrepared)
    {
        var restart = await Lab.RunAsync(["Restart"], new() { OnOutput = Watch });
        Assert.False(restart.Succeeded, restart.Output);

        void Watch(string line)
        {
            if (line.Contains("from being rebuilt", StringComparison.Ordinal)) whenPrepared();
        }
    }

    private void AssertNoSlotRolled()
    {
        var report = Lab.LastReport();
        var json = JsonNode.Parse(File.ReadAllText(Lab.PathOf("artifacts/roll.json")))!;

        Assert.Contains("no slot rolled; 0 sets", StepSummary.Render(report));
        Assert.DoesNotContain("slots rolled", HtmlReport.Render(report));
        Assert.Empty(json["touched"]!.AsArray());
        Assert.Empty(json["sets"]!.AsArray());
        Assert.All(json["timeline"]!["slots"]!.AsArray(), slot => Assert.Empty(slot!["spans"]!.AsArray()));
    }
}
