using Amazon.ECS.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Stack.Graph;
using Quorum.Infra;
using Quorum.Infra.Components;
using Quorum.Infra.Config;
using Quorum.Infra.Kibana;

namespace Quorum.Base.Stack.Company;

/// <summary>Finds resources that others have added to the private hosted zone, and would lose on Destroy.</summary>
internal sealed class ForeignResources(
    Func<string, HttpClient> createSignedClient, InfraConfig config, ResourceGraph stack, CancellationToken cancellation)
{
    /// <summary>
    /// Returns true for a service of Quorum, which is recognized by a task family named after the cluster and the service.
    /// </summary>
    public static bool IsOurs(Service service, string cluster)
    {
        var name = service.ServiceName;
        var family = service.TaskDefinition?.Split('/')[^1].Split(':')[0];
        if (name == KibanaComponent.Name) return family == KibanaComponent.Family(cluster);

        return SlotSpec.IsName(name) && family == SlotSpec.AwsName(cluster, name);
    }

    /// <returns>A line for each resource that Quorum did not create, or a line that says why the hosted zone cannot be read.</returns>
    public async Task<List<string>> FindAsync()
    {
        if (stack.Named(Discovery.ZoneName) is not { } zone) return [];

        using var http = createSignedClient(HostedZone.Service);
        var hosted = new HostedZone(http, zone.Id!, cancellation);
        var location = $"the hosted zone {config.DnsZone}";
        return await AwsFailures.OrElse(
            failure => [$"anything that others have added to {location}, which could not be read ({failure.Message})"],
            () => AwsFailures.Classify(location, ReadAsync, cancellation));

        async Task<List<string>> ReadAsync() => [.. await VpcsAsync(hosted), .. await RecordsAsync(hosted)];
    }

    private async Task<IEnumerable<string>> VpcsAsync(HostedZone zone)
    {
        var ownVpcId = stack.Named("vpc")?.Id ?? stack.Named("sg-slots")?.Text("vpcId") ?? config.VpcId;
        var vpcs = await zone.VpcsAsync();
        return vpcs.Except([ownVpcId]).Select(id => $"the hosted zone's association with {id}");
    }

    private async Task<IEnumerable<string>> RecordsAsync(HostedZone zone)
    {
        var names = await zone.NamesAsync();

        // Ignore DNS records named after slots. Slots create these records outside the stack, and a removed slot leaves its record behind.
        var declared = stack.OfType(AwsTypes.Record).Select(record => record.Text("name") ?? "").Append(config.DnsZone);
        return names.Except(declared).Where(name => !SlotSpec.IsName(name.Split('.')[0])).Select(name => $"the DNS name {name}");
    }
}
