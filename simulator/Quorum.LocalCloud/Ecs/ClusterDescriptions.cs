using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Protocol;
using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Ecs;

/// <summary>Handles DescribeClusters. An unknown name is no error: the response lists it as a failure.</summary>
internal static class ClusterDescriptions
{
    private const int MaxClusters = 100;

    public static IReadOnlyList<string> NamesIn(AwsRequest call) =>
        [.. call.Texts("clusters").DefaultIfEmpty("default").Select(nameOrArn => nameOrArn.Split('/')[^1])];

    public static object Describe(AwsRequest call)
    {
        var names = NamesIn(call);
        if (names.Count > MaxClusters) throw EcsException.Invalid($"clusters can have at most {MaxClusters} elements.");
        if (call.Texts("include").FirstOrDefault(field => field != "TAGS") is { } other)
            throw AwsException.NotModelled($"DescribeClusters with {other}", "UnsupportedFeatureException");

        var model = call.World.Get<EcsModel>();
        var known = names.Where(name => model.FindCluster(name) is not null || model.DeletedClusters.Contains(name)).ToList();
        return new
        {
            clusters = known.Select(name => new
            {
                clusterArn = ArnOf(name),
                clusterName = name,
                status = model.FindCluster(name) is null ? "INACTIVE" : "ACTIVE",
                tags = TagsOf(call, model.FindCluster(name)).Select(tag => new { key = tag.Key, value = tag.Value }),
            }),
            failures = names.Except(known).Select(name => new { arn = ArnOf(name), reason = "MISSING" }),
        };

        string ArnOf(string name) => $"arn:aws:ecs:{call.Region}:{World.Account}:cluster/{name}";
    }

    // ECS returns tags only on request, and a deleted cluster has none.
    private static IEnumerable<KeyValuePair<string, string>> TagsOf(AwsRequest call, EcsCluster? cluster)
    {
        if (cluster is null || !call.Texts("include").Contains("TAGS")) return [];

        var applied = call.World.Get<IAppliedTags>().OfEcsCluster(cluster.Name);
        return applied.UnionBy(cluster.Tags ?? [], tag => tag.Key);
    }
}
