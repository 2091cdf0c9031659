using System.Net;
using Amazon.EC2;
using Amazon.EC2.Model;
using Quorum.Foundation;
using Quorum.Infra;

namespace Quorum.Base.Stack.Company;

/// <summary>Checks that nodes in an existing VPC can resolve each other's names in the cluster's private hosted zone.</summary>
internal static class NetworkCompatibility
{
    private const string NoDhcpOptionsId = "default";

    private static readonly string[] AmazonDnsServers = ["AmazonProvidedDNS", "169.254.169.253", "fd00:ec2::253"];

    public static async Task<List<AccountProblem>> CheckAsync(IAmazonEC2 ec2, InfraConfig config, CancellationToken cancellation)
    {
        // A missing VPC is ignored here, because the Pulumi program's own lookup reports it.
        var response = await ec2.DescribeVpcsAsync(new() { VpcIds = [config.VpcId] }, cancellation);
        if (response.Vpcs?.Find(each => each.VpcId == config.VpcId) is not { } vpc) return [];

        if (vpc.OwnerId != config.AccountId)
        {
            var sharedVpcProblem =
                $"{vpc.VpcId} is shared by the account {vpc.OwnerId}, and only its owner can associate a private hosted zone "
                + $"with the VPC. The nodes need that zone to find each other";
            var fix = $"ask for a VPC owned by the account {config.AccountId}, "
                + "or remove \"vpcId\" from InfraOptions so that Quorum creates a VPC, and peer the two VPCs";
            return [new(sharedVpcProblem, fix)];
        }

        var servers = await CustomDnsServersAsync(ec2, vpc, cancellation);
        if (servers.Count == 0) return [];

        var problem = $"{vpc.VpcId} has its own DNS servers ({Words.List(servers)}), which need a forwarding rule "
            + "to resolve the nodes' names. Quorum cannot check whether they have one";
        return [new(problem, $"ask the DNS servers' owner to forward {config.DnsZone} to the Route 53 Resolver of this VPC", "own-dns")];
    }

    private static async Task<List<string>> CustomDnsServersAsync(IAmazonEC2 ec2, Vpc vpc, CancellationToken cancellation)
    {
        if (vpc.DhcpOptionsId is null or NoDhcpOptionsId) return [];

        var response = await ec2.DescribeDhcpOptionsAsync(new() { DhcpOptionsIds = [vpc.DhcpOptionsId] }, cancellation);
        var servers =
            from options in response.DhcpOptions ?? []
            from option in options.DhcpConfigurations ?? []
            where option.Key == "domain-name-servers"
            from value in option.Values ?? []
            from server in value.Split(',', StringSplitOptions.TrimEntries)
            select server;
        return [.. servers.Except([.. AmazonDnsServers, ResolverOf(vpc)])];
    }

    /// <summary>Returns the address of Amazon's resolver in the VPC, which is the base of the primary CIDR block plus two.</summary>
    private static string ResolverOf(Vpc vpc)
    {
        var address = IPNetwork.Parse(vpc.CidrBlock).BaseAddress.GetAddressBytes();
        address[^1] += 2;
        return new IPAddress(address).ToString();
    }
}
