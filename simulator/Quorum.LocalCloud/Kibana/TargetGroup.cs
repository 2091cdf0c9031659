using System.Globalization;
using Quorum.LocalCloud.Apply;
using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.Kibana;

/// <summary>A target group of the account, with AWS's defaults and with what leads to it.</summary>
internal sealed record TargetGroup(GraphResource Resource, Graph Account)
{
    private const string Ingress = "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule";
    private const string Egress = "aws:vpc/securityGroupEgressRule:SecurityGroupEgressRule";

    public string Type => Resource.Text("targetType") ?? "instance";

    public string CheckPath => Check("path") ?? "/";

    public string CheckPort => Check("port") ?? "traffic-port";

    public string CheckCodes => Check("matcher") ?? "200";

    /// <summary>Null unless a listener forwards to this group.</summary>
    public GraphResource? Balancer => Account.OfType(ResourceTypes.Balancer).FirstOrDefault(each => each.AwsName == NameIn(BalancerArn));

    public string? BalancerArn => Account.OfType(ResourceTypes.Listener).FirstOrDefault(ForwardsHere)?.Text("loadBalancerArn");

    /// <summary>An ARN ends with a name and an id. The ids are made up outside this AWS, so only the name counts.</summary>
    public static string NameIn(string? arn) => arn?.Split('/') is [.., var name, _] ? name : "";

    public static TargetGroup? Find(Graph account, string name) =>
        account.OfType(ResourceTypes.Targets).FirstOrDefault(each => each.AwsName == name) is { } found ? new(found, account) : null;

    public bool Accepts(int status) => CheckCodes.Split(',')
        .Select(range => range.Split('-').Select(code => int.Parse(code, CultureInfo.InvariantCulture)))
        .Any(range => range.First() <= status && status <= range.Last());

    /// <summary>Says whether rules between security groups let the balancer out, and let it into these groups.</summary>
    public bool Reaches(IReadOnlyList<string> securityGroups, int port)
    {
        var own = AwsRequest.Items(Balancer?.Inputs["securityGroups"]).Select(group => $"{group}").ToList();
        return HasRule(Egress, own, securityGroups) && HasRule(Ingress, securityGroups, own);

        bool HasRule(string type, IReadOnlyList<string> owners, IReadOnlyList<string> peers) => Account.OfType(type).Any(rule =>
            owners.Contains(rule.Text("securityGroupId"))
            && peers.Contains(rule.Text("referencedSecurityGroupId"))
            && rule.Number("fromPort") <= port
            && rule.Number("toPort") >= port);
    }

    private bool ForwardsHere(GraphResource listener) =>
        AwsRequest.Items(listener.Inputs["defaultActions"]).Any(action => NameIn($"{action!["targetGroupArn"]}") == Resource.AwsName);

    private string? Check(string input) => Resource.Inputs["healthCheck"]?[input]?.ToString();
}
