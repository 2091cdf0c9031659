using System.Text.Json.Nodes;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using static Quorum.Base.Clients.Aws.TaggedInstances;

namespace Quorum.Base.Stack.Company;

/// <summary>
/// Refuses to create an ECS cluster, alarm or SNS topic that somebody else has. AWS reports no conflict for these types, so the stack would
/// take the resource over. The dashboard is exempt: it is global, and a cluster that is recovered in another region shares it.
/// </summary>
internal sealed class TakenNames(StackClients clients, QuorumSettings settings, CancellationToken cancellation)
{
    private const string Permissions =
        "ecs:DescribeClusters, cloudwatch:DescribeAlarms, cloudwatch:ListTagsForResource, sns:ListTagsForResource";

    private const int AlarmsPerCall = 100;

    /// <exception cref="StageException">A name is taken, or could not be looked up.</exception>
    public async Task RequireFreeAsync(IEnumerable<GraphResource> creates, ResourceGraph stack)
    {
        var newNames = creates
            .ExceptBy(stack.Resources.Select(KeyOf), KeyOf)
            .Where(resource => resource.Text("name") is not null && (resource.Text("region") ?? settings.Region) == settings.Region)
            .ToLookup(resource => resource.Type, resource => resource.Text("name")!);
        var taken = await AwsFailures.Explain(
            "Quorum could not check whether somebody else uses the names of the new resources", Permissions, () => FindAsync(newNames));
        if (taken.Count == 0) return;

        var tag = $"{ClusterTag}={settings.ClusterName}";
        throw new StageException(
            $"The stack update was refused. It would take over resources that it did not create, and that lack the tag {tag}:"
                + string.Concat(taken.Select(resource => $"{Environment.NewLine}  {resource}")),
            $"if they belong to somebody else, give a new cluster another ClusterName, or ask their owner to rename them\n"
                + $"if they belong to this cluster, add that tag, then {Advice.Rerun}");

        static (string, string?) KeyOf(GraphResource resource) => (resource.Type, resource.Text("name"));
    }

    private async Task<List<string>> FindAsync(ILookup<string, string> newNames)
    {
        var taken = new List<string>();
        foreach (var name in newNames[AwsTypes.EcsCluster])
        {
            if (await new EcsClusterReader(clients.Ecs, name).IsForeignAsync(settings.ClusterName, cancellation))
                taken.Add($"the ECS cluster {name}");
        }

        foreach (var names in newNames[AwsTypes.Alarm].Chunk(AlarmsPerCall))
            taken.AddRange((await ForeignAlarmsAsync(names)).Select(name => $"the alarm {name}"));

        foreach (var name in newNames[AwsTypes.Topic])
        {
            if (await AwsFailures.Classify("sns:ListTagsForResource", () => IsForeignTopicAsync(name), cancellation))
                taken.Add($"the SNS topic {name}");
        }

        return taken;
    }

    // One page is enough, because it holds as many alarms as the request has names.
    private async Task<List<string>> ForeignAlarmsAsync(string[] names)
    {
        var request = new JsonObject { ["AlarmNames"] = new JsonArray([.. names]), ["MaxRecords"] = AlarmsPerCall };
        var page = await CloudWatchCall.SendAsync(clients.CreateSignedClient, "DescribeAlarms", request, cancellation);
        var foreign = new List<string>();
        foreach (var alarm in page["MetricAlarms"]?.AsArray() ?? [])
        {
            var byArn = new JsonObject { ["ResourceARN"] = $"{alarm!["AlarmArn"]}" };
            var response = await CloudWatchCall.SendAsync(clients.CreateSignedClient, "ListTagsForResource", byArn, cancellation);
            var tags = response["Tags"]?.AsArray() ?? [];
            if (!tags.Any(tag => IsOurTag($"{tag!["Key"]}", $"{tag["Value"]}"))) foreign.Add($"{alarm["AlarmName"]}");
        }

        return foreign;
    }

    private async Task<bool> IsForeignTopicAsync(string name)
    {
        var arn = settings.Infra.Arn("sns", name);
        using var http = clients.CreateSignedClient(QueryApi.Sns.Service);
        var tags = await QueryApi.Sns.FindAsync(
            http, "ListTagsForResource", [new("ResourceArn", arn)], "ListTagsForResourceResult", ["ResourceNotFound"], cancellation);
        return tags is not null && !tags.Descendants().Any(tag => IsOurTag(QueryCall.Text(tag, "Key"), QueryCall.Text(tag, "Value")));
    }

    private bool IsOurTag(string? key, string? value) => key == ClusterTag && value == settings.ClusterName;
}
