using Pulumi;
using Pulumi.Aws.LB;
using Pulumi.Aws.LB.Inputs;
using Quorum.Infra.Components;

namespace Quorum.Infra.Kibana;

/// <summary>An internal load balancer that terminates HTTPS for Kibana. ECS registers Kibana's task with its target group.</summary>
internal sealed class KibanaBalancer : Part
{
    public const string BalancerName = "kibana-balancer", TargetsName = "kibana-targets";

    /// <summary>
    /// 401 counts as healthy, because before version 8.16 the status path requires a login. Kibana returns 503 while it starts.
    /// </summary>
    public const string HealthPath = "/api/status", HealthCodes = "200,401";

    private const int HttpsPort = 443, DeregistrationSeconds = 30;

    /// <summary>
    /// The load balancer's health check tolerates five minutes of failures, like the task's own check. A stricter check would make ECS
    /// replace the task too early.
    /// </summary>
    private const int HealthIntervalSeconds = 30, UnhealthyThreshold = 10, HealthyThreshold = 2;

    public KibanaBalancer(InfraConfig config, Network network, Firewall firewall, Resource parent)
        : base("KibanaBalancer", "kibana-address", config, parent)
    {
        Balancer = new(BalancerName, new()
        {
            Name = AwsName(config),
            Internal = true,
            LoadBalancerType = "application",
            Subnets = network.PrivateSubnets.Select(subnet => subnet.Id).ToArray(),
            SecurityGroups = firewall.KibanaBalancer!.Id,
            DropInvalidHeaderFields = true,
            IdleTimeout = config.KibanaTimeout == InfraConfig.AlbIdleSeconds ? null : (Input<int>)config.KibanaTimeout,
            Tags = Tags(BalancerName),
        }, Child);
        Targets = AddTargetGroup(network);
        _ = new Listener("kibana-listener", new()
        {
            LoadBalancerArn = Balancer.Arn,
            Port = HttpsPort,
            Protocol = "HTTPS",
            // Set the TLS policy explicitly, because the default policy of the load balancing API still allows TLS 1.0.
            SslPolicy = "ELBSecurityPolicy-TLS13-1-2-2021-06",
            CertificateArn = config.KibanaCertificate,
            DefaultActions = new ListenerDefaultActionArgs { Type = "forward", TargetGroupArn = Targets.Arn },
            Tags = Tags("kibana-listener"),
        }, Child);
        RegisterOutputs();
    }

    public LoadBalancer Balancer { get; }

    public TargetGroup Targets { get; }

    /// <summary>Returns the AWS name of both the load balancer and its target group.</summary>
    public static string AwsName(InfraConfig config) => $"{config.ClusterName}-kibana";

    private TargetGroup AddTargetGroup(Network network) => new(TargetsName, new()
    {
        Name = AwsName(Config),
        Port = KibanaComponent.Port,
        Protocol = "HTTP",
        TargetType = "ip",
        VpcId = network.Vpc.Id,
        DeregistrationDelay = DeregistrationSeconds,
        HealthCheck = new TargetGroupHealthCheckArgs
        {
            Path = HealthPath,
            Matcher = HealthCodes,
            Interval = HealthIntervalSeconds,
            HealthyThreshold = HealthyThreshold,
            UnhealthyThreshold = UnhealthyThreshold,
        },
        Tags = Tags(TargetsName),
    }, Child);
}
