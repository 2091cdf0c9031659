using System.Xml.Linq;
using Quorum.Base.Clients.Aws;
using Quorum.Infra.Kibana;
using static Quorum.Base.Clients.Aws.QueryCall;

namespace Quorum.Features.Kibana;

/// <summary>Reads one of Kibana's target groups from Elastic Load Balancing.</summary>
internal sealed class TargetGroupReader(AwsClients aws, string arn)
{
    private static readonly QueryApi Api = QueryApi.LoadBalancing;

    public static string NameOf(string arn) => arn.Split('/')[^2];

    /// <summary>Lists the problems that prevent Kibana from serving requests in the target group.</summary>
    public async Task<List<string>> ProblemsAsync(string vpcId, CancellationToken cancellation)
    {
        var response = await QueryAsync("DescribeTargetGroups", "TargetGroupArns.member.1", cancellation);
        if (Find(response, "member") is not { } group) return ["it does not exist"];

        var problems = new List<string>();
        Expect("TargetType", "its target type", "ip");
        Expect("Protocol", "its protocol", "HTTP", "TCP");
        Expect("VpcId", "its VPC", vpcId);
        Expect("HealthCheckPort", "the port of its health check", "traffic-port", $"{KibanaComponent.Port}");
        if (Find(group, "LoadBalancerArns") is not { HasElements: true }) problems.Add("no load balancer forwards to it");
        if (Text(group, "HealthCheckPath") == "/" && Find(group, "HttpCode")?.Value == "200")
            problems.Add($"its health check path must be {KibanaBalancer.HealthPath}, because the current path / returns a redirect");

        return problems;

        void Expect(string field, string what, params string[] expected)
        {
            var value = Text(group, field) ?? "missing";
            if (!expected.Contains(value)) problems.Add($"{what} must be {expected[0]} but is {value}");
        }
    }

    /// <returns>Null when the load balancer reports the task at this address as healthy.</returns>
    public async Task<string?> FindHealthProblemAsync(string? address, CancellationToken cancellation)
    {
        var groupText = $"the target group {NameOf(arn)}";
        var response = await QueryAsync("DescribeTargetHealth", "TargetGroupArn", cancellation);
        if (response is null) return $"{groupText} does not exist";

        var targets = Find(response, "TargetHealthDescriptions")?.Elements() ?? [];
        var health = Find(targets.FirstOrDefault(target => Find(target, "Id")?.Value == address), "TargetHealth");
        return Text(health, "State") switch
        {
            "healthy" => null,
            null => $"Kibana's task is not registered in {groupText}",
            var state => $"{groupText} reports Kibana's task as {state} ({Text(health, "Description")})",
        };
    }

    /// <returns>Null when there is no such group.</returns>
    private Task<XElement?> QueryAsync(string operation, string arnField, CancellationToken cancellation)
    {
        var iamAction = $"{Api.Service}:{operation}";
        return AwsFailures.Explain(
            "Kibana's target group could not be read", iamAction, () => AwsFailures.Classify(iamAction, CallAsync, cancellation));

        async Task<XElement?> CallAsync()
        {
            using var http = aws.SigningClient(Api.Service);
            return await Api.FindAsync(http, operation, [new(arnField, arn)], $"{operation}Result", ["TargetGroupNotFound"], cancellation);
        }
    }
}
