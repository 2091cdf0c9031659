using System.Text.Json;
using Quorum.LocalCloud.Apply;

namespace Quorum.Scenarios.Features.Kibana;

/// <summary>A load balancer that another stack in the same account has created.</summary>
internal sealed class ExternalBalancer(Lab lab)
{
    public const string Name = "tools", GroupArn = $"{ArnPrefix}targetgroup/{Name}/0123456789abcdef";

    private const string ArnPrefix = "arn:aws:elasticloadbalancing:eu-central-1:000000000000:";

    public void Create(string securityGroup = "sg-clients-id")
    {
        var healthCheck = new { path = "/api/status" };
        var defaultActions = new[] { new { type = "forward", targetGroupArn = GroupArn } };
        Put(ResourceTypes.TargetGroup, new { name = Name, targetType = "ip", protocol = "HTTP", vpcId = "vpc-id", healthCheck });
        Put(ResourceTypes.Balancer, new { name = Name, loadBalancerType = "application", securityGroups = new[] { securityGroup } });
        Put(ResourceTypes.Listener, new { loadBalancerArn = $"{ArnPrefix}loadbalancer/app/{Name}/1", protocol = "HTTPS", defaultActions });
    }

    public void CreateIncompatibleGroup() => Put(ResourceTypes.TargetGroup, new { name = Name, protocol = "HTTPS", vpcId = "vpc-other" });

    private void Put(string type, object inputs)
    {
        var urn = $"urn:pulumi:team::tools::{type}::{Name}";
        var resource = new GraphResource(type, Name, urn, JsonSerializer.SerializeToNode(inputs)!.AsObject(), Custom: true);
        lab.World.Do(() => lab.World.Get<ResourceStore>().Put(resource));
    }
}
