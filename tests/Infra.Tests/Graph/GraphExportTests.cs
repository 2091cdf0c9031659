using System.Net;
using System.Text;
using CsCheck;
using Pulumi;
using Quorum.Base.Stack.Graph;
using Quorum.Infra;
using Quorum.Infra.Components;
using Quorum.Infra.Config;
using Quorum.Infra.Export;

namespace Infra.Tests.Graph;

public sealed class GraphExportTests
{
    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Export_SameConfigTwiceAndAtOnce_IsTheSameByteForByte()
    {
        var all = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => GraphExport.ExportAsync(Configs.Full, "dev")));
        Assert.Single(all.Append(await GraphExport.ExportAsync(Configs.Full, "dev")).Distinct());
        Assert.DoesNotContain('\r', all[0]);
    }

    [Fact]
    public void Identity_AnyOtherKeyOrStack_IsAnother()
    {
        var identity = GraphIdentity.Of(Configs.Full, "dev");
        Assert.Equal(identity, GraphIdentity.Of(Configs.Full with { }, "dev"));
        Assert.NotEqual(identity, GraphIdentity.Of(Configs.Full, "prod"));
        Assert.All(InfraConfigKeys.All, key =>
        {
            var others = new[] { "true", "false", "7", key.Option.Example ?? "8" }
                .Select(value => key.Set(Configs.Full, value)).OfType<InfraConfig>();
            Assert.NotEqual(identity, GraphIdentity.Of(others.First(config => key.Get(config) != key.Get(Configs.Full)), "dev"));
        });
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(3, false)]
    [InlineData(10, true)]
    public async Task Export_SlotsPerZone_GivesOneVolumeTemplateAndGroupForEach(int perZone, bool dedicated)
    {
        var graph = await (Configs.Small with { SlotsPerZone = perZone, DedicatedMasters = dedicated }).GraphAsync();
        var slots = 3 * (perZone + (dedicated ? 1 : 0));
        foreach (var type in new[] { "aws:ebs/volume:Volume", "aws:autoscaling/group:Group", "aws:ec2/launchTemplate:LaunchTemplate" })
            Assert.Equal(slots, graph.OfType(type).Count(resource => resource.Tag("quorum:slot") is not null));
        var outputs = OutputsReader.Read(graph.Outputs);
        Assert.Equal(slots, outputs.Slots.Count);
        Assert.Equal(3, outputs.MasterEligible.Count());
        Assert.Equal(3, outputs.MasterEligible.Select(slot => slot.Zone).Distinct().Count());
        Assert.All(outputs.MasterEligible, slot => Assert.Equal(dedicated ? ["master"] : [], slot.Roles));
        // Dedicated masters do not serve clients.
        Assert.Equal(3 * perZone, graph.OfType("aws:autoscaling/group:Group").Count(group => group.Texts("targetGroupArns").Any()));
    }

    [Theory]
    [InlineData("zone", 3)]
    [InlineData("one", 1)]
    public async Task Export_NatGateways_AreOneOrOnePerZoneAndEveryPrivateSubnetHasAWayOut(string nat, int count)
    {
        var graph = await (Configs.Small with { NatGateways = nat }).GraphAsync();
        Assert.Equal(count, graph.OfType("aws:ec2/natGateway:NatGateway").Count());
        Assert.Equal(3, graph.OfType("aws:ec2/route:Route").Count(route => route.Text("natGatewayId") is not null));
    }

    [Fact]
    public async Task Export_GivenNetwork_MakesNothingOfItsOwnAndStandsInTheGivenSubnets()
    {
        var graph = await Configs.Given.GraphAsync();
        string[] own = ["vpc:Vpc", "subnet:Subnet", "natGateway", "internetGateway", "eip:", "route:", "routeTable", "\"Gateway\""];
        Assert.DoesNotContain(graph.Resources, made => made.Custom && own.Any($"{made.Type} {made.Inputs}".Contains));
        var groups = graph.OfType("aws:autoscaling/group:Group").ToLookup(group => group.Tag("quorum:slot")?[3]);
        Assert.All("abc".Index(), zone => Assert.All(groups[zone.Item], group =>
            Assert.Equal([Configs.Given.SubnetIds[zone.Index]], group.Texts("vpcZoneIdentifiers"))));
        Assert.Equal(Configs.Given.SubnetIds, groups[null].Single().Texts("vpcZoneIdentifiers"));
        Assert.Equal(Configs.Given.VpcId, OutputsReader.Read(graph.Outputs).VpcId);
    }

    /// <summary>Only whom the endpoint service names comes past the balancer's own rules, and only when there is one.</summary>
    [Fact]
    public async Task Export_EndpointPrincipals_LetThemAndNobodyElseInByPrivateLink()
    {
        const string rules = "enforceSecurityGroupInboundRulesOnPrivateLinkTraffic";
        var (shared, alone) = (await Configs.Full.GraphAsync(), await Configs.Small.GraphAsync());
        var service = Assert.Single(shared.OfType("aws:ec2/vpcEndpointService:VpcEndpointService"));
        Assert.Equal(Configs.Full.EndpointPrincipals, service.Texts("allowedPrincipals"));
        Assert.Equal("off", shared.OfType("aws:lb/loadBalancer:LoadBalancer").Single().Text(rules));
        Assert.Null(alone.OfType("aws:lb/loadBalancer:LoadBalancer").Single().Input(rules));
        Assert.Empty(alone.OfType("aws:ec2/vpcEndpointService:VpcEndpointService"));
    }

    /// <summary>The account has Configs.Given, and the program is told something else.</summary>
    [Fact]
    public async Task Export_GivenNetworkThatIsAnother_IsRefusedWithEveryProblem()
    {
        var (given, gone) = (Configs.Given, "subnet-0123456789abcdeff");
        var wrong = given with { SubnetIds = [given.SubnetIds[1], given.SubnetIds[0], gone] };
        var refused = await Assert.ThrowsAnyAsync<Exception>(() =>
            GraphExport.ExportAsync(given, "dev", options => InfraProgram.DefineAsync(wrong, options)));
        var lines = $"{refused}".Split('\n').Where(line => line.Contains("quorum:subnetIds = ")).ToList();
        Assert.Equal(3, lines.Count);
        Assert.Contains("a subnet in eu-west-1a; it is in eu-west-1b", lines[0]);
        Assert.Contains(gone, lines[2]);
        var elsewhere = given with { VpcId = "vpc-0123456789abcdef1" };
        refused = await Assert.ThrowsAnyAsync<Exception>(() =>
            GraphExport.ExportAsync(given, "dev", options => InfraProgram.DefineAsync(elsewhere, options)));
        Assert.Contains("it is in vpc-0123456789abcdef0", $"{refused}");
    }

    [Fact]
    public async Task Export_OneMoreSlotInEachZone_ChangesNothingOfTheOthers()
    {
        for (var perZone = 1; perZone <= 2; perZone++)
        {
            var more = Configs.Full with { SlotsPerZone = perZone + 1 };
            var diff = GraphDiff.Between(await (Configs.Full with { SlotsPerZone = perZone }).GraphAsync(), await more.GraphAsync());
            Assert.Empty(diff.Removed);
            Assert.Empty(diff.Changed);
            Assert.All(diff.Added, resource => Assert.Contains($"{perZone + 1}", resource.Name, StringComparison.Ordinal));
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Export_AnyValidConfig_HasUniqueNamesValidLengthsAndCompleteReferences()
    {
        var longest = new Dictionary<string, int>
        {
            ["aws:lb/loadBalancer:LoadBalancer"] = 32,
            ["aws:lb/targetGroup:TargetGroup"] = 32,
            ["aws:iam/role:Role"] = 64,
            ["aws:iam/instanceProfile:InstanceProfile"] = 128,
            ["aws:ec2/launchTemplate:LaunchTemplate"] = 128,
        };
        string[] blocks = ["10.42.0.0/16", "192.168.0.0/18", "172.16.16.0/20"];
        var configs = Gen.Select(Gen.Int[1, 30], Gen.Bool.Array[5], Gen.Int[0, 2]).Select((slots, on, block) => Configs.LongestNames with
        {
            SlotsPerZone = slots,
            DedicatedMasters = on[0],
            InterfaceEndpoints = on[1],
            Bastion = on[2],
            KmsKey = on[3] ? "aws" : "own",
            NatGateways = on[4] ? "zone" : "one",
            BastionSshCidr = "",
            VpcCidr = blocks[block],
        });
        await configs.Seeded().SampleAsync(async config =>
        {
            var graph = await config.GraphAsync();
            Assert.Equal(graph.Resources.Count, graph.Resources.Select(resource => resource.Name).Distinct().Count());
            var urns = graph.Resources.Select(resource => resource.Urn).ToHashSet();
            Assert.Equal(graph.Resources.Count, urns.Count);
            Assert.Subset(urns, graph.Resources.SelectMany(each => each.Dependencies.Append(each.Parent ?? each.Urn)).ToHashSet());
            Assert.All(graph.Resources.Where(resource => longest.ContainsKey(resource.Type)), resource =>
                Assert.InRange(resource.Text("name")!.Length, 1, longest[resource.Type]));
            Assert.InRange(graph.OfType("aws:s3/bucket:Bucket").Single().Text("bucket")!.Length, 3, 63);
        }, iter: 8, threads: 1);
    }

    [Fact]
    public async Task Export_UserData_IsTheScriptOfItsSlot()
    {
        var templates = (await Configs.Small.GraphAsync()).OfType("aws:ec2/launchTemplate:LaunchTemplate");
        Assert.All(templates.Where(template => template.Tag("quorum:slot") is not null), template =>
        {
            var script = Encoding.UTF8.GetString(Convert.FromBase64String(template.Text("userData")!));
            Assert.StartsWith("#!/bin/bash\n", script, StringComparison.Ordinal);
            Assert.Contains($"SLOT='{template.Tag("quorum:slot")}'", script, StringComparison.Ordinal);
            Assert.Contains("HOSTED_ZONE='dns-zone-id'", script, StringComparison.Ordinal);
        });
    }

    [Fact]
    public async Task Export_SecretInput_IsMarkedAndItsValueNowhere()
    {
        var json = await ExportAsync("secret");
        Assert.DoesNotContain("hunter2", json, StringComparison.Ordinal);
        var graph = ResourceGraph.Parse(json);
        var parameter = graph.OfType("aws:ssm/parameter:Parameter").Single();
        Assert.True(parameter.Flag("value", "secret"));
        Assert.Equal("/secret", parameter.Text("name"));
        Assert.True(graph.Outputs.GetProperty("password").GetProperty("secret").GetBoolean());
        Assert.Equal("urn:pulumi:dev::quorum::test:index:Outer$aws:ssm/parameter:Parameter::secret", parameter.Urn);
    }

    [Fact]
    public async Task Export_SameUrnTwice_IsRefused() => await Assert.ThrowsAnyAsync<Exception>(() => ExportAsync("secret", "secret"));

    [Theory]
    [InlineData("10.42.0.0/16")]
    [InlineData("192.168.16.0/20")]
    public void AddressPlan_EveryVpcSize_GivesDisjointSubnetsInsideIt(string cidr)
    {
        var plan = new AddressPlan(cidr);
        int[] zones = [0, 1, 2];
        var subnets = zones.Select(plan.Private).Concat(zones.Select(plan.Public)).Select(IPNetwork.Parse).ToList();
        Assert.All(subnets, subnet => Assert.True(IPNetwork.Parse(cidr).Contains(subnet.BaseAddress)));
        Assert.All(subnets, subnet => Assert.Single(subnets, other => other.Contains(subnet.BaseAddress)));
    }

    /// <summary>A program with a secret parameter of each name.</summary>
    private static Task<string> ExportAsync(params string[] names) => GraphExport.ExportAsync(Configs.Small, "dev", options =>
    {
        var outer = new ComponentResource("test:index:Outer", "outer", options);
        foreach (var name in names)
            _ = new Pulumi.Aws.Ssm.Parameter(
                name, new() { Type = "SecureString", Name = $"/{name}", Value = "hunter2" }, new() { Parent = outer });
        var outputs = new Dictionary<string, object?> { ["password"] = Output.CreateSecret("hunter2") };
        return Task.FromResult<IDictionary<string, object?>>(outputs);
    });
}
