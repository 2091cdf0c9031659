using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.Apply;

/// <summary>Lists the network interfaces of instances, NAT gateways, network load balancers and applications.</summary>
internal static class NetworkInterfaces
{
    public const string Type = "aws:ec2/networkInterface:NetworkInterface";

    public static object Describe(AwsRequest call, Graph graph)
    {
        var interfaces = ListIn(graph);
        foreach (var filter in call.Items("Filter"))
        {
            var values = AwsRequest.Items(filter!["Value"]).Select(value => $"{value}").ToList();
            interfaces = $"{filter["Name"]}" switch
            {
                "vpc-id" => interfaces.Where(each => values.Contains(graph.ById(ResourceTypes.Subnet, each.Subnet)?.Text("vpcId") ?? "")),
                "group-id" => interfaces.Where(each => each.Groups.Intersect(values).Any()),
                var other => throw AwsException.NotModelled($"The filter '{other}'", "InvalidParameterValue"),
            };
        }

        var described = interfaces.Select(each => new
        {
            networkInterfaceId = each.Id,
            subnetId = each.Subnet,
            description = each.Description,
            privateIpAddress = each.Address,
            groupSet = each.Groups.Select(groupId => new { groupId, groupName = GroupNameOf(groupId, graph) }),
        });
        return new { networkInterfaceSet = described };
    }

    /// <summary>Returns the id of an application's interface that is in this subnet or security group, or null.</summary>
    public static string? FindInterfaceUsing(GraphResource resource, Graph graph) =>
        ApplicationEnis(graph).FirstOrDefault(each => each.Subnet == resource.Id || each.Groups.Contains(resource.Id))?.Id;

    /// <summary>Returns the interfaces of GuardDuty's VPC endpoint in a subnet. The provider recognizes them by GuardDuty's tag.</summary>
    public static IEnumerable<GraphResource> OfGuardDutyIn(GraphResource subnet, Graph graph) =>
        graph.OfType(Type).Where(each => each.Text("subnetId") == subnet.Id && $"{each.Inputs["tags"]?["GuardDutyManaged"]}" == "true");

    private static string? GroupNameOf(string groupId, Graph graph) =>
        graph.ById("aws:ec2/securityGroup:SecurityGroup", groupId)?.Text("name");

    private static IEnumerable<Eni> ListIn(Graph graph)
    {
        var instanceEnis = graph.OfType(ResourceTypes.Group).Select(group =>
            new Eni(
                $"eni-{group.Name}",
                InputStrings(group, "vpcZoneIdentifiers")[0],
                InputStrings(graph.TemplateOf(group), "vpcSecurityGroupIds")));
        var gatewayEnis = GatewaysCommonToAllStacks(graph).Select(gateway =>
            new Eni($"eni-{gateway.Name}", gateway.Text("subnetId"), [], $"Interface for NAT Gateway {gateway.Id}"));

        // List load balancers only if there is one VPC. All simulated VPCs have the same ID, so each stack would mistake the other stacks'
        // load balancers for foreign resources in its own VPC.
        var balancerEnis = graph.OfType("aws:ec2/vpc:Vpc").Count() == 1 ? BalancerEnis(graph) : [];
        return [.. instanceEnis.Where(each => each.Groups.Length > 0), .. gatewayEnis, .. balancerEnis, .. ApplicationEnis(graph)];
    }

    /// <summary>
    /// Returns the NAT gateways that exist in every stack. All simulated VPCs have the same ID, so a request cannot select one VPC. If
    /// other gateways were listed, a stack would mistake them for foreign resources in its own VPC.
    /// </summary>
    private static IEnumerable<GraphResource> GatewaysCommonToAllStacks(Graph graph)
    {
        var stackCount = graph.OfType("aws:ec2/vpc:Vpc").DistinctBy(vpc => vpc.Stack).Count();
        var sameNameGateways = graph.OfType("aws:ec2/natGateway:NatGateway").GroupBy(gateway => gateway.Id);
        return sameNameGateways.Where(gateways => gateways.Count() >= stackCount).Select(gateways => gateways.First());
    }

    private static IEnumerable<Eni> BalancerEnis(Graph graph) =>
        from balancer in graph.OfType(ResourceTypes.Balancer)
        where balancer.Text("loadBalancerType") == "network"
        from subnet in InputStrings(balancer, "subnets")
        select new Eni($"eni-{balancer.Name}-{subnet}", subnet, [], $"ELB net/{balancer.AwsName}/0123456789abcdef");

    private static IEnumerable<Eni> ApplicationEnis(Graph graph) => graph.OfType(Type).Select(each =>
        new Eni(each.Id!, each.Text("subnetId"), InputStrings(each, "securityGroups"), each.Text("description"), each.Text("privateIp")));

    private static string[] InputStrings(GraphResource? resource, string input) =>
        [.. AwsRequest.Items(resource?.Inputs[input]).Select(item => $"{item}")];

    private sealed record Eni(string Id, string? Subnet, string[] Groups, string? Description = null, string? Address = null);
}
