using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Operations.Roll.Proof;

/// <summary>
/// Creates an index for the test writes of a roll or a smoke test. The index has one shard, with a replica in another zone.
/// </summary>
internal static class TestIndex
{
    private const string ExcludeNodesSetting = "index.routing.allocation.exclude._name";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <param name="index">A name that no other run uses.</param>
    /// <param name="nodes">The cluster's nodes. In the middle of an upgrade they have different versions.</param>
    public static async Task CreateAsync(
        ElasticsearchClient client, string index, IReadOnlyList<NodeInfo> nodes, CancellationToken cancellation)
    {
        var tooNew = TooNewForPrimary(nodes);
        var settings = new JsonObject { ["index.number_of_shards"] = 1, ["index.number_of_replicas"] = 1 };
        if (tooNew is not []) settings[ExcludeNodesSetting] = string.Join(',', tooNew);

        try
        {
            await client.PutOrDeleteDefinitionAsync($"/{index}", new JsonObject { ["settings"] = settings }, cancellation);
        }
        catch (ElasticsearchException failure) when (failure.Type == "resource_already_exists_exception")
        {
            // The request was retried, and its first attempt created the index. The primary may not have started yet, so wait for it.
            var wait = new Wait($"the primary of {index}", ElasticsearchClient.PrimaryStartTime, PollInterval, client.Clock);
            await wait.UntilAsync(async () => await EveryCopy.CopiesAsync(client, index, cancellation) is not [], cancellation);
        }

        if (tooNew is []) return;

        // Remove the allocation filter, so that the replica may use any node. The filter put the primary on a node with the old version,
        // because a replica cannot run on an older version than its primary.
        await client.PutOrDeleteDefinitionAsync($"/{index}/_settings", new JsonObject { [ExcludeNodesSetting] = null }, cancellation);
    }

    /// <summary>
    /// Returns the nodes that run a newer version than all nodes in the other zones. An index with its primary on such a node would never
    /// become green, because Elasticsearch does not allocate a replica to a node with an older version.
    /// </summary>
    public static IReadOnlyList<string> TooNewForPrimary(IReadOnlyList<NodeInfo> nodes)
    {
        var dataNodes = nodes.Where(TakesNewIndices).ToList();
        return [.. dataNodes.Where(IsTooNew).Select(node => node.Name)];

        bool IsTooNew(NodeInfo node)
        {
            var inOtherZones = dataNodes.Where(other => other.Zone != node.Zone).ToList();
            return inOtherZones.Count > 0 && inOtherZones.All(other => VersionOf(other) < VersionOf(node));
        }
    }

    private static bool TakesNewIndices(NodeInfo node) =>
        node.Roles.Contains("data") || node.Roles.Contains("data_content");

    private static ElasticsearchVersion VersionOf(NodeInfo node) => ElasticsearchVersion.Parse(node.Version);
}
