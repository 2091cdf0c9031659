using System.Net;
using System.Text.Json.Nodes;
using Amazon.EC2;
using Amazon.EC2.Model;
using Quorum.Infra;
using Quorum.Infra.Export;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Resources;
using Quorum.LocalCloud.Tests.Ecs;
using Quorum.LocalCloud.Tests.Host;
using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Tests.Apply;

public sealed class ApplyTests
{
    private static readonly DescribeInstancesRequest Running = new()
    {
        Filters = [new Filter("instance-state-name", ["running"]), new Filter("tag:quorum:slot", ["es-a1"])],
    };

    [Fact]
    public async Task Apply_Twice_SecondChangesNothing()
    {
        await using var cloud = await TestCloud.StartAsync();
        var graph = Graphs.WithSlots("es-a1", "es-b1");
        Graphs.Add(graph, "aws:ec2/route:Route", "nat", []);
        var first = await Graphs.ApplyAsync(cloud, graph);
        Assert.Contains("""{"type":"aws:ec2/route:Route","count":1}""", first["noLocalMeaning"]!.ToJsonString());
        Assert.NotEmpty(first["applied"]!.AsArray());
        var second = await Graphs.ApplyAsync(cloud, graph);
        Assert.Empty(second["applied"]!.AsArray());
        Assert.Equal(first["applied"]!.AsArray().Count, second["unchanged"]!.AsArray().Count);
        Assert.Equal(first["instances"]!.ToJsonString(), second["instances"]!.ToJsonString());
    }

    [Fact]
    public async Task Apply_SlotGone_InstanceEndsButItsVolumeStays()
    {
        await using var cloud = await TestCloud.StartAsync();
        await Graphs.ApplyAsync(cloud, Graphs.WithSlots("es-a1", "es-b1"));
        var data = Path.Combine(cloud.Folder, "volumes", "es-b1", "data");
        await File.WriteAllTextAsync(data, "precious");
        var report = await Graphs.ApplyAsync(cloud, Graphs.WithSlots("es-a1"));
        Assert.Equal("es-b1", (string?)Assert.Single(report["keptVolumes"]!.AsArray()));
        Assert.Contains("es-b1-group", report["removed"]!.ToJsonString());
        Assert.Equal("precious", await File.ReadAllTextAsync(data));
        using var ec2 = Ec2(cloud);
        Assert.Single((await ec2.DescribeInstancesAsync(new())).Reservations);
        var volumes = await ec2.DescribeVolumesAsync(new DescribeVolumesRequest { Filters = [new("tag:quorum:slot", ["es-b1"])] });
        Assert.Equal(VolumeState.Available, Assert.Single(volumes.Volumes).State);
    }

    /// <summary>Slots name folders of this machine, and zones go into the configuration of the bastion's curl.</summary>
    [Theory]
    [InlineData("not json", "")]
    [InlineData("[]", "")]
    [InlineData("{}", "resources")]
    [InlineData("""{"config":{},"resources":[{"type":"x"}]}""", "name")]
    [InlineData("""{"config":{},"resources":[]}""", "aws:region")]
    [InlineData("m6i.large", "es-a1", "z9.huge")]
    [InlineData("\"es-a1\"", "../a-victim", "\"../a-victim\"")]
    [InlineData("aws:ec2/vpc:Vpc", "is not a valid host name", "aws:route53/zone:Zone")]
    public async Task Apply_Impossible_IsRefusedWithAReasonAndChangesNothing(string body, string reason, string? instead = null)
    {
        await using var cloud = await TestCloud.StartAsync();
        var graph = Graphs.WithSlots("es-a1");
        graph["resources"]![0]!["inputs"]!["name"] = "x\"\noutput = \"/root/.ssh/authorized_keys";
        if (instead is not null) body = graph.ToJsonString().Replace(body, instead);
        using var response = await cloud.Http.PostAsync("/_quorum/apply", new StringContent(body));
        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        Assert.Contains(reason, (string?)(await response.Content.ReadFromJsonAsync<JsonObject>())!["message"]);
        Assert.Empty(cloud.World.Get<Inventory>().Instances);
        Assert.False(Directory.Exists(Path.Combine(cloud.Folder, "a-victim")));
    }

    /// <summary>Subnets that somebody else made are in the graph, and not among what it makes.</summary>
    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Apply_GivenNetwork_StartsEachSlotInTheZoneOfItsSubnet()
    {
        await using var cloud = await TestCloud.StartAsync();
        var config = new InfraConfig
        {
            ClusterName = Graphs.Cluster,
            Region = Graphs.Region,
            AccountId = World.Account,
            VpcId = "vpc-0123456789abcdef0",
            SubnetIds = ["subnet-0123456789abcdefa", "subnet-0123456789abcdefb", "subnet-0123456789abcdefc"],
        };
        var report = await Graphs.ApplyAsync(cloud, JsonNode.Parse(await GraphExport.ExportAsync(config, "test"))!.AsObject());
        Assert.DoesNotContain("ec2/vpc:", report.ToJsonString());
        var instances = cloud.World.Do(() => cloud.World.Get<Inventory>().Instances.ToList());
        Assert.Equal(4, instances.Count);
        Assert.All(instances.Where(instance => instance.Slot.Length > 0), slot => Assert.Equal(Graphs.Region + slot.Slot[3], slot.Zone));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Ec2_Reads_AgreeWithTheGraph()
    {
        await using var cloud = await TestCloud.StartAsync();
        await Graphs.ApplyAsync(cloud, Graphs.WithSlots("es-a1", "es-b1", "es-c1"));
        using var ec2 = Ec2(cloud);
        var instance = await InstanceAsync(ec2);
        Assert.Equal((Graphs.Region + "a", InstanceType.M6iLarge), (instance.Placement.AvailabilityZone, instance.InstanceType));
        Assert.Equal(Graphs.Cluster, Tag(instance, "quorum:cluster"));
        var addresses = (await ec2.DescribeInstancesAsync(new())).Reservations.Select(r => r.Instances.Single().PrivateIpAddress).ToList();
        Assert.Equal(3, addresses.Distinct().Count());
        Assert.All(addresses, address => Assert.StartsWith("127.", address));
        var missing = await Assert.ThrowsAsync<AmazonEC2Exception>(() =>
            ec2.DescribeInstancesAsync(new DescribeInstancesRequest { InstanceIds = ["i-none"] }));
        Assert.Equal("InvalidInstanceID.NotFound", missing.ErrorCode);
        var refused = await Assert.ThrowsAsync<AmazonEC2Exception>(() => ec2.DescribeKeyPairsAsync(new()));
        Assert.Contains("DescribeKeyPairs", refused.Message);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Terminate_OfASlotsInstance_GroupStartsAnotherOnTheSameVolume(bool embeddedAwsEndsMeanwhile)
    {
        await using var ecs = await EcsFixture.StartAsync("es-a1");
        await ecs.CreateServiceAsync("es-a1");
        await ecs.CompletedAsync("es-a1");
        var before = ecs.Runtime.Launches[0];
        string ended;
        using (var ec2 = Ec2(ecs.Cloud))
        {
            ended = (await InstanceAsync(ec2)).InstanceId;
            await ec2.TerminateInstancesAsync(new() { InstanceIds = [ended] });
        }
        if (embeddedAwsEndsMeanwhile) await ecs.RestartAsync();
        TaskLaunch? after = null;
        await TestCloud.UntilAsync(
            () =>
            {
                after = ecs.Cloud.World.Do(() => ecs.Runtime.Launches.LastOrDefault());
                return Task.FromResult(after is not null && after.TaskArn != before.TaskArn);
            },
            "a task on the next instance");
        Assert.Equal((before.VolumeId, before.VolumePath, before.Address), (after!.VolumeId, after.VolumePath, after.Address));
        using var again = Ec2(ecs.Cloud);
        Assert.NotEqual(ended, (await InstanceAsync(again)).InstanceId);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Template_Changed_ReachesASlotWithItsNextInstanceOnly()
    {
        await using var cloud = await TestCloud.StartAsync();
        var graph = Graphs.WithSlots("es-a1");
        await Graphs.ApplyAsync(cloud, graph);
        using var ec2 = Ec2(cloud);
        var first = await InstanceAsync(ec2);
        Assert.Equal(("ami-1", "1"), Seen(first));

        var changed = JsonNode.Parse(graph.ToJsonString().Replace("ami-1", "ami-2").Replace("m6i.large", "m6i.xlarge"))!.AsObject();
        await Graphs.ApplyAsync(cloud, changed);
        await Graphs.ApplyAsync(cloud, changed);
        var template = Assert.Single((await ec2.DescribeLaunchTemplatesAsync(new())).LaunchTemplates);
        Assert.Equal((2L, Tag(first, "aws:ec2launchtemplate:id")), (template.LatestVersionNumber, template.LaunchTemplateId));
        Assert.Equal(("ami-1", "1"), Seen(await InstanceAsync(ec2)));

        await ec2.TerminateInstancesAsync(new() { InstanceIds = [first.InstanceId] });
        await TestCloud.UntilAsync(async () =>
            (await ec2.DescribeInstancesAsync(Running)).Reservations is { Count: 1 }, "the next instance");
        var next = await InstanceAsync(ec2);
        Assert.Equal(("ami-2", "2"), Seen(next));
        var registered = cloud.World.Do(() =>
            EcsModel.FindInstance(cloud.World.Get<EcsModel>().FindCluster(Graphs.Cluster)!, next.InstanceId)!.Spec);
        Assert.Equal(
            ("m6i.xlarge", "ami-2", 4096),
            (registered.Attributes["ecs.instance-type"], registered.Attributes["ecs.ami-id"], registered.Cpu));

        static (string, string?) Seen(Instance instance) => (instance.ImageId, Tag(instance, "aws:ec2launchtemplate:version"));
    }

    private static async Task<Instance> InstanceAsync(AmazonEC2Client ec2) =>
        Assert.Single(Assert.Single((await ec2.DescribeInstancesAsync(Running)).Reservations).Instances);

    private static string? Tag(Instance instance, string key) => instance.Tags.Find(tag => tag.Key == key)?.Value;

    private static AmazonEC2Client Ec2(TestCloud cloud) => new(cloud.Key, cloud.Config<AmazonEC2Config>());
}
