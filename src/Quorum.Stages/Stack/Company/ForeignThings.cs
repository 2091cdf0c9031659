using System.Xml.Linq;
using Amazon.ECS;
using Amazon.ECS.Model;
using Quorum.Aws;
using Quorum.Clients.Aws;
using Quorum.Infra;
using Quorum.Infra.Components;
using Quorum.Infra.Kibana;
using Quorum.Provisioning;
using Quorum.Stack.Graph;
using static Quorum.Clients.Aws.QueryCall;

namespace Quorum.Stack.Company;

/// <summary>Finds what others have put into the ECS cluster and the private zone, and would lose with them.</summary>
internal sealed class ForeignThings(
    IAmazonECS ecs, Func<string, HttpClient> signed, InfraConfig config, ResourceGraph stack, CancellationToken cancellation)
{
    /// <summary>A service of Quorum runs the task family that is named after the cluster and the service.</summary>
    public static bool IsOurs(Service service, string cluster)
    {
        var name = service.ServiceName;
        var family = service.TaskDefinition?.Split('/')[^1].Split(':')[0];
        if (name == KibanaComponent.Name) return family == KibanaComponent.Family(cluster);

        return SlotSpec.IsName(name) && family == SlotSpec.AwsName(cluster, name);
    }

    /// <returns>A phrase for each thing, and for each place that could not be read.</returns>
    public async Task<List<string>> FindAsync()
    {
        var found = await OrUnreadAsync("the ECS cluster", ServicesAsync);
        if (stack.Named(Discovery.ZoneName) is not { } zone) return found;

        var path = $"2013-04-01/hostedzone/{zone.Id}";
        found.AddRange(await OrUnreadAsync(config.DnsZone, async () => [.. await VpcsAsync(path), .. await RecordsAsync(path)]));
        return found;
    }

    private Task<List<string>> OrUnreadAsync(string place, Func<Task<List<string>>> find) => AwsFailures.OrElse(
        unread => [$"whatever others have in {place}, which could not be read ({unread.Message})"],
        () => AwsFailures.Classify(place, find, cancellation));

    private async Task<List<string>> ServicesAsync()
    {
        var services = await new EcsClusterReader(ecs, config.ClusterName).ServicesAsync(cancellation);
        return [.. services.Where(each => !IsOurs(each, config.ClusterName)).Select(each => $"the ECS service {each.ServiceName}")];
    }

    private async Task<IEnumerable<string>> VpcsAsync(string path)
    {
        var own = stack.Named("vpc")?.Id ?? stack.Named("sg-slots")?.Text("vpcId") ?? config.VpcId;
        var vpcs = await GetAsync(path, "VPCs");
        return vpcs.Elements().Select(vpc => Text(vpc, "VPCId")).Except([own]).Select(id => $"the zone's association with {id}");
    }

    private async Task<IEnumerable<string>> RecordsAsync(string path)
    {
        var names = new List<string>();
        for (var page = ""; page is not null;)
        {
            var records = await GetAsync($"{path}/rrset{page}", "ResourceRecordSets");
            names.AddRange(records.Elements().Select(record => Text(record, "Name")!.TrimEnd('.')));
            page = Text(records.Parent, "NextRecordName") is { } next
                ? $"?name={Uri.EscapeDataString(next)}&type={Text(records.Parent, "NextRecordType")}"
                : null;
        }

        // A slot writes its own name, which stays after the slot has left.
        var declared = stack.OfType(AwsTypes.Record).Select(record => record.Text("name") ?? "").Append(config.DnsZone);
        return names.Except(declared).Where(name => !SlotSpec.IsName(name.Split('.')[0])).Select(name => $"the DNS name {name}");
    }

    private async Task<XElement> GetAsync(string path, string list)
    {
        using var http = signed("route53");
        using var response = await http.GetAsync(path, cancellation);
        return await ReadAsync(response, "Route 53", list, cancellation);
    }
}
