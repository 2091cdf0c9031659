using System.Net;
using System.Text;
using System.Text.Json.Nodes;

namespace Quorum.Elasticsearch;

// Single shards of an index: giving a lost one up, and filling it again.
public sealed partial class ElasticsearchClient
{
    private const int CopiedAtOnce = 500;

    private static readonly TimeSpan BulkTime = TimeSpan.FromSeconds(60);

    /// <returns>Why the shard may still get its primary back; null when no node has a readable copy of it, not even an old one.</returns>
    internal async Task<string?> WhyNotLostAsync(string index, int shard, CancellationToken cancellation)
    {
        var said = await ExplainAsync(index, shard, primary: true, cancellation);
        if ($"{said["can_allocate"]}" != "no_valid_shard_copy") return $"{said["allocate_explanation"] ?? "it has a primary again"}";
        return (said["node_allocation_decisions"] as JsonArray ?? [])
            .Where(node => node!["store"] is { } store && store["allocation_id"] is not null && store["store_exception"] is null)
            .Select(node => $"{node!["node_name"]} has an outdated copy, which may be newer than the snapshot").FirstOrDefault();
    }

    /// <summary>Starts a lost shard again without documents. A copy that comes back afterwards is deleted.</summary>
    internal Task AllocateEmptyPrimaryAsync(string index, int shard, string node, CancellationToken cancellation)
    {
        var command = new JsonObject { ["index"] = index, ["shard"] = shard, ["node"] = node, ["accept_data_loss"] = true };
        var body = new JsonObject { ["commands"] = new JsonArray(new JsonObject { ["allocate_empty_primary"] = command }) };
        return _transport.SendAsync(
            new(HttpMethod.Post, "/_cluster/reroute?filter_path=acknowledged", MayRepeat: false) { Body = Json(body) }, cancellation);
    }

    internal async Task<long> CountInAsync(string index, IEnumerable<int> shards, CancellationToken cancellation) =>
        (await PageAsync(new(HttpMethod.Get, $"/{Escape(index)}/_count?{InShards(shards)}"), cancellation)).Count;

    internal IAsyncEnumerable<FoundDocument[]> PagesInAsync(string index, IEnumerable<int> shards, CancellationToken cancellation) =>
        ScrollAsync(index, $"&{InShards(shards)}", CopiedAtOnce, cancellation).Chunk(CopiedAtOnce);

    /// <summary>Creates the documents as they were read. One whose id is taken is left out: the other is newer.</summary>
    internal async Task CreateMissingAsync(string index, IEnumerable<FoundDocument> documents, CancellationToken cancellation)
    {
        var lines = new StringBuilder();
        foreach (var document in documents)
        {
            var head = new JsonObject { ["_id"] = document.Id };
            if (document.Routing is { } routing) head["routing"] = routing;
            // In JSON, a line break can only stand between values.
            var source = document.Text.Replace('\n', ' ').Replace('\r', ' ');
            lines.Append(new JsonObject { ["create"] = head }.ToJsonString()).Append('\n').Append(source).Append('\n');
        }
        // The index's default pipeline has run on them once.
        var call = new ElasticsearchCall(HttpMethod.Post, $"/{Escape(index)}/_bulk?pipeline=_none")
        {
            Body = Encoding.UTF8.GetBytes($"{lines}"),
            ContentType = "application/x-ndjson",
            Waits = BulkTime,
            ReadsItself = [PartialAnswer.Errors],
        };
        var items = (await SendAsync<JsonObject>(call, cancellation))["items"]!.AsArray().Select(item => item!["create"]!);
        // The reason is left out, because it may quote the document.
        if (items.FirstOrDefault(item => (int)item["status"]! is >= 300 and not (int)HttpStatusCode.Conflict) is { } refused)
            throw new ElasticsearchException(
                call.Name, Nodes[0], (HttpStatusCode)(int)refused["status"]!, $"{refused["error"]?["type"]}", "a document was refused");
    }

    private static string InShards(IEnumerable<int> shards) => $"preference={Escape($"_shards:{string.Join(',', shards)}")}";
}
