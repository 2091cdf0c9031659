using System.Net;
using System.Net.Sockets;

namespace Quorum.Infra.Config;

// Validates the zones, the VPC, and the addresses that may connect.
internal static partial class InfraConfigValidator
{
    internal const int ZoneCount = 3;
    private const int MinVpcPrefix = 16, MaxVpcPrefix = 20, MinSshPrefix = 8;

    internal const string AwsIdPattern = @"([0-9a-f]{8}|[0-9a-f]{17})\z";

    internal const string PrincipalPattern = @"^arn:aws:iam::[0-9]{12}:(root|(user|role)/[A-Za-z0-9_+=,.@/-]{1,512})\z";

    private static readonly IPNetwork[] PrivateRanges =
        [IPNetwork.Parse("10.0.0.0/8"), IPNetwork.Parse("172.16.0.0/12"), IPNetwork.Parse("192.168.0.0/16")];

    private static IEnumerable<Rule> ZonesAndAddresses(InfraConfig config)
    {
        var letters = config.ZoneLetters;
        yield return new(
            letters.Count == ZoneCount && AreDistinct(letters) && letters.All(letter => letter is [>= 'a' and <= 'z']),
            "zoneLetters", string.Join(',', letters),
            $"{ZoneCount} different letters, e.g. [\"a\", \"b\", \"c\"]: "
                + "the cluster needs a master-eligible node in each of three zones to survive the loss of a zone");
        yield return new(
            ParseCidr(config.VpcCidr) is { PrefixLength: >= MinVpcPrefix and <= MaxVpcPrefix } vpc && IsPrivate(vpc),
            "vpcCidr", config.VpcCidr,
            $"a private IPv4 block from /{MinVpcPrefix} to /{MaxVpcPrefix} with no host bits set, e.g. 10.42.0.0/16");
    }

    private static IEnumerable<Rule> Clients(InfraConfig config)
    {
        var clients = string.Join(',', config.ClientCidrs);
        var arePrivate = config.ClientCidrs.All(cidr => ParseCidr(cidr) is { } block && IsPrivate(block));
        yield return new(
            AreDistinct(config.ClientCidrs) && arePrivate,
            "clientCidrs", clients,
            "private IPv4 blocks with no host bits set and no duplicates, e.g. [\"10.7.0.0/16\", \"10.8.0.0/16\"]; or nothing");

        var principals = string.Join(',', config.EndpointPrincipals);
        const string enableBalancerHint = "this option only on a cluster with a load balancer; set \"loadBalancer\": true in InfraOptions";
        yield return new(clients == "" || config.LoadBalancer, "clientCidrs", clients, enableBalancerHint);
        yield return new(principals == "" || config.LoadBalancer, "endpointPrincipals", principals, enableBalancerHint);
    }

    private static IEnumerable<Rule> ExistingVpc(InfraConfig config)
    {
        var subnets = config.SubnetIds;
        yield return new(config.VpcId != "" || subnets.Count == 0, "vpcId", config.VpcId, "the id of the VPC that contains subnetIds");

        var createsVpc = config.VpcId == "" && subnets.Count == 0;
        var hasSubnetPerZone = subnets.Count == config.ZoneLetters.Count
            && AreDistinct(subnets)
            && subnets.All(subnet => Matches(subnet, $"^subnet-{AwsIdPattern}"));
        yield return new(
            createsVpc || hasSubnetPerZone,
            "subnetIds", string.Join(',', subnets),
            "one private subnet ID for each availability zone, in the order of zoneLetters, e.g. "
                + "[\"subnet-0123456789abcdef0\", \"subnet-…\", \"subnet-…\"]; vpcId must also be set");
    }

    private static IEnumerable<Rule> BastionSsh(InfraConfig config)
    {
        if (config.BastionSshCidr == "") yield break;

        var ssh = ParseCidr(config.BastionSshCidr);
        yield return new(
            ssh is not null,
            "bastionSshCidr", config.BastionSshCidr,
            "an IPv4 block with no host bits set, e.g. 203.0.113.7/32, "
                + "or nothing (Session Manager needs no open port)");
        yield return new(
            ssh is not { PrefixLength: < MinSshPrefix },
            "bastionSshCidr", config.BastionSshCidr,
            $"a block with a prefix from /{MinSshPrefix} to /32: SSH is never opened to the world");
        yield return new(config.Bastion, "bastionSshCidr", config.BastionSshCidr, "this option to be unset, because bastion is false");
    }

    private static IEnumerable<Rule> ReindexSource(InfraConfig config)
    {
        var source = config.ReindexFrom;
        if (source == "") yield break;

        var isOneHost = IPEndPoint.TryParse(source, out var host)
            && host is { AddressFamily: AddressFamily.InterNetwork, Port: > 0 }
            && !host.Address.Equals(IPAddress.Any)
            && host.ToString() == source;

        // Hide the value if a user has pasted a URL that contains credentials.
        var displayValue = source.Contains('@') ? "(secret)" : source;
        yield return new(
            isOneHost,
            "reindexFrom", displayValue,
            "one IPv4 address and its port, e.g. 10.7.0.15:9200, because security group rules cannot use host names. "
                + "This option only allows outbound traffic to the remote cluster. Omit it for port 443, which is always open");
    }

    /// <summary>Parses an IPv4 block in its canonical form, and returns null for anything else.</summary>
    private static IPNetwork? ParseCidr(string cidr)
    {
        if (!IPNetwork.TryParse(cidr, out var block)) return null;

        var isCanonical = block.ToString() == cidr;
        return isCanonical && block.BaseAddress.AddressFamily == AddressFamily.InterNetwork ? block : null;
    }

    private static bool IsPrivate(IPNetwork block) =>
        PrivateRanges.Any(range => range.Contains(block.BaseAddress) && range.PrefixLength <= block.PrefixLength);

    private static bool AreDistinct(IReadOnlyList<string> values) => values.Distinct().Count() == values.Count;
}
