using System.Net;
using Pulumi;
using Pulumi.Aws.Ec2;
using Pulumi.Aws.Vpc;
using Quorum.Infra.Kibana;

namespace Quorum.Infra.Components;

/// <summary>
/// The security groups and their rules. Most inbound rules use another security group as their source. Only the rules for clients in other
/// VPCs, for SSH and for endpoints use CIDR blocks.
/// </summary>
public sealed class Firewall : Part
{
    public const int HttpPort = 9200, TransportPort = 9300, ReadinessPort = 9399;
    private const int HttpsPort = 443, SshPort = 22;

    private readonly Network network;

    public Firewall(InfraConfig config, Network network, Resource parent)
        : base("Firewall", "firewall", config, parent)
    {
        this.network = network;

        Slots = Group("slots", "Elasticsearch nodes");
        Clients = Group("clients", "May use Elasticsearch through its load balancer");
        Between("transport", Slots, Slots, TransportPort, "Elasticsearch transport between the slots");
        Out("slots-https", Slots, "AWS services and the image registry through NAT or endpoints");

        // The order matters, because each security group's rules refer to groups that were created earlier.
        if (config.LoadBalancer) Balancer = AddBalancer();
        if (config.Bastion) Bastion = AddBastion();
        if (config.Kibana) Kibana = AddKibana();
        if (config.KibanaCertificate != "") KibanaBalancer = AddKibanaBalancer();
        if (config.InterfaceEndpoints) Endpoints = AddEndpoints();
        if (config.ReindexFrom.Length > 0) LetSlotsReach(IPEndPoint.Parse(config.ReindexFrom));

        RegisterOutputs();
    }

    public SecurityGroup Slots { get; }

    public SecurityGroup Clients { get; }

    public SecurityGroup? Balancer { get; }

    public SecurityGroup? Bastion { get; }

    public SecurityGroup? Endpoints { get; }

    internal SecurityGroup? Kibana { get; }

    internal SecurityGroup? KibanaBalancer { get; }

    private SecurityGroup AddBalancer()
    {
        var balancer = Group("balancer", "Load balancer of Elasticsearch");
        Between("balancer-slots", balancer, Slots, HttpPort, "Elasticsearch HTTP from the load balancer");
        Between("balancer-readiness", balancer, Slots, ReadinessPort, "Health checks of the load balancer");
        Between("clients-balancer", Clients, balancer, HttpPort, "Elasticsearch HTTP from its clients");
        foreach (var cidr in Config.ClientCidrs)
            From(cidr, $"clients-{InAName(cidr)}", balancer, HttpPort, "Clients in another VPC");

        return balancer;
    }

    private SecurityGroup AddBastion()
    {
        var bastion = Group("bastion", "Bastion reached by Session Manager");
        Between("bastion-slots", bastion, Slots, HttpPort, "Elasticsearch HTTP from the bastion");
        Between("slots-http", Slots, Slots, HttpPort, "Elasticsearch HTTP from a slot that stands in for the bastion");

        // A roll's test writes also go through the load balancer, like those of real clients.
        if (Balancer is not null)
            Between("bastion-balancer", bastion, Balancer, HttpPort, "Elasticsearch HTTP from the bastion");

        Out("bastion-https", bastion, "Session Manager through NAT or endpoints");
        if (Config.BastionSshCidr.Length > 0)
            From(Config.BastionSshCidr, "bastion-ssh", bastion, SshPort, "SSH from the configured block");

        return bastion;
    }

    private SecurityGroup AddKibana()
    {
        const int port = KibanaComponent.Port;
        var kibana = Group("kibana", "Kibana");
        Out("kibana-https", kibana, "AWS services and the image registry through NAT or endpoints");
        Between("kibana-elasticsearch", kibana, Balancer ?? Slots, HttpPort, "Elasticsearch HTTP from Kibana");
        Between("clients-kibana", Clients, kibana, port, "Kibana from the clients of the cluster");
        if (Bastion is null) return kibana;

        Between("bastion-kibana", Bastion, kibana, port, "Kibana from the bastion");
        Between("slots-kibana", Slots, kibana, port, "Kibana from a slot that stands in for the bastion");
        return kibana;
    }

    private SecurityGroup AddKibanaBalancer()
    {
        // Do not name this security group "kibana-balancer". Two clusters named "shop" and "shop-kibana" would then both have a security
        // group named "shop-kibana-balancer".
        var balancer = Group("kibana-address", "Load balancer of Kibana");
        Between("address-kibana", balancer, Kibana!, KibanaComponent.Port, "Kibana from its load balancer");
        Between("clients-address", Clients, balancer, HttpsPort, "Kibana HTTPS from the clients of the cluster");
        foreach (var cidr in Config.KibanaCidrs)
            From(cidr, $"kibana-{InAName(cidr)}", balancer, HttpsPort, "People who use Kibana");

        return balancer;
    }

    private SecurityGroup AddEndpoints()
    {
        var endpoints = Group("endpoints", "Interface endpoints of AWS services");
        Between("slots-endpoints", Slots, endpoints, HttpsPort, "AWS services from the slots");
        if (Bastion is not null)
            Between("bastion-endpoints", Bastion, endpoints, HttpsPort, "AWS services from the bastion");

        // The endpoints' private DNS names apply to the entire VPC, so every workload in the VPC needs access.
        var blocks = network.Given?.Blocks ?? [Config.VpcCidr];
        foreach (var block in blocks)
        {
            var name = $"endpoints-{InAName(block)}";
            From(block, name, endpoints, HttpsPort, "AWS services from every workload of the VPC");
        }

        return endpoints;
    }

    private void LetSlotsReach(IPEndPoint source) =>
        Out("slots-reindex", Slots, "The source of a reindex from remote", $"{source.Address}/32", source.Port);

    private static string InAName(string cidr) => cidr.Replace('.', '-').Replace('/', '-');

    private SecurityGroup Group(string name, string description) => new($"sg-{name}", new()
    {
        // AWS does not allow a security group's name to begin with "sg-".
        Name = $"{Config.ClusterName}-{name}",
        VpcId = network.Vpc.Id,
        Description = description,
        Tags = Tags($"sg-{name}"),
    }, Child);

    private void Between(string name, SecurityGroup from, SecurityGroup to, int port, string description)
    {
        _ = new SecurityGroupIngressRule($"{name}-in", new()
        {
            SecurityGroupId = to.Id,
            ReferencedSecurityGroupId = from.Id,
            IpProtocol = "tcp",
            FromPort = port,
            ToPort = port,
            Description = description,
            Tags = Tags($"{name}-in"),
        }, Child);
        _ = new SecurityGroupEgressRule($"{name}-out", new()
        {
            SecurityGroupId = from.Id,
            ReferencedSecurityGroupId = to.Id,
            IpProtocol = "tcp",
            FromPort = port,
            ToPort = port,
            Description = description,
            Tags = Tags($"{name}-out"),
        }, Child);
    }

    private void From(string cidr, string name, SecurityGroup to, int port, string description) =>
        _ = new SecurityGroupIngressRule(name, new()
        {
            SecurityGroupId = to.Id,
            CidrIpv4 = cidr,
            IpProtocol = "tcp",
            FromPort = port,
            ToPort = port,
            Description = description,
            Tags = Tags(name),
        }, Child);

    private void Out(
        string name, SecurityGroup from, string description, string cidr = "0.0.0.0/0", int port = HttpsPort) =>
        _ = new SecurityGroupEgressRule(name, new()
        {
            SecurityGroupId = from.Id,
            CidrIpv4 = cidr,
            IpProtocol = "tcp",
            FromPort = port,
            ToPort = port,
            Description = description,
            Tags = Tags(name),
        }, Child);
}
