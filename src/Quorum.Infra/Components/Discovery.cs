using Pulumi;
using Pulumi.Aws.LB;
using Pulumi.Aws.LB.Inputs;
using Pulumi.Aws.Route53;
using Pulumi.Aws.Route53.Inputs;
using Pulumi.Aws.Ssm;

namespace Quorum.Infra.Components;

/// <summary>
/// Lets nodes and clients find the cluster. It holds the private DNS zone, the load balancer in front of port 9200,
/// and the SSM parameters that list the masters.
/// </summary>
internal sealed class Discovery : Part
{
    /// <summary>The names of the SSM parameters that list the seed hosts and the initial master nodes.</summary>
    internal const string SeedHosts = "seed-hosts", InitialMasters = "initial-masters";

    private const int DeregistrationSeconds = 30, HealthIntervalSeconds = 10, HealthCheckThreshold = 2, UnhealthyDrainSeconds = 300;

    internal const string ZoneName = "dns-zone";

    private const int NegativeCacheSeconds = 10;

    /// <summary>
    /// The SOA record that Route 53 gives every private zone, without its last field, which is the negative caching TTL.
    /// </summary>
    private const string StartOfAuthority = "ns-1536.awsdns-00.co.uk. awsdns-hostmaster.amazon.com. 1 7200 900 1209600";

    public Discovery(InfraConfig config, Network network, Firewall firewall, Resource parent)
        : base("Discovery", "discovery", config, parent)
    {
        // Ignore changes to the hosted zone's VPCs, so that Pulumi does not remove VPCs that other teams have associated with it.
        var options = Kept;
        if (!config.Moving.Contains(ZoneName)) options.IgnoreChanges.Add("vpcs");

        Zone = new Zone(ZoneName, new()
        {
            Name = config.DnsZone,
            Comment = $"Slots of the Elasticsearch cluster {config.ClusterName}",
            // Delete all DNS records when the hosted zone is deleted. The instances add records that Pulumi does not manage, and Route 53
            // refuses to delete a zone that still has them.
            ForceDestroy = true,
            Vpcs = new ZoneVpcArgs { VpcId = network.Vpc.Id },
            Tags = Tags(ZoneName),
        }, options);
        SoaRecord = AddSoaRecord();
        if (config.LoadBalancer) AddLoadBalancing(network, firewall);
        AddMasterLists();
        RegisterOutputs();
    }

    public Zone Zone { get; }

    /// <summary>The zone's SOA record.</summary>
    internal Record SoaRecord { get; }

    public LoadBalancer? Balancer { get; private set; }

    public TargetGroup? Targets { get; private set; }

    /// <summary>Returns the load balancer's name in the private zone. The nodes' certificates include it.</summary>
    public static string ClientName(string zone) => $"elasticsearch.{zone}";

    /// <summary>
    /// Shortens the negative caching TTL. The first nodes look up masters that have not booted yet, and with Route 53's default SOA record,
    /// the VPC's resolver would keep returning "no such name" for five minutes.
    /// </summary>
    private Record AddSoaRecord()
    {
        var args = new RecordArgs
        {
            ZoneId = Zone.ZoneId,
            Name = Config.DnsZone,
            Type = "SOA",
            Ttl = NegativeCacheSeconds,
            Records = $"{StartOfAuthority} {NegativeCacheSeconds}",
            AllowOverwrite = true,
        };
        // Pulumi must not try to delete the SOA record. Route 53 removes it only when the hosted zone is deleted.
        return new("dns-authority", args, new() { Parent = this, RetainOnDelete = true });
    }

    /// <summary>
    /// Stores the lists of master-eligible nodes in SSM parameters, which a task reads when it starts. If the lists were in the task
    /// definition, changing them would restart every slot.
    /// </summary>
    private void AddMasterLists()
    {
        var seedHosts = Config.Kept.MergeWith(Config.Slots)
            .Where(slot => slot.Seed)
            .Select(slot => $"{slot.Name}.{Config.DnsZone}");
        AddList(SeedHosts, "Master-eligible slots, for discovery.seed_hosts", seedHosts);

        var voters = Config.Slots.Where(slot => slot.MasterEligible).Select(slot => slot.Name);
        AddList(InitialMasters, "The voters at the first start of the cluster", voters);
    }

    private void AddList(string name, string description, IEnumerable<string> items)
    {
        _ = new Parameter($"parameter-{name}", new()
        {
            Name = $"{Config.ParameterPath}/{name}",
            Type = "StringList",
            // Use InsecureValue, because Pulumi treats Value as a secret and the masters' names are not secret.
            InsecureValue = string.Join(',', items),
            Description = description,
            Tags = Tags($"parameter-{name}"),
        }, Child);
    }

    private void AddLoadBalancing(Network network, Firewall firewall)
    {
        Balancer = AddBalancer(network, firewall);
        Targets = AddTargets(network);
        AddListener(Balancer, Targets);
        AddClientRecord(Balancer);
    }

    private LoadBalancer AddBalancer(Network network, Firewall firewall)
    {
        var usesPrivateLink = Config.EndpointPrincipals.Count > 0;
        var keptSubnetIds = (Config.Kept.BalancerSubnets ?? []).Select(id => Output.Create(id));
        return new LoadBalancer("balancer", new()
        {
            Name = $"{Config.ClusterName}-es",
            Internal = true,
            LoadBalancerType = "network",
            Subnets = network.AllPrivateSubnets.Select(subnet => subnet.Id).Concat(keptSubnetIds).ToArray(),
            SecurityGroups = firewall.Balancer!.Id,
            // Exempt PrivateLink traffic from the inbound rules, because the rules do not list the addresses of PrivateLink clients.
            EnforceSecurityGroupInboundRulesOnPrivateLinkTraffic = usesPrivateLink ? (Input<string>)"off" : null,
            // Cross-zone load balancing keeps serving a zone's clients while that zone's only data slot restarts.
            EnableCrossZoneLoadBalancing = true,
            EnableDeletionProtection = false,
            Tags = Tags("balancer"),
        }, Child);
    }

    private TargetGroup AddTargets(Network network)
    {
        return new TargetGroup("balancer-targets", new()
        {
            Name = $"{Config.ClusterName}-es",
            Port = Firewall.HttpPort,
            Protocol = "TCP",
            TargetType = "instance",
            VpcId = network.Vpc.Id,
            DeregistrationDelay = DeregistrationSeconds,
            HealthCheck = new TargetGroupHealthCheckArgs
            {
                // The health check uses Elasticsearch's readiness port. The port closes before a roll stops the node, which gives the load
                // balancer time to stop using the node. If no master is elected, all nodes close the port, and the load balancer fails
                // open.
                Protocol = "TCP",
                Port = $"{Firewall.ReadinessPort}",
                Interval = HealthIntervalSeconds,
                HealthyThreshold = HealthCheckThreshold,
                UnhealthyThreshold = HealthCheckThreshold,
            },
            // Keep existing connections to an unhealthy target open until the node itself closes them.
            TargetHealthStates = new TargetGroupTargetHealthStateArgs
            {
                EnableUnhealthyConnectionTermination = false,
                UnhealthyDrainingInterval = UnhealthyDrainSeconds,
            },
            Tags = Tags("balancer-targets"),
        }, Child);
    }

    private void AddListener(LoadBalancer balancer, TargetGroup targets)
    {
        _ = new Listener("balancer-listener", new()
        {
            LoadBalancerArn = balancer.Arn,
            Port = Firewall.HttpPort,
            Protocol = "TCP",
            DefaultActions = new ListenerDefaultActionArgs { Type = "forward", TargetGroupArn = targets.Arn },
            Tags = Tags("balancer-listener"),
        }, Child);
    }

    private void AddClientRecord(LoadBalancer balancer)
    {
        _ = new Record("balancer-record", new()
        {
            ZoneId = Zone.ZoneId,
            Name = ClientName(Config.DnsZone),
            Type = "A",
            Aliases = new RecordAliasArgs
            {
                Name = balancer.DnsName,
                ZoneId = balancer.ZoneId,
                EvaluateTargetHealth = true,
            },
        }, Child);
    }
}
