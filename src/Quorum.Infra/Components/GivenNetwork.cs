using Pulumi.Aws.Ec2;

namespace Quorum.Infra.Components;

/// <summary>The VPC and the private subnets that the configuration names: somebody else's, so nothing in them is made or changed.</summary>
internal sealed class GivenNetwork
{
    public List<ConfigProblem> Problems { get; } = [];

    /// <summary>The VPC's address blocks.</summary>
    public List<string> Blocks { get; } = [];

    /// <summary>Services whose names an endpoint of somebody else answers to. A VPC can have only one such endpoint for each.</summary>
    public List<string> Served { get; } = [];

    /// <summary>Looks them up before anything is planned.</summary>
    /// <returns>Null when the cluster makes its own network.</returns>
    public static async Task<GivenNetwork?> FindAsync(InfraConfig config)
    {
        if (config.VpcId.Length == 0) return null;
        var given = new GivenNetwork();
        var problems = given.Problems;
        await LookAsync("vpcId", config.VpcId, async () =>
        {
            var vpc = await GetVpc.InvokeAsync(new() { Id = config.VpcId });
            given.Blocks.AddRange(vpc.CidrBlockAssociations.Where(block => block.State == "associated").Select(block => block.CidrBlock));
            foreach (var service in config.InterfaceEndpoints ? Endpoints.Services : [])
                if (await IsServedAsync(config, service)) given.Served.Add(service);
            return vpc.EnableDnsSupport && vpc.EnableDnsHostnames
                ? []
                : ["a VPC with enableDnsSupport and enableDnsHostnames: without them the nodes' private names mean nothing"];
        });
        foreach (var (index, id) in config.SubnetIds.Index())
            await LookAsync("subnetIds", id, async () =>
            {
                var subnet = await GetSubnet.InvokeAsync(new() { Id = id });
                var zone = config.Zones[index];
                return
                [
                    .. subnet.VpcId == config.VpcId ? (string[])[] : [$"a subnet of {config.VpcId}; it is in {subnet.VpcId}"],
                    .. subnet.AvailabilityZone == zone ? (string[])[] : [$"a subnet in {zone}; it is in {subnet.AvailabilityZone}"],
                    .. subnet.MapPublicIpOnLaunch ? (string[])["a private subnet; it gives public addresses to its machines"] : [],
                ];
            });
        return given;

        async Task LookAsync(string key, string id, Func<Task<string[]>> look)
        {
            try
            {
                problems.AddRange((await look()).Select(right => new ConfigProblem(key, id, $"expected {right}")));
            }
            catch (Exception missing)
            {
                // The provider's own words: there is none, or the credentials may not look.
                problems.Add(new(key, id, $"it cannot be read: {missing.Message}"));
            }
        }
    }

    private static async Task<bool> IsServedAsync(InfraConfig config, string service)
    {
        var name = Endpoints.NameOf(config, service);
        var tags = new Dictionary<string, string> { ["quorum:cluster"] = config.ClusterName };
        return await HasPrivateNamesAsync(new() { VpcId = config.VpcId, ServiceName = name, Tags = tags }) is null
            && await HasPrivateNamesAsync(new() { VpcId = config.VpcId, ServiceName = name, State = "available" }) is true;
    }

    /// <returns>Null when there is no such endpoint.</returns>
    private static async Task<bool?> HasPrivateNamesAsync(GetVpcEndpointArgs wanted)
    {
        // The provider can only look one up. It tells of none or several in its error.
        try
        {
            return (await GetVpcEndpoint.InvokeAsync(wanted)).PrivateDnsEnabled;
        }
        catch (Exception none) when (none.Message.Contains("no matching EC2 VPC Endpoint", StringComparison.Ordinal))
        {
            return null;
        }
        catch (Exception several) when (several.Message.Contains("multiple EC2 VPC Endpoints", StringComparison.Ordinal))
        {
            return true;
        }
    }
}
