using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.LocalCloud.Elasticsearch;

namespace Quorum.Scenarios.Operations.Roll;

/// <summary>Tests that a long drain does not delay snapshots, and keeps the team's own allocation filter in effect.</summary>
public sealed class DrainTests : LabScenario
{
    private const string Deploy = "Deploy --write-proof false --skip-rules zero-replicas", OldSlot = "es-old-a1", Index = "large";
    private const string SnapshotPath = "/_snapshot/quorum/in-the-drain", FilterSetting = ElasticsearchClient.ExcludedNames;

    internal override Shape Shape => Shape.Deployed.With(("NodeGroups", """{"data":{},"old":{"Roles":"data","Count":1}}"""));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Snapshot_DuringADrain_FinishesBeforeTheDrain(bool usesShutdownRecord)
    {
        await BeginDrainAsync();
        var client = await Lab.ClientAsync();
        if (usesShutdownRecord) await DrainAsEarlierReleasesDidAsync(client);

        await Lab.SendAsync("PUT", SnapshotPath);
        if (usesShutdownRecord) await Lab.RunAsync(Deploy, interruptAt: "left on");
        await Lab.UntilAsync(async () => await client.RunningSnapshotsAsync(Lab.Cancellation) is []);

        Assert.Contains(OldSlot, await NodesWithCopiesAsync());
        Assert.Equal("SUCCESS", (string?)(await Lab.GetAsync(SnapshotPath))["snapshots"]![0]!["state"]);
        Assert.Contains($"mark {OldSlot} for removal", (await Lab.MustAsync(Deploy)).Output);
        Assert.Empty((await client.ShutdownsAsync(Lab.Cancellation))!);
        Assert.Null((await client.SettingsAsync(Lab.Cancellation)).Given(FilterSetting));
    }

    [Theory]
    [Trait(Tier.Name, Tier.Ci)]
    [InlineData("persistent")]
    [InlineData("transient")]
    [InlineData(Lab.ConfigFile)]
    public async Task Filter_OfTheTeam_IsInEffectDuringADrainAndUnchangedAfterIt(string scope)
    {
        const string foreignExclusion = "spare-*";
        if (scope == Lab.ConfigFile) Lab.SetNodeSetting($"{FilterSetting}: {foreignExclusion}");
        else await Lab.SendAsync("PUT", "/_cluster/settings", $$$"""{"{{{scope}}}":{"{{{FilterSetting}}}":"{{{foreignExclusion}}}"}}""");
        await Lab.MustAsync(Deploy);
        var before = await Lab.SendAsync("GET", "/_cluster/settings");

        await BeginDrainAsync();
        var settingsDuringDrain = await (await Lab.ClientAsync()).SettingsAsync(Lab.Cancellation);
        await Lab.MustAsync(Deploy);

        Assert.Equal($"{foreignExclusion},{OldSlot},{OldSlot}.by-quorum", string.Join(',', settingsDuringDrain.Exclusions.Names));
        Assert.Equal(before, await Lab.SendAsync("GET", "/_cluster/settings"));
    }

    /// <summary>Fills the old slot, deploys without its node group, and interrupts the deployment while shards are still moving.</summary>
    private async Task BeginDrainAsync()
    {
        var model = Lab.World.Get<SimulatedNodes>().Model;
        var oldSlotPin = new Dictionary<string, string> { ["index.routing.allocation.require._name"] = OldSlot };
        Lab.World.Do(() => model.CreateIndex(model.Cluster!.Master!, Index, 20, replicas: 0, oldSlotPin, bytesPerShard: 400L << 20));
        await Lab.SendAsync("GET", $"/_cluster/health/{Index}?wait_for_status=green");
        await Lab.SendAsync("PUT", $"/{Index}/_settings", """{"index.routing.allocation.require._name":null}""");
        Lab.Set("NodeGroups", """{"data":{}}""");

        var interrupted = await Lab.RunAsync(Deploy, interruptAt: "left on");

        Assert.Contains($"left on {OldSlot}", interrupted.Output);
    }

    private async Task DrainAsEarlierReleasesDidAsync(ElasticsearchClient client)
    {
        var node = (await client.NodesAsync(Lab.Cancellation)).Single(each => each.Name == OldSlot);
        await client.PutRemovalAsync(node.Id, $"quorum-reshape:{OldSlot}", Lab.Cancellation);
        await client.ChangeExcludedNamesAsync(_ => [], Lab.Cancellation);
    }

    private async Task<IEnumerable<string?>> NodesWithCopiesAsync()
    {
        var copies = await (await Lab.ClientAsync()).ShardsAsync(Lab.Cancellation);
        return copies.Where(copy => copy.Index == Index).Select(copy => copy.NodeName).Distinct();
    }
}
