using Pulumi;
using Pulumi.Aws.Ec2;

namespace Quorum.Infra.Components;

/// <summary>
/// Lets the named accounts and roles in by PrivateLink, through an endpoint service in front of the load balancer.
/// </summary>
internal sealed class Sharing : Part
{
    public Sharing(InfraConfig config, Discovery discovery, Resource parent)
        : base("Sharing", "sharing", config, parent)
    {
        Service = new VpcEndpointService("endpoint-service", new()
        {
            AcceptanceRequired = false,
            AllowedPrincipals = [.. config.EndpointPrincipals],
            NetworkLoadBalancerArns = discovery.Balancer!.Arn,
            Tags = Tags("endpoint-service"),
        }, Child);
        RegisterOutputs();
    }

    public VpcEndpointService Service { get; }
}
