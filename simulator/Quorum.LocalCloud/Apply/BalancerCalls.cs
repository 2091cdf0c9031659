using System.Text.Json.Nodes;
using Quorum.LocalCloud.Ec2;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.Apply;

/// <summary>Handles the API calls for a load balancer's subnets, and for the VPC endpoints that prevent removing a subnet.</summary>
internal sealed class BalancerCalls(World world)
{
    private Graph Graph => world.Get<ResourceStore>().Graph;

    public object Describe(GraphResource balancer) => new { LoadBalancerArn = balancer.Id, AvailabilityZones = ZonesOf(balancer) };

    public string BalancerArnOf(AwsRequest call) =>
        $"arn:aws:elasticloadbalancing:{call.Region}:{World.Account}:loadbalancer/net/{BalancerIn(call).AwsName}/1";

    public object SetSubnets(AwsRequest call)
    {
        var balancer = BalancerIn(call);
        var wanted = AwsRequest.Items(call.Body["Subnets"]?["member"]).Select(id => $"{id}").ToList();
        if (wanted is [] || wanted.Except(SubnetsOf(balancer)).Any()) throw AwsException.NotModelled("SetSubnets other than a removal");

        var hasEndpoints = EndpointConnections().Any(connection =>
            $"{connection.Service.Inputs["networkLoadBalancerArns"]}".Contains($"/{balancer.AwsName}/", StringComparison.Ordinal));
        if (hasEndpoints && SubnetsOf(balancer).Except(wanted).Any())
            throw new AwsException("InvalidConfigurationRequest", "A subnet cannot be removed while VPC endpoints are associated");

        balancer.Inputs["subnets"] = new JsonArray([.. wanted.Select(id => JsonValue.Create(id))]);
        world.Get<Provider>().Put(balancer);
        return new { AvailabilityZones = ZonesOf(balancer) };
    }

    public object DescribeConnections(AwsRequest call) => new
    {
        vpcEndpointConnectionSet = Ec2Area.Filtered(call, EndpointConnections(), _ => [], ("service-id", each => each.Service.Id!))
            .Select(each => new { serviceId = each.Service.Id, vpcEndpointId = each.Endpoint.Id, vpcEndpointState = "available" }),
    };

    private IEnumerable<(GraphResource Service, GraphResource Endpoint)> EndpointConnections() =>
        from service in Graph.OfType(ResourceTypes.EndpointService)
        join endpoint in Graph.OfType(ResourceTypes.Endpoint) on service.Id equals endpoint.Text("serviceName")?.Split('.')[^1]
        select (service, endpoint);

    private GraphResource BalancerIn(AwsRequest call) =>
        Graph.OfType(ResourceTypes.Balancer).Where(each => each.Id == call.Required("LoadBalancerArn")).ToList() switch
        {
            [] => throw new AwsException("LoadBalancerNotFound", "The load balancer was not found"),
            [var only] => only,
            _ => throw AwsException.NotModelled("SetSubnets in an account with several clusters"),
        };

    private IEnumerable<object> ZonesOf(GraphResource balancer) =>
        from id in SubnetsOf(balancer)
        select new { SubnetId = id, ZoneName = Graph.StackContaining(balancer).ById(ResourceTypes.Subnet, id)?.Text("availabilityZone") };

    private static IEnumerable<string> SubnetsOf(GraphResource balancer) =>
        AwsRequest.Items(balancer.Inputs["subnets"]).Select(id => $"{id}");
}
