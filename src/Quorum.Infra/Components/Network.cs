using Pulumi;
using Pulumi.Aws.Ec2;

namespace Quorum.Infra.Components;

/// <summary>A VPC or a subnet, either created by this stack or specified in the configuration.</summary>
/// <param name="Id">Its ID in AWS.</param>
public sealed record Place(Output<string> Id);

/// <summary>
/// The multi-zone VPC and its outbound routes. Public subnets contain only NAT gateways, and private subnets contain everything else.
/// Nothing is created if the configuration specifies an existing network.
/// </summary>
public sealed class Network : Part
{
    private readonly List<Place> privateSubnets = [];

    internal Network(InfraConfig config, Resource parent) : base("Network", "network", config, parent)
    {
        if (config.VpcId.Length > 0)
        {
            Vpc = new(Output.Create(config.VpcId));
            privateSubnets.AddRange(config.SubnetIds.Select(id => new Place(Output.Create(id))));
        }
        else
        {
            Vpc = new(AddVpc().Id);
            AddSubnetsAndRoutes();
        }

        RegisterOutputs();
    }

    /// <summary>The VPC that has the cluster.</summary>
    public Place Vpc { get; }

    /// <summary>The private subnets, one in each zone.</summary>
    public IReadOnlyList<Place> PrivateSubnets => [.. privateSubnets.Take(Config.ZoneLetters.Count)];

    /// <summary>The private subnets, followed by the subnet of a zone that the cluster is leaving, if any.</summary>
    internal IReadOnlyList<Place> AllPrivateSubnets => privateSubnets;

    /// <summary>Details of the existing network that the cluster uses, or null if the cluster creates its own.</summary>
    internal ExistingNetwork? Existing { get; init; }

    private Vpc AddVpc() => new("vpc", new()
    {
        CidrBlock = Config.VpcCidr,
        EnableDnsHostnames = true,
        EnableDnsSupport = true,
        Tags = Tags("vpc"),
    }, Child);

    private void AddSubnetsAndRoutes()
    {
        var gateway = new InternetGateway("internet", new() { VpcId = Vpc.Id, Tags = Tags("internet") }, Child);
        var publicTable = AddRouteTable("public-routes", "public-default", gateway: gateway.Id);

        var plan = new AddressPlan(Config.VpcCidr);
        var privateTables = new List<RouteTable>();
        var kept = Config.Kept;
        var formerZone = kept.FormerZone;
        NatGateway? nat = null;
        foreach (var (index, letter) in Config.ZoneLetters.Append(formerZone?.Letter).OfType<string>().Index())
        {
            var zone = Config.Region + letter;
            var rangeIndex = kept.Places?[letter] ?? index;
            var publicSubnet = AddSubnet($"public-{letter}", zone, plan.Public(rangeIndex), publicTable);
            var hasOwnNat = letter == formerZone?.Letter ? formerZone.HasNat : Config.NatGateways == "zone";
            if (nat is null || hasOwnNat) nat = AddNat(letter, publicSubnet, gateway);

            var privateTable = AddRouteTable($"private-routes-{letter}", $"private-default-{letter}", nat: nat.Id);
            privateTables.Add(privateTable);

            var privateSubnet = AddSubnet($"private-{letter}", zone, plan.Private(rangeIndex), privateTable);
            privateSubnets.Add(new(privateSubnet.Id));
        }

        AddS3Endpoint(privateTables);
    }

    /// <summary>Adds a route table whose default route leads to either an internet gateway or a NAT gateway.</summary>
    private RouteTable AddRouteTable(string name, string routeName, Input<string>? gateway = null, Input<string>? nat = null)
    {
        var table = new RouteTable(name, new() { VpcId = Vpc.Id, Tags = Tags(name) }, Child);
        _ = new Route(routeName, new()
        {
            RouteTableId = table.Id,
            DestinationCidrBlock = "0.0.0.0/0",
            GatewayId = gateway,
            NatGatewayId = nat,
        }, Child);
        return table;
    }

    private void AddS3Endpoint(List<RouteTable> tables) => _ = new VpcEndpoint("endpoint-s3", new()
    {
        VpcId = Vpc.Id,
        ServiceName = $"com.amazonaws.{Config.Region}.s3",
        VpcEndpointType = "Gateway",
        RouteTableIds = tables.Select(table => table.Id).ToArray(),
        Tags = Tags("endpoint-s3"),
    }, Child);

    private Subnet AddSubnet(string name, string zone, string cidr, RouteTable table)
    {
        var subnet = new Subnet(name, new()
        {
            VpcId = Vpc.Id,
            AvailabilityZone = zone,
            CidrBlock = cidr,
            // Even public subnets assign no public addresses, because NAT gateways use Elastic IPs.
            MapPublicIpOnLaunch = false,
            Tags = Tags(name),
        }, Child);
        _ = new RouteTableAssociation($"{name}-routes", new() { SubnetId = subnet.Id, RouteTableId = table.Id }, Child);
        return subnet;
    }

    private NatGateway AddNat(string letter, Subnet subnet, InternetGateway gateway)
    {
        var addressName = $"nat-address-{letter}";
        var address = new Eip(addressName, new() { Domain = "vpc", Tags = Tags(addressName) }, Child);
        return new NatGateway($"nat-{letter}", new()
        {
            SubnetId = subnet.Id,
            AllocationId = address.Id,
            Tags = Tags($"nat-{letter}"),
        }, After(gateway));
    }
}
