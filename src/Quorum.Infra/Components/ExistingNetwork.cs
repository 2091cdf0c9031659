using Pulumi.Aws.Ec2;

namespace Quorum.Infra.Components;

/// <summary>
/// An existing VPC and its private subnets, as specified in the configuration. Quorum does not own them and never changes them.
/// </summary>
internal sealed class ExistingNetwork
{
    public List<ConfigProblem> Problems { get; } = [];

    /// <summary>The VPC's address blocks.</summary>
    public List<string> CidrBlocks { get; } = [];

    /// <summary>
    /// The AWS services that already have an endpoint with private DNS in the VPC, created outside this stack. A VPC can have only one such
    /// endpoint per service.
    /// </summary>
    public List<string> ServicesWithEndpoint { get; } = [];

    /// <summary>Looks up the VPC and the subnets before anything is planned.</summary>
    /// <returns>Null if the cluster creates its own network.</returns>
    public static async Task<ExistingNetwork?> FindAsync(InfraConfig config)
    {
        if (config.VpcId.Length == 0) return null;

        var network = new ExistingNetwork();
        await network.CheckAsync("vpcId", config.VpcId, () => network.InspectVpcAsync(config));
        foreach (var (index, id) in config.SubnetIds.Index())
            await network.CheckAsync("subnetIds", id, () => InspectSubnetAsync(config, id, index));

        return network;
    }

    /// <summary>Checks an existing VPC or subnet. Reports each requirement that it does not meet, or that it cannot be read.</summary>
    private async Task CheckAsync(string key, string id, Func<Task<List<string>>> inspect)
    {
        try
        {
            var unmet = await inspect();
            Problems.AddRange(unmet.Select(expectation => new ConfigProblem(key, id, $"expected {expectation}")));
        }
        catch (Exception failure)
        {
            // Include Pulumi's error message, which shows whether the VPC or subnet does not exist or access was denied.
            Problems.Add(new(key, id, $"the resource cannot be read: {failure.Message}"));
        }
    }

    /// <summary>Reads the VPC's CIDR blocks and existing endpoints, and returns the requirements that the VPC does not meet.</summary>
    private async Task<List<string>> InspectVpcAsync(InfraConfig config)
    {
        var vpc = await GetVpc.InvokeAsync(new() { Id = config.VpcId });
        var associated = vpc.CidrBlockAssociations.Where(block => block.State == "associated");
        CidrBlocks.AddRange(associated.Select(block => block.CidrBlock));

        if (config.InterfaceEndpoints)
        {
            foreach (var service in Endpoints.Services)
                if (await HasOtherEndpointAsync(config, service)) ServicesWithEndpoint.Add(service);
        }

        if (vpc.EnableDnsSupport && vpc.EnableDnsHostnames) return [];
        return
            ["a VPC with enableDnsSupport and enableDnsHostnames, which are needed to resolve the nodes' private DNS names"];
    }

    /// <summary>Returns the requirements that the subnet does not meet.</summary>
    private static async Task<List<string>> InspectSubnetAsync(InfraConfig config, string id, int zoneIndex)
    {
        var subnet = await GetSubnet.InvokeAsync(new() { Id = id });
        var zone = config.Zones[zoneIndex];

        var unmet = new List<string>();
        if (subnet.VpcId != config.VpcId) unmet.Add($"a subnet of {config.VpcId}; it is in {subnet.VpcId}");
        if (subnet.AvailabilityZone != zone)
            unmet.Add($"a subnet in {zone}; it is in {subnet.AvailabilityZone}. List one subnet per zone, in the order of zoneLetters");
        if (subnet.MapPublicIpOnLaunch) unmet.Add("a private subnet; this subnet assigns public IP addresses to its instances");
        return unmet;
    }

    private static async Task<bool> HasOtherEndpointAsync(InfraConfig config, string service)
    {
        var name = Endpoints.NameOf(config, service);
        var tags = new Dictionary<string, string> { ["quorum:cluster"] = config.ClusterName };

        var ownEndpoint = new GetVpcEndpointArgs { VpcId = config.VpcId, ServiceName = name, Tags = tags };
        var hasOwnEndpoint = await HasPrivateDnsAsync(ownEndpoint) is not null;
        if (hasOwnEndpoint) return false;

        var anyAvailable = new GetVpcEndpointArgs { VpcId = config.VpcId, ServiceName = name, State = "available" };
        return await HasPrivateDnsAsync(anyAvailable) is true;
    }

    /// <summary>
    /// Returns whether the matching VPC endpoint has private DNS enabled, or null if no endpoint matches. If several match, Pulumi cannot
    /// read any of them, so this method assumes that private DNS is enabled.
    /// </summary>
    private static async Task<bool?> HasPrivateDnsAsync(GetVpcEndpointArgs wanted)
    {
        // Pulumi's VPC endpoint lookup throws unless exactly one endpoint matches. The error message distinguishes no match from several
        // matches.
        try
        {
            var endpoint = await GetVpcEndpoint.InvokeAsync(wanted);
            return endpoint.PrivateDnsEnabled;
        }
        catch (Exception notFound) when (notFound.Message.Contains("no matching EC2 VPC Endpoint", StringComparison.Ordinal))
        {
            return null;
        }
        catch (Exception ambiguous) when (ambiguous.Message.Contains("multiple EC2 VPC Endpoints", StringComparison.Ordinal))
        {
            return true;
        }
    }
}
