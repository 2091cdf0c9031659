using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Base.Clients.Aws;

namespace Quorum.Scenarios.Operations.Rollback;

/// <summary>A property of a cluster that a commit can change.</summary>
/// <param name="Pattern">Matches the words with which Quorum's output names a change of this property.</param>
internal sealed record Aspect(string Pattern)
{
    public static readonly Aspect Recovery = new("indices.recovery.max_bytes_per_sec");
    public static readonly Aspect Queue = new("thread_pool.write.queue_size");
    public static readonly Aspect InstanceType = new("SlotInstanceType|the instance type of");
    public static readonly Aspect Slots = new("SlotsPerZone|the slots of");
    public static readonly Aspect Retention = new("policy shop");
    public static readonly Aspect Bob = new("user bob");
    public static readonly Aspect Ada = new("user ada");

    public static readonly Aspect[] NodeAspects = [Recovery, Queue];

    public bool IsNamedIn(string text) => Regex.IsMatch(text, Pattern);

    public override string ToString() => Pattern;
}

/// <summary>Reads a cluster from the APIs of Elasticsearch, ECS and EC2, without Quorum's readers or records.</summary>
internal static class ActualCluster
{
    /// <returns>The value of each aspect. If the slots differ, their values are joined with "+".</returns>
    public static async Task<Dictionary<Aspect, string>> ReadAsync(Lab lab)
    {
        using var aws = new AwsClients(lab.Settings, lab.Clock);
        var services = await aws.Ecs.ListServicesAsync(new() { Cluster = lab.Settings.EcsClusterName }, lab.Cancellation);
        var instances = await lab.InstancesAsync("running");

        using var http = await lab.HttpAsync();
        var nodes = (await GetAsync("/_nodes/settings?flat_settings=true"))["nodes"]!.AsObject();
        var users = (await GetAsync("/_security/user")).AsObject();
        var policy = (await GetAsync("/_ilm/policy/shop"))["shop"]!["policy"]!;

        return new()
        {
            [Aspect.Recovery] = NodeSetting(Aspect.Recovery),
            [Aspect.Queue] = NodeSetting(Aspect.Queue),
            [Aspect.InstanceType] = JoinDistinct(instances.Select(instance => instance.InstanceType.Value)),
            [Aspect.Slots] = $"{services.ServiceArns.Count}",
            [Aspect.Retention] = $"{policy["phases"]!["delete"]!["min_age"]}",
            [Aspect.Bob] = IsEnabled("bob"),
            [Aspect.Ada] = IsEnabled("ada"),
        };

        async Task<JsonNode> GetAsync(string path) => JsonNode.Parse(await http.GetStringAsync(path, lab.Cancellation))!;

        string NodeSetting(Aspect setting) => JoinDistinct(nodes.Select(node => $"{node.Value!["settings"]![setting.Pattern]}"));

        string IsEnabled(string name) => $"{users.Any(user => user.Key.Contains(name) && (bool)user.Value!["enabled"]!)}";
    }

    private static string JoinDistinct(IEnumerable<string> values) => string.Join('+', values.Distinct().Order(StringComparer.Ordinal));
}
