using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.Apply;

/// <summary>The network interfaces of instances, NAT gateways and network load balancers, and an application's own.</summary>
internal static class NetworkInterfaces
{
    public const string Type = "aws:ec2/networkInterface:NetworkInterface";

    public static object Describe(AwsRequest call, Graph graph)
    {
        var all = In(graph);
        foreach (var filter in call.Items("Filter"))
        {
            var values = AwsRequest.Items(filter!["Value"]).Select(value => $"{value}").ToList();
            all = $"{filter["Name"]}" switch
            {
                "vpc-id" => all.Where(each => values.Contains(graph.ById(ResourceTypes.Subnet, each.Subnet)?.Text("vpcId") ?? "")),
                "group-id" => all.Where(each => each.Groups.Intersect(values).Any()),
                var other => throw AwsException.NotModelled($"The filter '{other}'", "InvalidParameterValue"),
            };
        }

        var described = all.Select(each => new
        {
            networkInterfaceId = each.Id,
            subnetId = each.Subnet,
            description = each.Description,
            privateIpAddress = each.Address,
            groupSet = each.Groups.Select(groupId => new { groupId }),
        });
        return new { networkInterfaceSet = described };
    }

    /// <summary>Returns the id of an application's interface that is in this subnet or security group, or null.</summary>
    public static string? UserOf(GraphResource resource, Graph graph) =>
        OfApplications(graph).FirstOrDefault(each => each.Subnet == resource.Id || each.Groups.Contains(resource.Id))?.Id;

    private static IEnumerable<Entry> In(Graph graph)
    {
        var ofInstances = graph.OfType(ResourceTypes.Group).Select(group =>
            new Entry($"eni-{group.Name}", Texts(group, "vpcZoneIdentifiers")[0], Texts(graph.TemplateOf(group), "vpcSecurityGroupIds")));
        var ofGateways = GatewaysOfEveryVpc(graph).Select(gateway =>
            new Entry($"eni-{gateway.Name}", gateway.Text("subnetId"), [], $"Interface for NAT Gateway {gateway.Id}"));

        // With several stacks, each would take the others' balancers for a stranger's, as it would their gateways.
        var ofBalancers = graph.OfType("aws:ec2/vpc:Vpc").Count() == 1 ? OfBalancers(graph) : [];
        return [.. ofInstances.Where(each => each.Groups.Length > 0), .. ofGateways, .. ofBalancers, .. OfApplications(graph)];
    }

    /// <summary>
    /// All stacks give their VPC the same id, so a request cannot say which it means. A gateway that only some of them have is left
    /// out, because the others would take it for a stranger's.
    /// </summary>
    private static IEnumerable<GraphResource> GatewaysOfEveryVpc(Graph graph)
    {
        var stacks = graph.OfType("aws:ec2/vpc:Vpc").DistinctBy(vpc => vpc.Stack).Count();
        var namesakes = graph.OfType("aws:ec2/natGateway:NatGateway").GroupBy(gateway => gateway.Id);
        return namesakes.Where(same => same.Count() >= stacks).Select(same => same.First());
    }

    private static IEnumerable<Entry> OfBalancers(Graph graph) =>
        from balancer in graph.OfType(ResourceTypes.Balancer)
        where balancer.Text("loadBalancerType") == "network"
        from subnet in Texts(balancer, "subnets")
        select new Entry($"eni-{balancer.Name}-{subnet}", subnet, [], $"ELB net/{balancer.AwsName}/0123456789abcdef");

    private static IEnumerable<Entry> OfApplications(Graph graph) => graph.OfType(Type).Select(each =>
        new Entry(each.Id!, each.Text("subnetId"), Texts(each, "securityGroups"), each.Text("description"), each.Text("privateIp")));

    private static string[] Texts(GraphResource? resource, string input) =>
        [.. AwsRequest.Items(resource?.Inputs[input]).Select(item => $"{item}")];

    private sealed record Entry(string Id, string? Subnet, string[] Groups, string? Description = null, string? Address = null);
}
