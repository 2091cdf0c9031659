using System.Collections.Immutable;
using Pulumi.Testing;
using Quorum.Base.Stack.Graph;

namespace Infra.Tests.Graph;

/// <summary>Checks that the network serves both the cluster's instances and the VPC's other workloads.</summary>
public sealed class SharedNetworkTests
{
    private const string NoEndpointError = "no matching EC2 VPC Endpoint found";

    [Fact]
    public async Task Endpoints_InTheClustersOwnVpc_AdmitEveryWorkloadOfIt() =>
        Assert.Equal([Configs.Full.VpcCidr], AllowedSources(await Configs.Full.GraphAsync()));

    [Fact]
    public async Task Endpoints_InAnExistingVpc_AdmitAllItsBlocksAndAreCreatedOnlyIfMissing()
    {
        var graph = await new LookupRecordingAccount(Configs.Given, Respond).GraphAsync();

        Assert.Equal(["10.1.0.0/16", "100.64.0.0/16"], AllowedSources(graph));
        Assert.Equal(
            "ec2messages ecr-dkr ecs ecs-agent ecs-telemetry ssm ssmmessages",
            string.Join(' ', graph.OfType("aws:ec2/vpcEndpoint:VpcEndpoint").Select(each => each.Name["endpoint-".Length..])
                .Order(StringComparer.Ordinal)));

        static object? Respond(MockCallArgs lookup)
        {
            if (lookup.Token == "aws:ec2/getVpc:getVpc")
            {
                object[] blocks = [Block("10.1.0.0/16"), Block("100.64.0.0/16"), Block("10.2.0.0/16").SetItem("state", "disassociated")];
                return Map("cidrBlockAssociations", blocks.ToImmutableArray())
                    .Add("enableDnsSupport", true).Add("enableDnsHostnames", true);
            }
            if (!lookup.Args.TryGetValue("serviceName", out var name)) return null;
            return ($"{name}".Split('.', 4)[^1], IsOwn: lookup.Args.ContainsKey("tags")) switch
            {
                ("ecs", _) or ("ecr.api", IsOwn: false) => Map("privateDnsEnabled", true),
                ("ssm", IsOwn: false) => Map("privateDnsEnabled", false),
                ("logs", IsOwn: false) => throw new InvalidOperationException("multiple EC2 VPC Endpoints matched"),
                _ => throw new InvalidOperationException(NoEndpointError),
            };
        }
    }

    [Fact]
    public async Task Endpoints_ThatMayNotBeLookedUp_AreNotTakenForMissing()
    {
        var account = new LookupRecordingAccount(
            Configs.Given, lookup => lookup.Args.ContainsKey("serviceName") ? throw new InvalidOperationException("Unauthorized") : null);
        Assert.Contains("Unauthorized", $"{await Assert.ThrowsAnyAsync<Exception>(account.GraphAsync)}", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("bastion-group", "policy-bastion", "bastion-https")]
    [InlineData("es-a1-group", "policy-instance", "slots-https")]
    public async Task Machine_BeforeItsFirstBoot_HasItsRouteItsRuleAndItsPolicy(string group, string policy, string rule)
    {
        var graph = await Configs.Full.GraphAsync();
        var dependencies = graph.Resources.Single(each => each.Name == group).Dependencies;
        Assert.All(
            [policy, rule, "private-default-a", "private-a-routes", "public-default", "endpoint-ssmmessages"],
            name => Assert.Contains(graph.Resources.Single(each => each.Name == name).Parent, dependencies));
    }

    private static IEnumerable<string> AllowedSources(ResourceGraph graph) =>
        graph.OfType("aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule")
            .Where(rule => rule.Text("securityGroupId") == "sg-endpoints-id" && rule.Number("fromPort") == 443)
            .Select(rule => rule.Text("cidrIpv4")).OfType<string>();

    private static ImmutableDictionary<string, object> Block(string cidr) => Map("cidrBlock", cidr).Add("state", "associated");

    private static ImmutableDictionary<string, object> Map(string key, object value) =>
        ImmutableDictionary<string, object>.Empty.Add(key, value);
}
