using System.Globalization;
using Quorum.LocalCloud.Apply;
using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.Kibana;

/// <summary>A target group with AWS's default settings applied, and the load balancer that forwards to it.</summary>
internal sealed record TargetGroup(GraphResource Resource, Graph Account)
{
    private const string Ingress = "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule";
    private const string Egress = "aws:vpc/securityGroupEgressRule:SecurityGroupEgressRule";

    public string Type => Resource.Text("targetType") ?? "instance";

    public string CheckPath => HealthCheckInput("path") ?? "/";

    public string CheckPort => HealthCheckInput("port") ?? "traffic-port";

    public string HealthyStatusCodes => HealthCheckInput("matcher") ?? "200";

    /// <summary>The load balancer whose listener forwards to this target group, or null if there is none.</summary>
    public GraphResource? Balancer => Account.OfType(ResourceTypes.Balancer).FirstOrDefault(each => each.AwsName == NameIn(BalancerArn));

    public string? BalancerArn => Account.OfType(ResourceTypes.Listener).FirstOrDefault(ForwardsHere)?.Text("loadBalancerArn");

    /// <summary>
    /// Returns the resource name from an ARN that ends in <c>name/id</c>. The id is ignored, because it is generated outside the embedded
    /// AWS.
    /// </summary>
    public static string NameIn(string? arn) => arn?.Split('/') is [.., var name, _] ? name : "";

    public static TargetGroup? Find(Graph account, string name) =>
        account.OfType(ResourceTypes.TargetGroup).FirstOrDefault(each => each.AwsName == name) is { } found ? new(found, account) : null;

    public bool Accepts(int status) => HealthyStatusCodes.Split(',')
        .Select(range => range.Split('-').Select(code => int.Parse(code, CultureInfo.InvariantCulture)))
        .Any(range => range.First() <= status && status <= range.Last());

    /// <summary>Returns whether both egress and ingress rules allow the load balancer to reach the security groups on the port.</summary>
    public bool BalancerCanReach(IReadOnlyList<string> securityGroups, int port)
    {
        var balancerGroups = AwsRequest.Items(Balancer?.Inputs["securityGroups"]).Select(group => $"{group}").ToList();
        return HasRule(Egress, balancerGroups, securityGroups) && HasRule(Ingress, securityGroups, balancerGroups);

        bool HasRule(string type, IReadOnlyList<string> owners, IReadOnlyList<string> peers) => Account.OfType(type).Any(rule =>
            owners.Contains(rule.Text("securityGroupId"))
            && peers.Contains(rule.Text("referencedSecurityGroupId"))
            && rule.Number("fromPort") <= port
            && rule.Number("toPort") >= port);
    }

    private bool ForwardsHere(GraphResource listener) =>
        AwsRequest.Items(listener.Inputs["defaultActions"]).Any(action => NameIn($"{action!["targetGroupArn"]}") == Resource.AwsName);

    private string? HealthCheckInput(string input) => Resource.Inputs["healthCheck"]?[input]?.ToString();
}
