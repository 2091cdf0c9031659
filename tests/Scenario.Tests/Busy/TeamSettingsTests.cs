using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.LocalCloud.Containers;
using Quorum.LocalCloud.Elasticsearch;
using Quorum.Models.Elasticsearch;
using Quorum.Scenarios.EndToEnd;
using Quorum.Scenarios.Features.Snapshots;
using Quorum.Scenarios.Operations.Restore.Lifecycles;

namespace Quorum.Scenarios.Busy;

/// <summary>Runs commands on a cluster in which the team has its own filters, watermarks and lifecycle policies.</summary>
public sealed class TeamSettingsTests : LabScenario
{
    internal const string OldSlot = "es-old-a1", AllocationPrefix = "cluster.routing.allocation.";

    private const string Deploy = "Deploy --write-proof false --skip-rules zero-replicas";
    private const string Restart = "Restart --slot-to-restart es-b1 --write-proof false";
    private const string WithOldGroup = """{"data":{},"old":{"Roles":"data","Count":1,"VolumeSize":4000}}""",
        WithoutOldGroup = """{"data":{}}""";
    private const string ExcludedSlot = "es-c1", ExcludeIpSetting = AllocationPrefix + "exclude._ip";
    private const string IncludeNameSetting = "index.routing.allocation.include._name", EnabledSetting = "index.routing.allocation.enable";

    internal static readonly EndToEndTest[] EndToEndCases =
    [
        EndToEndTest.Of<TeamSettingsTests>(
            "team-cluster", "four nodes start with a watermark in elasticsearch.yml", scenario => DeployAsync(scenario.Lab)),
        EndToEndTest.Of<TeamSettingsTests>(
            "team-none", "allocation.enable: NONE stops a roll", scenario => scenario.Restart_WhileAllocationIsOffInCapitals_StopsNoNode()),
        EndToEndTest.Of<TeamSettingsTests>(
            "team-watermark", "a watermark in elasticsearch.yml has no default headroom",
            scenario => scenario.LargeVolume_AboveTheWatermarkOfTheFile_FailsSmokeAndStopsARoll()),
        EffectiveSettingsEndToEnd.EndToEndCase,
        EndToEndTest.Of<TeamSettingsTests>(
            "team-filter", "the team's exclude._ip holds during and after a drain",
            scenario => scenario.Filter_OfTheTeam_HoldsDuringAndAfterADrain("persistent")),
        EndToEndTest.Of<TeamSettingsTests>(
            "team-shrink", "a drain lets a shrink on the leaving slot finish",
            scenario => scenario.Shrink_PinnedToTheLeavingSlot_FinishesBeforeTheSlotLeaves()),
    ];

    internal override Shape Shape => Shape.Empty.Then("with an old slot and a watermark", DeployAsync);

    [Fact]
    public async Task Restart_WhileAllocationIsOffInCapitals_StopsNoNode()
    {
        await PutClusterSettingAsync(AllocationPrefix + "enable", "NONE");
        var output = await TryRestartAsync("no-leftovers");
        await PutClusterSettingAsync(AllocationPrefix + "enable", null);

        Assert.Contains("allocation.enable is none", output);
    }

    [Fact]
    public async Task LargeVolume_AboveTheWatermarkOfTheFile_FailsSmokeAndStopsARoll()
    {
        await FillOldSlotAsync(Lab);
        var smoke = await Lab.RunAsync("Smoke --write-probe false");
        var restart = await TryRestartAsync("disk-low-watermark");
        await Lab.InjectFaultAsync(OldSlot, "free");

        Assert.Multiple(
            () => Assert.Contains("(low watermark 80%)", smoke.Output),
            () => Assert.Contains("disk-low-watermark", restart));
    }

    [Theory]
    [Trait(Tier.Name, Tier.Scheduled)]
    [InlineData("persistent")]
    [InlineData("transient")]
    [InlineData(Lab.ConfigFile)]
    public async Task Filter_OfTheTeam_HoldsDuringAndAfterADrain(string scope)
    {
        await ExcludeAsync(scope, ExcludedSlot);
        var before = await Lab.SendAsync("GET", "/_cluster/settings");

        Lab.Set("NodeGroups", WithoutOldGroup);
        await Lab.RunAsync(Deploy, interruptAt: $"mark {OldSlot} for removal");
        var slotsDuringDrain = await SlotsThatGetShardsAsync();
        Lab.Set("NodeGroups", WithOldGroup);
        await Lab.MustAsync(Deploy);

        Assert.Equal(("es-a1 es-b1", $"es-a1 es-b1 {OldSlot}"), (slotsDuringDrain, await SlotsThatGetShardsAsync()));
        Assert.Equal(before, await Lab.SendAsync("GET", "/_cluster/settings"));
    }

    [Fact]
    public async Task Filter_ThatTheTeamSetsDuringADrain_DoesNotStopTheDrain()
    {
        await CreateOnOldSlotAsync();
        await PutIndexSettingsAsync(new() { [EnabledSetting] = "none" });

        var deploying = await BeginDrainAsync(default);
        await ExcludeAsync("persistent", ExcludedSlot);
        await PutIndexSettingsAsync(new() { [EnabledSetting] = null });
        var run = await deploying;

        Assert.True(run.Succeeded, run.Output);
        Assert.Equal("es-a1 es-b1", await SlotsThatGetShardsAsync());
    }

    [Fact]
    [Trait(Tier.Name, Tier.Scheduled)]
    public async Task Filter_InTheFileThatLeavesNoRoom_IsRefusedBeforeTheStackChanges()
    {
        await ExcludeAsync(Lab.ConfigFile, "es-a1", ExcludedSlot);
        await Lab.FillAsync("wide", documents: 1, replicas: 1);
        Lab.Set("NodeGroups", WithoutOldGroup);

        var run = await Lab.RunAsync(Deploy);

        Assert.Contains("Nothing was changed", run.Output);
        Assert.Contains(ExcludeIpSetting, run.Output);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Shrink_PinnedToTheLeavingSlot_FinishesBeforeTheSlotLeaves()
    {
        await ExcludeAsync("persistent", ExcludedSlot);
        var node = await PauseAShrinkAsync();
        using var ctrlC = new CancellationTokenSource();

        // The pin appears after the poll that decided on the drain.
        var deploying = await BeginDrainAsync(ctrlC.Token);
        await PutIndexSettingsAsync(new() { [LifecycleAction.Pin] = node, [EnabledSetting] = null });
        for (var poll = 0; poll < 20 && await IsDrainingAsync(); poll++) await Lab.PauseAsync();
        await Lab.SendAsync("POST", "/_ilm/start");
        var isRed = false;
        await Lab.UntilAsync(async () => deploying.IsCompleted || (isRed = await IsRedAsync()));
        if (isRed) await ctrlC.CancelAsync();
        var run = await deploying;

        Assert.False(isRed, "the cluster turned red");
        Assert.True(run.Succeeded, run.Output);
        Assert.Contains("ILM is shrinking aged", run.Output);
        Assert.Equal(Ilm.Documents, await Lab.CountAsync("shrink-*"));
        Assert.Equal("es-a1 es-b1", await SlotsThatGetShardsAsync());
    }

    /// <summary>Fills the volume to 92 %. That leaves more space than the default headroom of 200 GB.</summary>
    internal static async Task FillOldSlotAsync(Lab lab)
    {
        const double usedFraction = 0.92;
        var client = await lab.ClientAsync();
        var total = (await DiskAsync()).DiskTotalBytes!.Value;
        var bytes = (long)(total * usedFraction);
        if (lab.IsReal)
        {
            Assert.True(SlotVolume.IsMounted(lab.VolumeFolderOf(OldSlot)), "the volume is only a folder on this machine's disk");
            ProcessRun.Must("fallocate", ["-l", $"{bytes}", Path.Combine(lab.VolumeFolderOf(OldSlot), ".quorum-filler")]);
        }
        else
        {
            var model = lab.World.Get<SimulatedNodes>().Model;
            lab.World.Do(() => model.SetDisk(model.Node(OldSlot)!.Volume, total, bytes));
        }

        await lab.UntilAsync(async () => (await DiskAsync()).DiskUsedPercent is > 91 and < 93);

        async Task<NodeStats> DiskAsync() => (await client.StatsAsync(lab.Cancellation)).Single(node => node.Name == OldSlot);
    }

    private static async Task DeployAsync(Lab lab)
    {
        lab.Set("NodeGroups", WithOldGroup);
        lab.SetNodeSetting($"{AllocationPrefix}disk.watermark.low: 80%");
        await lab.MustDeployAsync();
    }

    /// <summary>Runs a restart until it waits for the rule. If the dry run overlooks the rule, the shared cluster is spared.</summary>
    private async Task<string> TryRestartAsync(string rule)
    {
        var preview = await Lab.RunAsync($"{Restart} --dry-run");
        return preview.Output.Contains(rule) ? (await Lab.RunAsync(Restart, interruptAt: rule)).Output : preview.Output;
    }

    /// <returns>The deployment, which is waiting for the old slot to become empty.</returns>
    private async Task<Task<LabRun>> BeginDrainAsync(CancellationToken ctrlC)
    {
        Lab.Set("NodeGroups", WithoutOldGroup);
        var isWaiting = false;
        var hooks = new RunHooks { CtrlC = ctrlC, OnOutput = text => isWaiting |= text.Contains("left on") };
        var deploying = Lab.RunAsync(Deploy.Split(' '), hooks);
        await Lab.UntilAsync(() => Task.FromResult(isWaiting || deploying.IsCompleted));
        return deploying;
    }

    private async Task CreateOnOldSlotAsync()
    {
        await PutClusterSettingAsync("cluster.routing.rebalance.enable", "none");
        await Lab.SendAsync(
            "PUT", "/aged", $$"""{"settings":{"number_of_shards":2,"number_of_replicas":0,"{{IncludeNameSetting}}":"{{OldSlot}}"} }""");
        await new Ilm(Lab).WriteAsync("aged", Ilm.Documents);
        await PutIndexSettingsAsync(new() { [IncludeNameSetting] = null });
    }

    /// <summary>Lets ILM gather an index on the old slot, stops ILM before it shrinks the index, and hides the pin.</summary>
    /// <returns>The id of the node that ILM chose.</returns>
    private async Task<string> PauseAShrinkAsync()
    {
        var ilm = new Ilm(Lab);
        await CreateOnOldSlotAsync();
        var move = new JsonObject { ["index"] = "aged", ["shard"] = 1, ["from_node"] = OldSlot, ["to_node"] = "es-a1" };
        await Lab.SendAsync("POST", "/_cluster/reroute?metric=none", $$"""{"commands":[{"move":{{move}}}]}""");
        await Lab.UntilAsync(async () => await Lab.PrimarySlotAsync("aged", shard: 1) != OldSlot);

        await ilm.PollOftenAsync();
        await ilm.PutPolicyAsync("aging", """ "warm":{"actions":{"migrate":{"enabled":false},"shrink":{"number_of_shards":1}}} """);
        await PutIndexSettingsAsync(
            new() { [EnabledSetting] = "none", [IncludeNameSetting] = OldSlot, ["index.lifecycle.name"] = "aging" });
        await ilm.UntilStepAsync("aged", "warm/check-shrink-allocation");
        await Lab.SendAsync("POST", "/_ilm/stop");
        await Lab.UntilAsync(async () => (await Lab.SendAsync("GET", "/_ilm/status")).Contains("STOPPED"));

        await PutIndexSettingsAsync(new() { [EnabledSetting] = null, [IncludeNameSetting] = null });
        await Lab.UntilAsync(async () => await Lab.PrimarySlotAsync("aged", shard: 1) == OldSlot);
        var settings = await Lab.GetAsync("/aged/_settings?flat_settings=true");
        await PutIndexSettingsAsync(new() { [EnabledSetting] = "none", [LifecycleAction.Pin] = null });
        return $"{settings["aged"]!["settings"]![LifecycleAction.Pin]}";
    }

    private async Task ExcludeAsync(string scope, params string[] slots)
    {
        var nodes = await (await Lab.ClientAsync()).NodesAsync(Lab.Cancellation);
        var addresses = string.Join(", ", nodes.Where(node => slots.Contains(node.Name)).Select(node => node.Ip).Append("192.0.2.*"));
        if (scope != Lab.ConfigFile)
        {
            await PutClusterSettingAsync(ExcludeIpSetting, addresses, scope);
            await Lab.UntilDrainedAsync(slots[0], "*");
            return;
        }

        Lab.SetNodeSetting($"{ExcludeIpSetting}: {addresses}");
        await Lab.MustAsync(Deploy);
    }

    /// <summary>Creates an index with a shard for each slot. The settings API also shows filters that have no effect.</summary>
    private async Task<string> SlotsThatGetShardsAsync()
    {
        const string spread = """{"settings":{"number_of_shards":4,"number_of_replicas":0,"routing.allocation.total_shards_per_node":1}}""";
        await Lab.SendAsync("PUT", "/spread?timeout=5s", spread);
        var copies = await (await Lab.ClientAsync()).ShardsOfAsync(["spread"], Lab.Cancellation);
        await Lab.SendAsync("DELETE", "/spread");
        return string.Join(' ', copies.Select(copy => copy.NodeName).OfType<string>().Order(StringComparer.Ordinal));
    }

    private async Task<bool> IsDrainingAsync() => (await Lab.SendAsync("GET", "/_cluster/settings")).Contains(OldSlot);

    private async Task<bool> IsRedAsync() => $"{(await Lab.GetAsync("/_cluster/health"))["status"]}" == "red";

    private Task<string> PutIndexSettingsAsync(JsonObject settings) => Lab.SendAsync("PUT", "/aged/_settings", $"{settings}");

    private Task<string> PutClusterSettingAsync(string setting, string? value, string scope = "persistent") =>
        Lab.SendAsync("PUT", "/_cluster/settings", $"{new JsonObject { [scope] = new JsonObject { [setting] = value } }}");
}
