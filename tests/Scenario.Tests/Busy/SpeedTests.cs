using Quorum.LocalCloud.Elasticsearch;

namespace Quorum.Scenarios.Busy;

/// <summary>
/// Tests that a node's recovery rate matches its volume and instance type, and that Plan estimates how long a drain takes.
/// </summary>
public sealed class SpeedTests
{
    private const string FastVolume = "volumeThroughput=500", NetworkSetting = "node.bandwidth.recovery.network";

    [Theory]
    [InlineData("m6i.4xlarge", FastVolume, "", "500mb")]
    [InlineData("m6i.xlarge", FastVolume, "", "140mb")]
    [InlineData("m6i.large", FastVolume, "", null)]
    [InlineData("m6i.4xlarge", "", "", "125mb")]
    [InlineData("m6i.4xlarge", FastVolume, "node.bandwidth.recovery: { network: 90mb, disk: { read: 90mb, write: 90mb } }", "90mb")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Node_OnAnInstanceAndAVolume_GetsTheNarrowerBandwidthUnlessTheTeamSetsOne(
        string type, string options, string setting, string? bandwidth)
    {
        await using var lab = await Lab.OpenAsync(Shape.Empty.With(("SlotInstanceType", type), ("InfraOptions", options)));
        lab.SetNodeSetting(setting);

        await lab.MustAsync("Deploy");

        var nodes = await (await lab.ClientAsync()).NodesAsync(lab.Cancellation);
        Assert.Equal(bandwidth, Assert.Single(nodes.Select(node => node.Settings.GetValueOrDefault(NetworkSetting)).Distinct()));
    }

    [Theory]
    [InlineData(
        "m6i.4xlarge", null,
        @"about 3 min at 50 MiB/s; it would take about \d\d s if you first set ""volumeThroughput"": 562 in InfraOptions and deploy")]
    [InlineData(
        "m6i.large", null,
        "about 4 min at 40 MiB/s; a faster volume would not help, because instance type m6i.large is limited to 70 MiB/s")]
    [InlineData("m6i.4xlarge", "10mb",
        "about 17 min at 10 MiB/s; that is the nodes' configured limit, but these volumes normally get 50 MiB/s")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Plan_OfADrain_ReportsItsTimeAndWhatAFasterVolumeSaves(string type, string? configuredRate, string expectedText)
    {
        const string groups = """{"data":{},"old":{"Roles":"data","Count":1}}""";
        var shape = Shape.Deployed.With(("SlotInstanceType", type), ("NodeGroups", groups));
        await using var lab = await Lab.OpenAsync(shape);
        var model = lab.World.Get<SimulatedNodes>().Model;
        var oldSlotPin = new Dictionary<string, string> { ["index.routing.allocation.require._name"] = "es-old-*" };
        lab.World.Do(() => model.CreateIndex(model.Cluster!.Master!, "large", 1, replicas: 0, oldSlotPin, bytesPerShard: 10L << 30));
        await lab.SendAsync("GET", "/_cluster/health/large?wait_for_status=green");
        await lab.SendAsync("PUT", "/large/_settings", """{"index.routing.allocation.require._name":null}""");
        if (configuredRate is not null)
            await lab.SendAsync(
                "PUT", "/_cluster/settings", $$$"""{"persistent":{"indices.recovery.max_bytes_per_sec":"{{{configuredRate}}}"}}""");
        lab.Set("NodeGroups", """{"data":{}}""");

        var plan = await lab.MustAsync("Plan");

        Assert.Matches(expectedText.Replace(" ", @"\s+"), plan.Output);
    }
}
