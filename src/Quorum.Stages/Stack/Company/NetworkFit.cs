using System.Net;
using Amazon.EC2;
using Amazon.EC2.Model;
using Quorum.Foundation;
using Quorum.Infra;

namespace Quorum.Stack.Company;

/// <summary>Checks that the nodes could find each other by their private zone in a given VPC.</summary>
internal static class NetworkFit
{
    private const string NoOptions = "default";

    private static readonly string[] AmazonsResolver = ["AmazonProvidedDNS", "169.254.169.253", "fd00:ec2::253"];

    public static async Task<List<Misfit>> OfAsync(IAmazonEC2 ec2, InfraConfig config, CancellationToken cancellation)
    {
        // The program's own lookup tells of a VPC that is missing.
        var answer = await ec2.DescribeVpcsAsync(new() { VpcIds = [config.VpcId] }, cancellation);
        if (answer.Vpcs?.Find(each => each.VpcId == config.VpcId) is not { } vpc) return [];

        if (vpc.OwnerId != config.AccountId)
        {
            var shared = $"{vpc.VpcId} is shared by the account {vpc.OwnerId}, and only its owner can give it a private zone";
            return [new(shared, $"ask for a VPC of the account {config.AccountId}, or leave out vpcId and have the cluster's VPC peered")];
        }

        var servers = await OwnServersAsync(ec2, vpc, cancellation);
        if (servers.Count == 0) return [];

        var problem = $"{vpc.VpcId} has its own DNS servers ({Words.List(servers)}), which do not know the nodes' names";
        return [new(problem, $"ask their owner to forward {config.DnsZone} to the Route 53 Resolver of this VPC", "own-dns")];
    }

    private static async Task<List<string>> OwnServersAsync(IAmazonEC2 ec2, Vpc vpc, CancellationToken cancellation)
    {
        if (vpc.DhcpOptionsId is null or NoOptions) return [];

        var answer = await ec2.DescribeDhcpOptionsAsync(new() { DhcpOptionsIds = [vpc.DhcpOptionsId] }, cancellation);
        var servers =
            from options in answer.DhcpOptions ?? []
            from option in options.DhcpConfigurations ?? []
            where option.Key == "domain-name-servers"
            from value in option.Values ?? []
            from server in value.Split(',', StringSplitOptions.TrimEntries)
            select server;
        return [.. servers.Except([.. AmazonsResolver, ResolverOf(vpc)])];
    }

    /// <summary>Amazon's resolver also answers at the third address of the VPC's first block.</summary>
    private static string ResolverOf(Vpc vpc)
    {
        var address = IPNetwork.Parse(vpc.CidrBlock).BaseAddress.GetAddressBytes();
        address[^1] += 2;
        return new IPAddress(address).ToString();
    }
}
