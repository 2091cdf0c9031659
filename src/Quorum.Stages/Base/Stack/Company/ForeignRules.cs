using System.Net;
using Amazon.EC2;
using Amazon.EC2.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Infra.Components;

namespace Quorum.Base.Stack.Company;

/// <summary>The inbound rules of the cluster's security groups that the stack does not declare. Quorum never removes them.</summary>
/// <param name="Dangers">For each rule that endangers the cluster: what it lets in, and the command that removes it.</param>
/// <param name="HarmlessCount">The number of undeclared rules that are not dangerous.</param>
internal sealed record ForeignRules(IReadOnlyList<string> Dangers, int HarmlessCount)
{
    public const string Permission = "ec2:DescribeSecurityGroupRules";

    /// <summary>The largest private IPv4 network has this prefix length.</summary>
    private const int MinPrivatePrefixLength = 8;

    private const int AllPorts = -1;

    /// <summary>Reads the inbound rules that were added to the cluster's security groups outside the Pulumi stack.</summary>
    public static async Task<ForeignRules> ReadAsync(IAmazonEC2 ec2, ResourceGraph stack, CancellationToken cancellation)
    {
        var groups = stack.OfType(AwsTypes.SecurityGroup).Where(group => group.Id is not null).ToDictionary(group => group.Id!);
        if (groups.Count == 0) return new([], 0);

        // Without MaxResults, EC2 returns all rules in one page.
        var request = new DescribeSecurityGroupRulesRequest { Filters = [new("group-id", [.. groups.Keys])] };
        var response =
            await AwsFailures.Classify(Permission, () => ec2.DescribeSecurityGroupRulesAsync(request, cancellation), cancellation);

        var declared = stack.OfType(AwsTypes.IngressRule).Select(KeyOf).ToHashSet();
        var foreign = (response.SecurityGroupRules ?? []).FindAll(rule => rule.IsEgress != true && !declared.Contains(KeyOf(rule)));
        var warnings = foreign.Select(rule => WarningFor(rule, groups[rule.GroupId].Name)).OfType<string>().ToList();
        return new(warnings, foreign.Count - warnings.Count);
    }

    /// <summary>Returns a warning for each dangerous rule, or no warnings if the role lacks permission to read the rules.</summary>
    public static Task<IReadOnlyList<string>> WarningsAsync(IAmazonEC2 ec2, ResourceGraph stack, CancellationToken cancellation) =>
        AwsFailures.OrElse(_ => [], async () => (await ReadAsync(ec2, stack, cancellation)).Dangers);

    private static string? WarningFor(SecurityGroupRule rule, string group)
    {
        var (_, protocol, from, to, source) = KeyOf(rule);
        var isWideCidr = IPNetwork.TryParse(source, out var cidr) && cidr.PrefixLength < MinPrivatePrefixLength;
        var coversTransport = protocol == "-1" || (protocol == "tcp" && from <= Firewall.TransportPort && Firewall.TransportPort <= to);
        if (!isWideCidr && !(group == "sg-slots" && coversTransport)) return null;

        var ports = protocol == "-1" ? "all ports" : from == to ? $"port {from}" : $"ports {from} to {to}";
        var revoke = ShellCommand.Of(
            $"aws ec2 revoke-security-group-ingress --group-id {rule.GroupId} --security-group-rule-ids {rule.SecurityGroupRuleId}");
        return $"security group {group} allows traffic from {source} on {ports}, by a rule that Quorum did not create. "
            + $"To remove the rule, run this in the cluster's region: {revoke}";
    }

    private static RuleKey KeyOf(SecurityGroupRule rule) => new(
        rule.GroupId,
        rule.IpProtocol,
        rule.FromPort ?? AllPorts,
        rule.ToPort ?? AllPorts,
        rule.CidrIpv4 ?? rule.CidrIpv6 ?? rule.PrefixListId ?? rule.ReferencedGroupInfo?.GroupId);

    private static RuleKey KeyOf(GraphResource rule) => new(
        rule.Text("securityGroupId"),
        rule.Text("ipProtocol"),
        rule.Number("fromPort") ?? AllPorts,
        rule.Number("toPort") ?? AllPorts,
        rule.Text("cidrIpv4") ?? rule.Text("cidrIpv6") ?? rule.Text("prefixListId") ?? rule.Text("referencedSecurityGroupId"));

    private sealed record RuleKey(string? Group, string? Protocol, int FromPort, int ToPort, string? Source);
}
