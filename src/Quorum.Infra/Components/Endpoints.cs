using Pulumi;
using Pulumi.Aws.Ec2;

namespace Quorum.Infra.Components;

/// <summary>Adds VPC interface endpoints, so that the slots can reach ECR, ECS, CloudWatch Logs and SSM without a NAT gateway.</summary>
internal sealed class Endpoints : Part
{
    public static readonly IReadOnlyList<string> Services =
        ["ecr.api", "ecr.dkr", "ecs", "ecs-agent", "ecs-telemetry", "logs", "ssm", "ssmmessages", "ec2messages"];

    /// <summary>The regions that have an ec2messages endpoint. In regions opened since 2024, the SSM agent uses only ssmmessages.</summary>
    private static readonly string[] Ec2MessagesRegions =
    [
        "af-south-1", "ap-east-1", "ap-northeast-1", "ap-northeast-2", "ap-northeast-3", "ap-south-1", "ap-south-2",
        "ap-southeast-1", "ap-southeast-2", "ap-southeast-3", "ap-southeast-4", "ca-central-1", "ca-west-1",
        "eu-central-1", "eu-central-2", "eu-north-1", "eu-south-1", "eu-south-2", "eu-west-1", "eu-west-2", "eu-west-3",
        "il-central-1", "me-central-1", "me-south-1", "sa-east-1", "us-east-1", "us-east-2", "us-west-1", "us-west-2",
    ];

    public Endpoints(InfraConfig config, Network network, Firewall firewall, Resource parent)
        : base("Endpoints", "endpoints", config, parent)
    {
        var missing = Services.Except(network.Existing?.ServicesWithEndpoint ?? []);
        foreach (var service in missing.Where(ExistsInRegion))
        {
            var name = $"endpoint-{service.Replace('.', '-')}";
            _ = new VpcEndpoint(name, new()
            {
                VpcId = network.Vpc.Id,
                ServiceName = NameOf(config, service),
                VpcEndpointType = "Interface",
                PrivateDnsEnabled = true,
                SubnetIds = network.AllPrivateSubnets.Select(subnet => subnet.Id).ToArray(),
                SecurityGroupIds = firewall.Endpoints!.Id,
                Tags = Tags(name),
            }, Child);
        }

        RegisterOutputs();
    }

    internal static string NameOf(InfraConfig config, string service) => $"com.amazonaws.{config.Region}.{service}";

    private bool ExistsInRegion(string service) => service != "ec2messages" || Ec2MessagesRegions.Contains(Config.Region);
}
