using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Quorum.Clients.Elasticsearch;

namespace Quorum.Elasticsearch;

// This part gives up a lost shard of an index, and fills it again.
public sealed partial class ElasticsearchClient
{
    private const int CopiedAtOnce = 500;

    private static readonly TimeSpan BulkTime = TimeSpan.FromSeconds(60);

    /// <returns>
    /// Why the shard may still get its primary back. It is null when no node has a readable copy, not even an old one.
    /// </returns>
    internal async Task<string?> WhyNotLostAsync(string index, int shard, CancellationToken cancellation)
    {
        var said = await ExplainAsync(index, shard, primary: true, cancellation);
        if ($"{said["can_allocate"]}" != "no_valid_shard_copy")
            return $"{said["allocate_explanation"] ?? "it has a primary again"}";

        var nodes = said["node_allocation_decisions"] as JsonArray ?? [];
        var holder = nodes.FirstOrDefault(node => IsReadableCopy(node!["store"]));
        if (holder is null) return null;

        return $"{holder["node_name"]} has an outdated copy, which may be newer than the snapshot";
    }

    private static bool IsReadableCopy(JsonNode? store) =>
        store?["allocation_id"] is not null && store["store_exception"] is null;

    /// <summary>Starts a lost shard again without documents. A copy that comes back afterwards is deleted.</summary>
    internal async Task AllocateEmptyPrimaryAsync(string index, int shard, string node, CancellationToken cancellation)
    {
        var allocation = new JsonObject
        {
            ["index"] = index,
            ["shard"] = shard,
            ["node"] = node,
            ["accept_data_loss"] = true,
        };
        var command = new JsonObject { ["allocate_empty_primary"] = allocation };
        var body = new JsonObject { ["commands"] = new JsonArray(command) };

        var path = await ReroutePathAsync(cancellation);
        await _transport.SendAsync(new(HttpMethod.Post, path, MayRepeat: false) { Body = Json(body) }, cancellation);
    }

    /// <summary>
    /// Versions before 9 answer a reroute with the whole cluster state, which the filter leaves out. Version 8 also
    /// logs the request as deprecated unless it has <c>metric=none</c>, a parameter that version 9 no longer needs.
    /// </summary>
    private async Task<string> ReroutePathAsync(CancellationToken cancellation)
    {
        const string path = "/_cluster/reroute?filter_path=acknowledged";
        var root = await GetAsync<JsonObject>("/", cancellation);
        var isVersion8 = $"{root["version"]?["number"]}".StartsWith("8.", StringComparison.Ordinal);
        return isVersion8 ? $"{path}&metric=none" : path;
    }

    internal async Task<long> CountInAsync(string index, IEnumerable<int> shards, CancellationToken cancellation)
    {
        var page = await PageAsync(new(HttpMethod.Get, $"/{Escape(index)}/_count?{InShards(shards)}"), cancellation);
        return page.Count;
    }

    internal IAsyncEnumerable<FoundDocument[]> PagesInAsync(
        string index, IEnumerable<int> shards, CancellationToken cancellation) =>
        ScrollAsync(index, $"&{InShards(shards)}", CopiedAtOnce, cancellation).Chunk(CopiedAtOnce);

    /// <summary>
    /// Creates the documents as they were read. It skips one whose id is taken, because the existing document is newer.
    /// </summary>
    internal async Task CreateMissingAsync(
        string index, IEnumerable<FoundDocument> documents, CancellationToken cancellation)
    {
        // No pipeline runs, because the index's default pipeline has already run on these documents.
        var call = new ElasticsearchCall(HttpMethod.Post, $"/{Escape(index)}/_bulk?pipeline=_none")
        {
            Body = BulkCreateBody(documents),
            ContentType = "application/x-ndjson",
            Waits = BulkTime,
            ReadsItself = [PartialAnswer.Errors],
        };
        var answer = await SendAsync<JsonObject>(call, cancellation);

        var items = answer["items"]!.AsArray().Select(item => item!["create"]!);
        var refused = items.FirstOrDefault(item => (int)item["status"]! is >= 300 and not (int)HttpStatusCode.Conflict);
        if (refused is null) return;

        // The reason is left out, because it may quote the document.
        var status = (HttpStatusCode)(int)refused["status"]!;
        var type = $"{refused["error"]?["type"]}";
        throw new ElasticsearchException(call.Name, Nodes[0], status, type, "a document was refused");
    }

    private static byte[] BulkCreateBody(IEnumerable<FoundDocument> documents)
    {
        var lines = new StringBuilder();
        foreach (var document in documents)
        {
            var head = new JsonObject { ["_id"] = document.Id };
            if (document.Routing is { } routing) head["routing"] = routing;
            var action = new JsonObject { ["create"] = head };

            // In JSON, a line break can only stand between values, so a space can replace it.
            var source = document.Text.Replace('\n', ' ').Replace('\r', ' ');

            lines.Append(action.ToJsonString()).Append('\n');
            lines.Append(source).Append('\n');
        }

        return Encoding.UTF8.GetBytes(lines.ToString());
    }

    private static string InShards(IEnumerable<int> shards)
    {
        var preference = $"_shards:{string.Join(',', shards)}";
        return $"preference={Escape(preference)}";
    }
}
