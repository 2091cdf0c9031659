using System.Text.Json.Nodes;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Roll.Proof;

/// <summary>
/// Creates an index for the write proof or the write probe: one shard, with a replica in another zone.
/// </summary>
internal static class TestIndex
{
    private const string ExcludedNames = "index.routing.allocation.exclude._name";

    /// <summary>Elasticsearch itself waits this long for the primary before it answers the creation.</summary>
    private static readonly TimeSpan PrimaryLimit = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    /// <param name="index">A name that no other run uses.</param>
    /// <param name="nodes">The cluster's nodes. In the middle of an upgrade they have different versions.</param>
    public static async Task CreateAsync(
        ElasticsearchClient client, string index, IReadOnlyList<NodeInfo> nodes, CancellationToken cancellation)
    {
        var tooNew = TooNewForPrimary(nodes);
        var settings = new JsonObject { ["index.number_of_shards"] = 1, ["index.number_of_replicas"] = 1 };
        if (tooNew is not []) settings[ExcludedNames] = string.Join(',', tooNew);

        try
        {
            await client.DefineAsync($"/{index}", new JsonObject { ["settings"] = settings }, cancellation);
        }
        catch (ElasticsearchException repeated) when (repeated.Type == "resource_already_exists_exception")
        {
            // The request was repeated, and its first attempt created the index. This answer has not waited for the primary.
            var wait = new Wait($"the primary of {index}", PrimaryLimit, Pause, client.Clock);
            await wait.UntilAsync(async () => await EveryCopy.CopiesAsync(client, index, cancellation) is not [], cancellation);
        }

        if (tooNew is []) return;

        // The primary has started by now. Its replica may go to any node.
        await client.DefineAsync($"/{index}/_settings", new JsonObject { [ExcludedNames] = null }, cancellation);
    }

    /// <summary>
    /// Returns the names of the nodes that are newer than all nodes of the other zones. Elasticsearch puts no replica
    /// on a node that is older than the primary's. So with its primary on one of these, a new index would never become
    /// green.
    /// </summary>
    public static IReadOnlyList<string> TooNewForPrimary(IReadOnlyList<NodeInfo> nodes)
    {
        var holders = nodes.Where(TakesNewIndices).ToList();
        return [.. holders.Where(IsTooNew).Select(node => node.Name)];

        bool IsTooNew(NodeInfo node)
        {
            var elsewhere = holders.Where(other => other.Zone != node.Zone).ToList();
            return elsewhere.Count > 0 && elsewhere.All(other => VersionOf(other) < VersionOf(node));
        }
    }

    private static bool TakesNewIndices(NodeInfo node) =>
        node.Roles.Contains("data") || node.Roles.Contains("data_content");

    private static ElasticsearchVersion VersionOf(NodeInfo node) => ElasticsearchVersion.Parse(node.Version);
}
