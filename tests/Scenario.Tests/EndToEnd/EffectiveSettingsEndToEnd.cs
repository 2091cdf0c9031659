using System.Text.Json.Nodes;
using Quorum.Base.Cluster.Slots;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Rules;
using Quorum.Scenarios.Busy;

namespace Quorum.Scenarios.EndToEnd;

/// <summary>Sets each setting that a guard reads in several spellings, and compares our reading with what the master decides.</summary>
internal sealed class EffectiveSettingsEndToEnd(Lab lab)
{
    private const string LowSetting = "disk.watermark.low";
    private const string ByteWatermarks = "disk.watermark.high=2gb;disk.watermark.flood_stage=1gb;" + LowSetting;
    private const string RatioWatermarks = "disk.watermark.high=98%;disk.watermark.flood_stage=99%;" + LowSetting;
    private const string ConcurrentRecoveries = "node_concurrent_recoveries";
    private const string Incoming = "node_concurrent_incoming_recoveries", Outgoing = "node_concurrent_outgoing_recoveries";

    public static readonly EndToEndTest EndToEndCase = new(
        "team-spellings", "the guards read each setting as the master applies it", lab => new EffectiveSettingsEndToEnd(lab).RunAsync());

    private readonly List<string> _differences = [];
    private int _comparedCount;

    private async Task<EndToEndResult> RunAsync()
    {
        await TeamSettingsTests.FillOldSlotAsync(lab);
        await lab.SendAsync("PUT", "/asked", """{"settings":{"routing.allocation.require._name":"es-a1"}}""");

        // The master looks at the disks only every 30 seconds, and may have seen the volume half filled.
        await PutAsync($"{RatioWatermarks}=91.5%", resets: false);
        await lab.UntilAsync(() => RefusesAsync("disk_threshold", TeamSettingsTests.OldSlot));

        await CompareAsync(
            "disk_threshold", TeamSettingsTests.OldSlot, IsDiskFullAsync,
            $"{RatioWatermarks}=0.91", $"{RatioWatermarks}=93.5%", $"{RatioWatermarks}=9.4e-1", $"{RatioWatermarks}=0.94d",
            $"{RatioWatermarks}=95%;!{LowSetting}=70%", $"{LowSetting}=85%",
            $"{ByteWatermarks}=1T", $"{ByteWatermarks}=10 GB ", $"{ByteWatermarks}=10240m",
            $"{LowSetting}.max_headroom=200GB", $"{LowSetting}.max_headroom=1t", "enable=all");
        await CompareAsync(
            "enable", "es-b1", async () => DisablingSettings.Find((await ReadAsync()).Settings, dataNodes: []).Any(IsEnable),
            "enable=NONE", "enable=Primaries", "enable=NEW_PRIMARIES", "enable=none;!enable=ALL");
        await CompareAsync(
            "shards_limit", "es-a1", async () => (await ReadAsync()).MostPerNode == 1,
            "total_shards_per_node=+1", "total_shards_per_node=01", "total_shards_per_node=1;!total_shards_per_node=-1");
        await CompareAsync(
            "filter", "es-a1", IsFilteredAsync,
            "exclude._name=x, es-a*", "exclude._name=ES-A1", "exclude._name=es-a?", "exclude._name=es-a1;!exclude._name=",
            "include._name=es-b1 ,es-c1", "require._name=es-*", "exclude.rack=*", "include.rack=*");
        await CompareAsync(
            "throttling", "es-b1", async () => (await ReadAsync()).RecoveryLimits is (0, _) or (_, 0),
            $"{ConcurrentRecoveries}=0", $"{Incoming}=+0", $"{Outgoing}=00", $"{ConcurrentRecoveries}=0;{Incoming}=1",
            $"!{ConcurrentRecoveries}=0;{Incoming}=1;{Outgoing}=1");
        await CompareAsync(
            "awareness", TeamSettingsTests.OldSlot, IsAwareOfZonesAsync,
            "enable=all", "awareness.attributes=", "awareness.attributes=;!awareness.attributes= zone ");

        await lab.InjectFaultAsync(TeamSettingsTests.OldSlot, "free");
        await lab.UntilAsync(async () => !await RefusesAsync("disk_threshold", TeamSettingsTests.OldSlot));
        await CompareThrottlingAsync();
        await lab.SendAsync("DELETE", "/asked");
        Assert.True(_differences is [], string.Join('\n', _differences));
        return new($"{_comparedCount} spellings were read as the master applies them");
    }

    /// <param name="cases">Each has settings as <c>name=value</c>, separated by semicolons. A leading ! makes one transient.</param>
    private async Task CompareAsync(string decider, string slot, Func<Task<bool>> expectsRefusal, params string[] cases)
    {
        foreach (var settings in cases)
        {
            if (await Record.ExceptionAsync(() => PutAsync(settings, resets: false)) is { } refusal)
            {
                // The test goes on, so that it leaves a clean cluster for the next one.
                _differences.Add($"{settings}: {refusal.Message}");
                continue;
            }

            var refuses = await RefusesAsync(decider, slot);
            if (refuses != await expectsRefusal()) _differences.Add($"{settings}: {decider} {(refuses ? "objects" : "agrees")}");
            await PutAsync(settings, resets: true);
            _comparedCount++;
        }
    }

    private async Task CompareThrottlingAsync()
    {
        await PutAsync($"{ConcurrentRecoveries}=0", resets: false);
        const string twoSlots = """{"routing.allocation.require._name":null,"routing.allocation.include._name":"es-a1,es-b1"}""";
        await lab.SendAsync("PUT", "/asked/_settings", twoSlots);
        var decisions = await (await lab.ClientAsync()).NodeDecisionsAsync("asked", shard: 0, primary: false, lab.Cancellation);
        var throttled = decisions.Where(node => node.IsThrottled).Select(node => node.Node).ToList();
        if (throttled is not ["es-b1"]) _differences.Add($"the replica is throttled on [{string.Join(", ", throttled)}]");
        await PutAsync($"{ConcurrentRecoveries}=0", resets: true);
    }

    private Task<string> PutAsync(string settings, bool resets)
    {
        var body = new JsonObject { ["persistent"] = new JsonObject(), ["transient"] = new JsonObject() };
        foreach (var pair in settings.Split(';').Select(setting => setting.Split('=')))
        {
            var scope = pair[0].StartsWith('!') ? "transient" : "persistent";
            body[scope]![TeamSettingsTests.AllocationPrefix + pair[0].TrimStart('!')] = resets ? null : pair[1];
        }

        return lab.SendAsync("PUT", "/_cluster/settings", $"{body}");
    }

    private async Task<bool> RefusesAsync(string decider, string slot)
    {
        var response = await lab.SendAsync("POST", "/_cluster/allocation/explain", """{"index":"asked","shard":0,"primary":false}""");
        var nodes = JsonNode.Parse(response)!["node_allocation_decisions"] as JsonArray ?? [];
        var deciders = nodes.Where(node => $"{node!["node_name"]}" == slot).SelectMany(node => node!["deciders"]!.AsArray());
        return deciders.Any(each => $"{each!["decider"]}" == decider);
    }

    private async Task<bool> IsDiskFullAsync()
    {
        var node = (await ReadAsync()).Nodes.Single(each => each!.Name == TeamSettingsTests.OldSlot)!;
        return node.DiskUsed >= node.LowWatermark;
    }

    private async Task<bool> IsAwareOfZonesAsync()
    {
        var settings = await (await lab.ClientAsync()).EffectiveSettingsAsync(lab.Cancellation);
        return settings.Explicit(TeamSettingsTests.AllocationPrefix + "awareness.attributes")!.Contains("zone");
    }

    private async Task<bool> IsFilteredAsync()
    {
        var cluster = await ReadAsync();
        return cluster.Filter?.Admits(cluster.Nodes.Single(each => each!.Name == "es-a1")!) == false;
    }

    private Task<ClusterSnapshot> ReadAsync() => lab.OnClusterAsync(async cluster =>
        await new ClusterReader(await lab.ClientAsync(), cluster.PresentGoal, new(), new(), lab.Clock.Now).ReadAsync(lab.Cancellation));

    private static bool IsEnable(DisablingSetting found) => found.Setting.Name == DisablingSettings.Enable;
}
