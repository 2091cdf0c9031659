using System.Xml.Linq;
using Amazon.EC2;
using Amazon.EC2.Model;
using Quorum.Base.Clients.Aws;
using static Quorum.Base.Clients.Aws.QueryCall;

namespace Quorum.Base.Stack.Balancer;

/// <param name="Zones">The zone of each of the load balancer's subnets, by subnet id.</param>
internal sealed record FoundBalancer(string Arn, IReadOnlyDictionary<string, string> Zones);

/// <summary>Reads and sets a load balancer's subnets. <see cref="AwsFailures"/> classifies each failure.</summary>
internal sealed class BalancerClient(
    Func<string, HttpClient> createSignedClient,
    Func<string, Task<HttpClient>> createWriteClient,
    IAmazonEC2 ec2,
    CancellationToken cancellation)
{
    private static readonly QueryApi Api = QueryApi.LoadBalancing;
    private static readonly string[] DisconnectedStates = ["deleted", "rejected", "failed", "expired"];

    /// <returns>Null when the account has no balancer of this name.</returns>
    public async Task<FoundBalancer?> FindAsync(string name)
    {
        using var http = createSignedClient(Api.Service);
        var response = await CallAsync(http, "DescribeLoadBalancers", [new("Names.member.1", name)]);
        if (Find(response, "LoadBalancerArn") is not { } arn) return null;

        var zones = Find(response, "AvailabilityZones")?.Elements() ?? [];
        return new(arn.Value, zones.ToDictionary(zone => Text(zone, "SubnetId")!, zone => Text(zone, "ZoneName") ?? ""));
    }

    public async Task SetSubnetsAsync(string arn, IEnumerable<string> subnets)
    {
        var members = subnets.Select((id, index) => KeyValuePair.Create($"Subnets.member.{index + 1}", id));
        using var http = await createWriteClient(Api.Service);
        await CallAsync(http, "SetSubnets", [new("LoadBalancerArn", arn), .. members]);
    }

    /// <summary>Returns the ids of the VPC endpoints that are connected to an endpoint service.</summary>
    public async Task<List<string>> EndpointsOfAsync(string serviceId)
    {
        // The first page of 1000 is enough, because a single connected endpoint already prevents the removal of a subnet.
        var request = new DescribeVpcEndpointConnectionsRequest { Filters = [new("service-id", [serviceId])] };
        var response = await AwsFailures.Classify(
            "ec2:DescribeVpcEndpointConnections", () => ec2.DescribeVpcEndpointConnectionsAsync(request, cancellation), cancellation);
        var connected = (response.VpcEndpointConnections ?? [])
            .Where(each => !DisconnectedStates.Contains(each.VpcEndpointState?.Value, StringComparer.OrdinalIgnoreCase));
        return [.. connected.Select(each => each.VpcEndpointId)];
    }

    private Task<XElement?> CallAsync(HttpClient http, string operation, KeyValuePair<string, string>[] fields) => AwsFailures.Classify(
        $"{Api.Service}:{operation}",
        () => Api.FindAsync(http, operation, fields, $"{operation}Result", notFound: ["LoadBalancerNotFound"], cancellation),
        cancellation);
}
