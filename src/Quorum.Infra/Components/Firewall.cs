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
    /// <summary>The nodes' ports for clients, for other nodes and for the load balancer's health check.</summary>
    public const int HttpPort = 9200, TransportPort = 9300, ReadinessPort = 9399;
    private const int HttpsPort = 443, SshPort = 22;

    private readonly Network network;

    internal Firewall(InfraConfig config, Network network, Resource parent)
        : base("Firewall", "firewall", config, parent)
    {
        this.network = network;

        Slots = AddGroup("slots", "Elasticsearch nodes");
        Clients = AddGroup("clients", "May use Elasticsearch through its load balancer");
        AllowBetween("transport", Slots, Slots, TransportPort, "Elasticsearch transport between the slots");
        AllowEgress("slots-https", Slots, "AWS services and the image registry through NAT or endpoints");

        // The order matters, because each security group's rules refer to groups that were created earlier.
        if (config.LoadBalancer) Balancer = AddBalancer();
        if (config.Bastion) Bastion = AddBastion();
        if (config.Kibana) Kibana = AddKibana();
        if (config.KibanaCertificate != "") KibanaBalancer = AddKibanaBalancer();
        if (config.InterfaceEndpoints) Endpoints = AddEndpoints();
        if (config.ReindexFrom.Length > 0) AllowReindexSource(IPEndPoint.Parse(config.ReindexFrom));

        RegisterOutputs();
    }

    /// <summary>The group of the nodes' instances.</summary>
    public SecurityGroup Slots { get; }

    /// <summary>The group whose members may connect to Elasticsearch. Add it to your applications.</summary>
    public SecurityGroup Clients { get; }

    /// <summary>The load balancer's group, or null without a load balancer.</summary>
    public SecurityGroup? Balancer { get; }

    /// <summary>The bastion's group, or null without a bastion.</summary>
    public SecurityGroup? Bastion { get; }

    /// <summary>The group of the interface endpoints, or null without them.</summary>
    public SecurityGroup? Endpoints { get; }

    internal SecurityGroup? Kibana { get; }

    internal SecurityGroup? KibanaBalancer { get; }

    private SecurityGroup AddBalancer()
    {
        var balancer = AddGroup("balancer", "Load balancer of Elasticsearch");
        AllowBetween("balancer-slots", balancer, Slots, HttpPort, "Elasticsearch HTTP from the load balancer");
        AllowBetween("balancer-readiness", balancer, Slots, ReadinessPort, "Health checks of the load balancer");
        AllowBetween("clients-balancer", Clients, balancer, HttpPort, "Elasticsearch HTTP from its clients");
        foreach (var cidr in Config.ClientCidrs)
            AddIngress($"clients-{CidrSlug(cidr)}", balancer, HttpPort, "Clients in another VPC", cidr);

        return balancer;
    }

    private SecurityGroup AddBastion()
    {
        var bastion = AddGroup("bastion", "Bastion reached by Session Manager");
        AllowBetween("bastion-slots", bastion, Slots, HttpPort, "Elasticsearch HTTP from the bastion");
        AllowBetween("slots-http", Slots, Slots, HttpPort, "Elasticsearch HTTP from a slot that stands in for the bastion");

        // A roll's test writes also go through the load balancer, like those of real clients.
        if (Balancer is not null)
            AllowBetween("bastion-balancer", bastion, Balancer, HttpPort, "Elasticsearch HTTP from the bastion");

        AllowEgress("bastion-https", bastion, "Session Manager through NAT or endpoints");
        if (Config.BastionSshCidr.Length > 0)
            AddIngress("bastion-ssh", bastion, SshPort, "SSH from the configured block", Config.BastionSshCidr);

        return bastion;
    }

    private SecurityGroup AddKibana()
    {
        const int port = KibanaComponent.Port;
        var kibana = AddGroup("kibana", "Kibana");
        AllowEgress("kibana-https", kibana, "AWS services and the image registry through NAT or endpoints");
        AllowBetween("kibana-elasticsearch", kibana, Balancer ?? Slots, HttpPort, "Elasticsearch HTTP from Kibana");

        // The port is plain HTTP. Only a team's own load balancer and a build with direct access need it, and both use the group clients.
        if (Config.KibanaTargetGroup != "" || Config.KibanaForClients)
            AllowBetween("clients-kibana", Clients, kibana, port, "Kibana from the clients of the cluster");

        if (Bastion is null) return kibana;

        AllowBetween("bastion-kibana", Bastion, kibana, port, "Kibana from the bastion");
        AllowBetween("slots-kibana", Slots, kibana, port, "Kibana from a slot that stands in for the bastion");
        return kibana;
    }

    private SecurityGroup AddKibanaBalancer()
    {
        // Do not name this security group "kibana-balancer". Two clusters named "shop" and "shop-kibana" would then both have a security
        // group named "shop-kibana-balancer".
        var balancer = AddGroup("kibana-address", "Load balancer of Kibana");
        AllowBetween("address-kibana", balancer, Kibana!, KibanaComponent.Port, "Kibana from its load balancer");
        AllowBetween("clients-address", Clients, balancer, HttpsPort, "Kibana HTTPS from the clients of the cluster");
        foreach (var cidr in Config.KibanaCidrs)
            AddIngress($"kibana-{CidrSlug(cidr)}", balancer, HttpsPort, "People who use Kibana", cidr);

        return balancer;
    }

    private SecurityGroup AddEndpoints()
    {
        var endpoints = AddGroup("endpoints", "Interface endpoints of AWS services");
        AllowBetween("slots-endpoints", Slots, endpoints, HttpsPort, "AWS services from the slots");
        if (Bastion is not null)
            AllowBetween("bastion-endpoints", Bastion, endpoints, HttpsPort, "AWS services from the bastion");

        // The endpoints' private DNS names apply to the entire VPC, so every workload in the VPC needs access.
        var blocks = network.Existing?.CidrBlocks ?? [Config.VpcCidr];
        foreach (var block in blocks)
        {
            var name = $"endpoints-{CidrSlug(block)}";
            AddIngress(name, endpoints, HttpsPort, "AWS services from every workload of the VPC", block);
        }

        return endpoints;
    }

    private void AllowReindexSource(IPEndPoint source) =>
        AddEgress("slots-reindex", Slots, source.Port, "The source of a reindex from remote", $"{source.Address}/32");

    private static string CidrSlug(string cidr) => cidr.Replace('.', '-').Replace('/', '-');

    private SecurityGroup AddGroup(string name, string description) => new($"sg-{name}", new()
    {
        // AWS does not allow a security group's name to begin with "sg-".
        Name = $"{Config.ClusterName}-{name}",
        VpcId = network.Vpc.Id,
        Description = description,
        Tags = Tags($"sg-{name}"),
    }, Child);

    private void AllowBetween(string name, SecurityGroup from, SecurityGroup to, int port, string description)
    {
        AddIngress($"{name}-in", to, port, description, group: from.Id);
        AddEgress($"{name}-out", from, port, description, group: to.Id);
    }

    private void AllowEgress(string name, SecurityGroup from, string description) =>
        AddEgress(name, from, HttpsPort, description, cidr: "0.0.0.0/0");

    private void AddIngress(
        string name, SecurityGroup to, int port, string description, Input<string>? cidr = null, Input<string>? group = null) =>
        _ = new SecurityGroupIngressRule(name, new()
        {
            SecurityGroupId = to.Id,
            CidrIpv4 = cidr,
            ReferencedSecurityGroupId = group,
            IpProtocol = "tcp",
            FromPort = port,
            ToPort = port,
            Description = description,
            Tags = Tags(name),
        }, Child);

    private void AddEgress(
        string name, SecurityGroup from, int port, string description, Input<string>? cidr = null, Input<string>? group = null) =>
        _ = new SecurityGroupEgressRule(name, new()
        {
            SecurityGroupId = from.Id,
            CidrIpv4 = cidr,
            ReferencedSecurityGroupId = group,
            IpProtocol = "tcp",
            FromPort = port,
            ToPort = port,
            Description = description,
            Tags = Tags(name),
        }, Child);
}
