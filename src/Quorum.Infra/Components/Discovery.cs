using Pulumi;
using Pulumi.Aws.LB;
using Pulumi.Aws.LB.Inputs;
using Pulumi.Aws.Route53;
using Pulumi.Aws.Route53.Inputs;
using Pulumi.Aws.Ssm;

namespace Quorum.Infra.Components;

/// <summary>
/// How nodes and clients find the cluster: the private DNS zone, the load balancer in front of port 9200, and the SSM parameter path.
/// </summary>
public sealed class Discovery : Part
{
    /// <summary>Parameters below the cluster's path.</summary>
    internal const string SeedHosts = "seed-hosts", InitialMasters = "initial-masters";

    private const int DeregistrationSeconds = 30, HealthSeconds = 10, HealthCount = 2, DrainingSeconds = 300;

    private const int MissingNameSeconds = 10;

    /// <summary>What Route 53 gives every private zone, but for the last field: how long a missing name is remembered.</summary>
    private const string StartOfAuthority = "ns-1536.awsdns-00.co.uk. awsdns-hostmaster.amazon.com. 1 7200 900 1209600";

    public Discovery(InfraConfig config, Network network, Firewall firewall, Resource parent)
        : base("Discovery", "discovery", config, parent)
    {
        Zone = new Zone("dns-zone", new()
        {
            Name = config.DnsZone,
            Comment = $"Slots of the Elasticsearch cluster {config.ClusterName}",
            // The slots write their own records; deleting the zone must not depend on having found them all.
            ForceDestroy = true,
            Vpcs = new ZoneVpcArgs { VpcId = network.Vpc.Id },
            Tags = Tags("dns-zone"),
        }, Kept);
        Authority = AddAuthority();
        if (config.LoadBalancer) AddBalancer(network, firewall);
        // A task reads these when it starts. In its definition, a change of masters would restart every slot.
        AddList(SeedHosts, "Master-eligible slots, for discovery.seed_hosts",
            config.Kept.With(config.Slots).Where(slot => slot.Seed).Select(slot => $"{slot.Name}.{config.DnsZone}"));
        AddList(InitialMasters, "The voters at the first start of the cluster",
            config.Slots.Where(slot => slot.MasterEligible).Select(slot => slot.Name));
        RegisterOutputs();
    }

    public Zone Zone { get; }

    /// <summary>The zone's SOA record.</summary>
    internal Record Authority { get; }

    public LoadBalancer? Balancer { get; private set; }

    public TargetGroup? Targets { get; private set; }

    /// <summary>Name of the load balancer in the private zone; the nodes' certificates have it too.</summary>
    public static string ClientName(string zone) => $"elasticsearch.{zone}";

    /// <summary>
    /// The first nodes look for masters that have not booted yet. With the record that Route 53 makes, the VPC's resolver would go on
    /// saying "no such name" for five minutes.
    /// </summary>
    private Record AddAuthority()
    {
        var args = new RecordArgs
        {
            ZoneId = Zone.ZoneId,
            Name = Config.DnsZone,
            Type = "SOA",
            Ttl = MissingNameSeconds,
            Records = $"{StartOfAuthority} {MissingNameSeconds}",
            AllowOverwrite = true,
        };
        // Route 53 deletes this record only together with its zone.
        return new("dns-authority", args, new() { Parent = this, RetainOnDelete = true });
    }

    private void AddList(string name, string description, IEnumerable<string> items) => _ = new Parameter($"parameter-{name}", new()
    {
        Name = $"{Config.ParameterPath}/{name}",
        Type = "StringList",
        // Value would be treated as a secret; names are none.
        InsecureValue = string.Join(',', items),
        Description = description,
        Tags = Tags($"parameter-{name}"),
    }, Child);

    private void AddBalancer(Network network, Firewall firewall)
    {
        Balancer = new LoadBalancer("balancer", new()
        {
            Name = $"{Config.ClusterName}-es",
            Internal = true,
            LoadBalancerType = "network",
            Subnets = network.PrivateSubnets.Select(subnet => subnet.Id).ToArray(),
            SecurityGroups = firewall.Balancer!.Id,
            // Whom the endpoint service lets in comes from addresses that no rule here knows.
            EnforceSecurityGroupInboundRulesOnPrivateLinkTraffic = Config.EndpointPrincipals.Count > 0 ? (Input<string>)"off" : null,
            // A zone whose only data slot is being rolled still answers.
            EnableCrossZoneLoadBalancing = true,
            EnableDeletionProtection = false,
            Tags = Tags("balancer"),
        }, Child);
        Targets = new TargetGroup("balancer-targets", new()
        {
            Name = $"{Config.ClusterName}-es",
            Port = Firewall.HttpPort,
            Protocol = "TCP",
            TargetType = "instance",
            VpcId = network.Vpc.Id,
            DeregistrationDelay = DeregistrationSeconds,
            HealthCheck = new TargetGroupHealthCheckArgs
            {
                // Elasticsearch closes this port a while before a roll stops the node: by then the balancer sends it no more connections.
                // Without a master it is closed on all nodes, and then the balancer sends connections to all of them again.
                Protocol = "TCP",
                Port = $"{Firewall.ReadinessPort}",
                Interval = HealthSeconds,
                HealthyThreshold = HealthCount,
                UnhealthyThreshold = HealthCount,
            },
            // Who is connected stays so until the node itself closes the connection.
            TargetHealthStates = new TargetGroupTargetHealthStateArgs
            {
                EnableUnhealthyConnectionTermination = false,
                UnhealthyDrainingInterval = DrainingSeconds,
            },
            Tags = Tags("balancer-targets"),
        }, Child);
        _ = new Listener("balancer-listener", new()
        {
            LoadBalancerArn = Balancer.Arn,
            Port = Firewall.HttpPort,
            Protocol = "TCP",
            DefaultActions = new ListenerDefaultActionArgs { Type = "forward", TargetGroupArn = Targets.Arn },
            Tags = Tags("balancer-listener"),
        }, Child);
        _ = new Record("balancer-record", new()
        {
            ZoneId = Zone.ZoneId,
            Name = ClientName(Config.DnsZone),
            Type = "A",
            Aliases = new RecordAliasArgs { Name = Balancer.DnsName, ZoneId = Balancer.ZoneId, EvaluateTargetHealth = true },
        }, Child);
    }
}
