using Pulumi;
using Quorum.Infra.Components;
using Quorum.Infra.Config;
using Quorum.Infra.Sessions;

namespace Quorum.Infra.Kibana;

/// <summary>
/// Defines the resources that Kibana's Fargate service needs. The pipeline manages the ECS service itself, as it does for the slots.
/// </summary>
internal sealed class KibanaComponent : Part
{
    /// <summary>The name of Kibana's service, container, log streams, role and SSM folder.</summary>
    public const string Name = "kibana";

    public const int Port = 5601;

    public KibanaComponent(InfraConfig config, Network network, Firewall firewall, Access access, Resource parent)
        : base("Kibana", Name, config, parent)
    {
        if (config.Bastion)
            AddDocument("kibana-document", TunnelDocument.KibanaName(config.ClusterName), "Session", TunnelDocument.KibanaContent(config));

        var subnets = network.PrivateSubnets.Select(subnet => subnet.Id);
        Outputs = Output.All(subnets.Prepend(firewall.Kibana!.Id).Prepend(access.KibanaRole!.Arn))
            .Apply(ids => new Dictionary<string, object?>
            {
                ["executionRoleArn"] = ids[0],
                ["securityGroupId"] = ids[1],
                ["subnetIds"] = ids.Skip(2).ToArray(),
            });
        if (config.KibanaMemory != KibanaSize.MinGiB) AddOutput("memoryGiB", Output.Create(config.KibanaMemory));
        if (config.KibanaHost != "") AddOutput("host", Output.Create(config.KibanaHost));
        if (config.KibanaTargetGroup != "") AddOutput("teamsTargetGroup", Output.Create(config.KibanaTargetGroup));
        if (config.KibanaCertificate != "")
        {
            var balancer = new KibanaBalancer(config, network, firewall, this);
            AddOutput("targetGroup", balancer.Targets.Arn);
            AddOutput("balancerDnsName", balancer.Balancer.DnsName);
        }

        RegisterOutputs();
    }

    /// <summary>The pipeline reads these values as <c>KibanaOutputs</c>.</summary>
    public Output<Dictionary<string, object?>> Outputs { get; private set; }

    public static string Family(string clusterName) => $"{clusterName}-{Name}";

    public static string RepositoryArn(InfraConfig config) =>
        config.Arn("ecr", $"repository/{config.KibanaRepositoryName}");

    private void AddOutput<T>(string name, Output<T> value) =>
        Outputs = Output.Tuple(Outputs, value).Apply(both => new Dictionary<string, object?>(both.Item1) { [name] = both.Item2 });
}
