using Quorum.LocalCloud.Ec2;
using Quorum.LocalCloud.Ecs;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Protocol;
using Quorum.LocalCloud.Resources;

namespace Quorum.LocalCloud.Apply;

/// <summary>
/// Handles the calls that list resources with AWS-assigned IDs. Responses contain only the fields that identify a resource.
/// </summary>
internal sealed class LookupArea(ResourceStore store)
{
    /// <summary>An input that a rehearsal sets on a KMS key to schedule the key's deletion. Pulumi programs never set it.</summary>
    public const string KeyStateInput = "keyState";

    private const string RouteTableAssociation = "aws:ec2/routeTableAssociation:RouteTableAssociation";
    private const string RouteTable = "aws:ec2/routeTable:RouteTable";
    private const string Ingress = "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule";
    private const string Egress = "aws:vpc/securityGroupEgressRule:SecurityGroupEgressRule";

    private static readonly (string Type, string Call, string List, string Id)[] TaggedTypes =
    [
        ("aws:ec2/internetGateway:InternetGateway", "DescribeInternetGateways", "internetGatewaySet", "internetGatewayId"),
        ("aws:ec2/natGateway:NatGateway", "DescribeNatGateways", "natGatewaySet", "natGatewayId"),
        ("aws:ec2/securityGroup:SecurityGroup", "DescribeSecurityGroups", "securityGroupInfo", "groupId"),
        (ResourceTypes.Subnet, "DescribeSubnets", "subnetSet", "subnetId"),
        ("aws:ec2/vpc:Vpc", "DescribeVpcs", "vpcSet", "vpcId"),
        (ResourceTypes.Endpoint, "DescribeVpcEndpoints", "vpcEndpointSet", "vpcEndpointId"),
        (ResourceTypes.EndpointService, "DescribeVpcEndpointServiceConfigurations", "serviceConfigurationSet", "serviceId"),
    ];

    private static readonly HashSet<string> ListedTypes =
    [
        .. TaggedTypes.Select(kind => kind.Type), RouteTable, Ingress, Egress, ResourceTypes.ElasticIp,
        ResourceTypes.Balancer, ResourceTypes.TargetGroup, ResourceTypes.Listener, ResourceTypes.KmsKey, ResourceTypes.HostedZone,
    ];

    public static void Map(World world, AwsOperations operations)
    {
        var area = new LookupArea(world.Get<ResourceStore>());
        area.MapNetwork(operations);
        operations.Add(AwsXml.Ec2, "DescribeNetworkInterfaces", call => NetworkInterfaces.Describe(call, world.Get<ResourceStore>().Graph));
        area.MapBalancing(world, operations);
        new KeyCalls(world.Get<ResourceStore>(), world.Get<DirectResources>()).Map(operations);
        IdentityProviderCalls.Map(world.Get<ResourceStore>(), operations);
        new ZoneCalls(world).Map(operations);
    }

    /// <summary>Returns the ID that Pulumi needs to import the resource, or null if the ID can be derived from the name.</summary>
    public static string? IdOf(GraphResource resource, Inventory inventory) => resource.Type switch
    {
        ResourceTypes.Volume =>
            inventory.Volumes.Find(volume => volume.Group == inventory.SiteOf(resource.Stack).Key(resource.Slot))?.Id,
        ResourceTypes.LaunchTemplate => inventory.IdFor("lt", inventory.SiteOf(resource.Stack).Key(resource.Id)),
        RouteTableAssociation => $"{resource.Text("subnetId")}/{resource.Text("routeTableId")}",
        _ => ListedTypes.Contains(resource.Type) ? resource.Id : null,
    };

    private IEnumerable<GraphResource> All(string type) => store.Graph.OfType(type);

    private void MapNetwork(AwsOperations operations)
    {
        foreach (var (type, name, list, id) in TaggedTypes)
            operations.Add(
                AwsXml.Ec2, name, call => ObjectWith(list, ApplyFilters(call, All(type)).Select(each => ObjectWith(id, each.Id))));

        operations.Add(AwsXml.Ec2, "DescribeAddresses", call => new
        {
            addressesSet = ApplyFilters(call, All(ResourceTypes.ElasticIp))
                .Select(address => new { allocationId = address.Id, domain = "vpc", publicIpv4Pool = "amazon" }),
        });
        operations.Add(AwsXml.Ec2, "DescribeRouteTables", call => new
        {
            routeTableSet = ApplyFilters(call, All(RouteTable), ("route-table-id", table => table.Id!)).Select(DescribeRouteTable),
        });
        operations.Add(AwsXml.Ec2, "DescribeSecurityGroupRules", call => new
        {
            securityGroupRuleSet =
                ApplyFilters(call, [.. All(Ingress), .. All(Egress)], ("group-id", rule => rule.Text("securityGroupId")!))
                    .Select(DescribeRule),
        });

        static Dictionary<string, object?> ObjectWith(string name, object? value) => new() { [name] = value };
    }

    private static IEnumerable<GraphResource> ApplyFilters(
        AwsRequest call, IEnumerable<GraphResource> all, (string, Func<GraphResource, string>)? extraFilter = null) =>
        Ec2Area.Filtered(call, all, each => each.Tags(), extraFilter);

    private object DescribeRouteTable(GraphResource table) => new
    {
        routeTableId = table.Id,
        associationSet = store.Graph.StackContaining(table).OfType(RouteTableAssociation)
            .Where(each => each.Text("routeTableId") == table.Id)
            .Select(each => new { routeTableAssociationId = each.Id, routeTableId = table.Id, subnetId = each.Text("subnetId") }),
    };

    private static object DescribeRule(GraphResource rule) => new
    {
        securityGroupRuleId = rule.Id,
        groupId = rule.Text("securityGroupId"),
        isEgress = rule.Type == Egress,
        ipProtocol = rule.Text("ipProtocol"),
        fromPort = rule.Number("fromPort") ?? -1,
        toPort = rule.Number("toPort") ?? -1,
        cidrIpv4 = rule.Text("cidrIpv4"),
        referencedGroupInfo = rule.Text("referencedSecurityGroupId") is { } peer ? new { groupId = peer } : null,
    };

    private void MapBalancing(World world, AwsOperations operations)
    {
        const string service = "elasticloadbalancing";
        var balancers = new BalancerCalls(world);
        operations.AddService(AwsXml.Balancing, service, call =>
            [new($"{service}:{call.Operation}", call.Operation == "SetSubnets" ? balancers.BalancerArnOf(call) : Right.Any)]);
        operations.Add(AwsXml.Balancing, "SetSubnets", balancers.SetSubnets);
        operations.Add(AwsXml.Ec2, "DescribeVpcEndpointConnections", balancers.DescribeConnections);
        operations.Add(AwsXml.Balancing, "DescribeLoadBalancers", call => new
        {
            LoadBalancers = new[] { balancers.Describe(FindByName(call, ResourceTypes.Balancer, "LoadBalancerNotFound")) },
        });
        operations.Add(AwsXml.Balancing, "DescribeTargetGroups", call => new
        {
            TargetGroups = AwsRequest.Items(call.Body["TargetGroupArns"]?["member"]) is [var arn]
                ? new[] { world.Get<IServiceBalancers>().Describe($"{arn}") }
                : [new { TargetGroupArn = FindByName(call, ResourceTypes.TargetGroup, "TargetGroupNotFound").Id }],
        });
        operations.Add(AwsXml.Balancing, "DescribeListeners", call => new
        {
            Listeners = All(ResourceTypes.Listener)
                .Where(listener => listener.Text("loadBalancerArn") == call.Required("LoadBalancerArn"))
                .Select(listener => new { ListenerArn = listener.Id, Port = listener.Number("port") }),
        });
    }

    private GraphResource FindByName(AwsRequest call, string type, string notFoundCode)
    {
        if (AwsRequest.Items(call.Body["Names"]?["member"]) is not [var name])
            throw AwsException.NotModelled($"{call.Operation} without exactly one name");

        return All(type).FirstOrDefault(each => each.AwsName == $"{name}") ?? throw new AwsException(notFoundCode, $"{name} was not found");
    }
}
