using Pulumi.Aws.Ec2;

namespace Quorum.Infra.Components;

/// <summary>The VPC and the private subnets that the configuration names: somebody else's, so nothing in them is made or changed.</summary>
internal static class GivenNetwork
{
    /// <summary>Looks them up before anything is planned.</summary>
    public static async Task<IReadOnlyList<ConfigProblem>> ProblemsAsync(InfraConfig config)
    {
        var problems = new List<ConfigProblem>();
        if (config.VpcId.Length == 0) return problems;
        await FindAsync("vpcId", config.VpcId, async () =>
        {
            var vpc = await GetVpc.InvokeAsync(new() { Id = config.VpcId });
            return vpc.EnableDnsSupport && vpc.EnableDnsHostnames
                ? []
                : ["a VPC with enableDnsSupport and enableDnsHostnames: without them the nodes' private names mean nothing"];
        });
        foreach (var (index, id) in config.SubnetIds.Index())
            await FindAsync("subnetIds", id, async () =>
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
        return problems;

        async Task FindAsync(string key, string id, Func<Task<string[]>> look)
        {
            try
            {
                problems.AddRange((await look()).Select(right => new ConfigProblem(key, id, right)));
            }
            catch (Exception missing)
            {
                // The provider's own words: there is none, or the credentials may not look.
                problems.Add(new(key, id, $"one that can be read: {missing.Message}"));
            }
        }
    }
}
