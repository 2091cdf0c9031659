using System.Text;
using System.Text.Json.Nodes;
using Quorum.Infra;
using Quorum.Infra.Export;
using Quorum.LocalCloud.CloudWatch;
using Quorum.LocalCloud.Tests.Host;

namespace Quorum.LocalCloud.Tests.Apply;

/// <summary>Rules that AWS states in its guides and not in its API models.</summary>
public sealed class ServiceRuleTests
{
    private static readonly InfraConfig DefaultConfig = new()
    {
        ClusterName = "quorum-test",
        Region = Graphs.Region,
        AccountId = "000000000000",
    };

    [Theory]
    [InlineData("aws:ssm/document:Document", """{"name":"Amazon-x"}""", "reserved")]
    [InlineData("aws:ebs/volume:Volume", """{"type":"gp3","size":20,"iops":12000}""", "maximum is 500")]
    [InlineData("aws:ebs/volume:Volume", """{"type":"gp3","size":20,"iops":3000,"throughput":751}""", "maximum is 0.25")]
    [InlineData("aws:ec2/vpcEndpoint:VpcEndpoint", """{"serviceName":"com.amazonaws.mx-central-1.ec2messages"}""", "does not exist")]
    public async Task Apply_WhatAwsRefuses_IsRefused(string type, string inputs, string expectedError)
    {
        await using var cloud = await TestCloud.StartAsync();
        var graph = Graphs.WithSlots();
        Graphs.Add(graph, type, "wrong", JsonNode.Parse(inputs)!.AsObject());
        using var answer = await cloud.Http.PostAsJsonAsync("/_quorum/apply", graph);
        Assert.False(answer.IsSuccessStatusCode);
        Assert.Contains(expectedError, await answer.Content.ReadAsStringAsync());
    }

    [Theory]
    [InlineData("aws-search", "quorum.aws-search-smoke")]
    [InlineData("amazonas", "quorum.amazonas-smoke")]
    [InlineData("amzn", "quorum.amzn-smoke")]
    [InlineData("laws", "laws-smoke")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Document_OfAnyCluster_HasANameThatAwsDoesNotReserve(string cluster, string name)
    {
        var inputs = await AppliedInputsAsync(DefaultConfig with { ClusterName = cluster });
        Assert.Equal(
            [name, name.Replace("-smoke", "-tunnel", StringComparison.Ordinal)],
            inputs.Values.Where(each => each.ContainsKey("documentType")).Select(each => $"{each["name"]}").Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Volume_OfADedicatedMaster_GetsWhatItsSizeAllows()
    {
        var inputs = await AppliedInputsAsync(
            DefaultConfig with { DedicatedMasters = true, MasterVolumeSize = 10, VolumeIops = 12_000, VolumeThroughput = 2000 });
        Assert.Equal(["5000 1250", "12000 2000"], [IopsAndThroughput("es-a0-data"), IopsAndThroughput("es-a1-data")]);

        string IopsAndThroughput(string volume) => $"{inputs[volume]["iops"]} {inputs[volume]["throughput"]}";
    }

    [Theory]
    [InlineData("eu-west-1", true)]
    [InlineData("mx-central-1", false)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Endpoints_OfARegion_IncludeEc2MessagesOnlyWhereItExists(string region, bool exists) => Assert.Equal(
        exists,
        (await AppliedInputsAsync(DefaultConfig with { Region = region, InterfaceEndpoints = true })).ContainsKey("endpoint-ec2messages"));

    [Theory]
    [InlineData("ECS_IMAGE_PULL_BEHAVIOR=once")]
    [InlineData("ECS_SELINUX_CAPABLE=true")]
    [InlineData("ECS_APPARMOR_CAPABLE=true")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Agent_OfASlot_CleansUpImagesAndTakesSecurityOptions(string setting)
    {
        var script = Convert.FromBase64String($"{(await AppliedInputsAsync(DefaultConfig))["es-a1-template"]["userData"]}");
        Assert.Contains(setting, Encoding.UTF8.GetString(script).Split('\n'));
    }

    [Fact]
    public async Task Credits_OfANewBurstableSlot_RaiseNoAlarm()
    {
        var inputs = await AppliedInputsAsync(DefaultConfig with { InstanceType = "t3.medium" });
        var alarm = Alarm.Read("credits", inputs["alarm-es-a1-credits"]);
        // A new instance has earned no CPU credits yet, and its start-up used both vCPUs for five minutes.
        var report = new Dictionary<string, double> { [Metric("CPUCreditBalance")] = 0, [Metric("CPUSurplusCreditBalance")] = 10 };
        Assert.Equal("OK", alarm.Judge([report, report, report]));
        Assert.Equal("unlimited", $"{inputs["es-a1-template"]["creditSpecification"]?["cpuCredits"]}");

        static string Metric(string name) => Alarm.MetricKey("AWS/EC2", name, [("AutoScalingGroupName", "quorum-test-es-a1")]);
    }

    /// <returns>The inputs of each resource, after the embedded AWS has accepted the graph.</returns>
    private static async Task<Dictionary<string, JsonObject>> AppliedInputsAsync(InfraConfig config)
    {
        await using var cloud = await TestCloud.StartAsync();
        var graph = JsonNode.Parse(await GraphExport.ExportAsync(config with { LoadBalancer = false }, "dev"))!.AsObject();
        await Graphs.ApplyAsync(cloud, graph);
        return graph["resources"]!.AsArray().Where(each => (bool)each!["custom"]!)
            .ToDictionary(each => $"{each!["name"]}", each => each!["inputs"]!.AsObject());
    }
}
