using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Quorum.Base.Clients.Elasticsearch.Client;

// Indices, their shards and documents. Writes of documents are never repeated here: the caller decides what to do when an answer is lost.
internal sealed partial class ElasticsearchClient
{
    /// <summary>How long Elasticsearch waits for a new index's primary shards to start before it responds.</summary>
    internal static readonly TimeSpan PrimaryStartTime = TimeSpan.FromSeconds(30);

    /// <summary>Every copy of every shard, in the order index, shard, primary first, node.</summary>
    public Task<IReadOnlyList<ShardCopy>> ShardsAsync(CancellationToken cancellation) => CopiesAtAsync("/_cat/shards", cancellation);

    /// <summary>The copies of these indices. An index that is not there has none.</summary>
    internal async Task<IReadOnlyList<ShardCopy>> ShardsOfAsync(IReadOnlyCollection<string> indices, CancellationToken cancellation)
    {
        try
        {
            if (InBatches(indices).ToList() is [var names]) return await CopiesAtAsync($"/_cat/shards/{Escape(names)}", cancellation);
        }
        catch (ElasticsearchException one) when (one.Status is HttpStatusCode.NotFound or HttpStatusCode.BadRequest)
        {
            // One that is missing or closed fails the question for all of them.
        }

        return [.. (await ShardsAsync(cancellation)).Where(copy => indices.Contains(copy.Index))];
    }

    /// <summary>Counts all indices in one request, but roughly: nested documents count, and those that await a refresh do not.</summary>
    internal async Task<Dictionary<string, long>> RoughCountsAsync(CancellationToken cancellation)
    {
        var copies = await GetAsync<List<WireDocuments>>("/_cat/shards?format=json&h=index,prirep,docs", cancellation);
        var primaries = copies.Where(copy => copy.Prirep == "p");
        return primaries.AggregateBy(copy => copy.Index, 0L, (sum, copy) => sum + (copy.Docs ?? 0)).ToDictionary();
    }

    private async Task<IReadOnlyList<ShardCopy>> CopiesAtAsync(string path, CancellationToken cancellation)
    {
        const string columns = "index,shard,prirep,state,node,id,unassigned.reason";
        var wire = await GetAsync<List<WireShard>>($"{path}?format=json&h={columns}", cancellation);
        return
        [
            // While a copy relocates, the node reads "es-a1 -> 10.0.1.5 <id> es-b1".
            .. wire.Select(copy => new ShardCopy(
                    copy.Index, copy.Shard, copy.Prirep == "p", copy.State, copy.Node?.Split(" -> ", 2)[0], copy.Id, copy.Reason)
                {
                    TargetName = copy.Node?.Split(' ') is [_, "->", .., var target] ? target : null,
                })
                .OrderBy(copy => copy.Index, StringComparer.Ordinal)
                .ThenBy(copy => copy.Shard)
                .ThenByDescending(copy => copy.Primary)
                .ThenBy(copy => copy.NodeName, StringComparer.Ordinal),
        ];
    }

    /// <summary>Deletes the index if it exists.</summary>
    public Task DeleteIndexAsync(string index, CancellationToken cancellation) => DeleteAsync($"/{Escape(index)}", cancellation);

    /// <summary>Deletes those of the indices that exist, many with each request.</summary>
    internal async Task DeleteIndicesAsync(IEnumerable<string> indices, CancellationToken cancellation)
    {
        // By default, Elasticsearch deletes none of the indices if one of them is missing.
        foreach (var batch in InBatches(indices)) await DeleteAsync($"/{Escape(batch)}?ignore_unavailable=true", cancellation);
    }

    /// <summary>Blocks writing and deleting documents of the index. The index itself can still be deleted.</summary>
    public Task BlockWritesAsync(string index, CancellationToken cancellation) =>
        ChangeAsync(HttpMethod.Put, $"/{Escape(index)}/_settings", new JsonObject { ["index.blocks.write"] = true }, cancellation);

    public Task RefreshAsync(string index, CancellationToken cancellation) =>
        ChangeAsync(HttpMethod.Post, $"/{Escape(index)}/_refresh", null, cancellation);

    /// <summary>Creates a document; fails with 409 when the id is taken.</summary>
    /// <param name="source">JSON text.</param>
    public Task CreateDocumentAsync(string index, string id, string source, CancellationToken cancellation) => _transport.SendAsync(
        new ElasticsearchCall(HttpMethod.Put, $"/{Escape(index)}/_create/{Escape(id)}", MayRepeat: false)
        {
            Body = Encoding.UTF8.GetBytes(source),
            // The write is acknowledged although a replica failed: that copy is no longer in sync.
            ReadsItself = [PartialResponse.Shards],
        },
        cancellation);

    internal Task DeleteDocumentAsync(string index, string id, bool refresh, CancellationToken cancellation) =>
        DeleteAsync($"/{Escape(index)}/_doc/{Escape(id)}{Refresh(refresh)}", cancellation);

    /// <summary>
    /// Reads from any copy. It does not retry, because the write proof's readers must turn to another node at once, as an application's
    /// client does. A pause before a retry would count as a client's wait.
    /// </summary>
    public async Task<FoundDocument> GetDocumentAsync(string index, string id, CancellationToken cancellation)
    {
        var call = new ElasticsearchCall(HttpMethod.Get, $"/{Escape(index)}/_doc/{Escape(id)}", MayRepeat: false);
        var found = await SendAsync<JsonObject>(call with { Accepts = [HttpStatusCode.NotFound] }, cancellation);
        // A missing document and a missing index are both 404; only the latter has an error.
        if (found["error"] is { } error)
            throw new ElasticsearchException(
                $"GET /{index}/_doc/{id}", Nodes[0], HttpStatusCode.NotFound, $"{error["type"]}", $"{error["reason"]}");
        return found.Deserialize<FoundDocument>(Format)!;
    }

    /// <summary>Reads many documents from the copies on one node. Fails when these cannot answer.</summary>
    public async Task<IReadOnlyList<FoundDocument>> GetDocumentsAsync(
        string index, IEnumerable<string> ids, string nodeId, CancellationToken cancellation)
    {
        var call = new ElasticsearchCall(HttpMethod.Post, $"/{Escape(index)}/_mget?{OnNode(nodeId)}&realtime=false")
        {
            Body = Json(new JsonObject { ["ids"] = new JsonArray([.. ids.Select(id => (JsonNode)id)]) }),
        };
        var found = (await SendAsync<Dictionary<string, List<FoundDocument>>>(call, cancellation))["docs"];
        // The call may answer 200 although one document's shard failed: then the document is unreadable, not missing.
        if (found.Find(document => document.Error is not null) is { Error: { } error } failed)
            throw new ElasticsearchException(
                call.Name, Nodes[0], HttpStatusCode.OK, error.Type ?? "error", $"document {failed.Id}: {error.Reason}");
        return found;
    }

    /// <summary>Creates many documents.</summary>
    /// <returns>For each its id, and why it was refused; null when it was not.</returns>
    public async Task<IReadOnlyList<(string Id, string? Refusal)>> BulkCreateAsync(
        string index, IEnumerable<KeyValuePair<string, string>> documents, CancellationToken cancellation, bool refresh = false)
    {
        var lines = documents.Select(document =>
            $"{new JsonObject { ["create"] = new JsonObject { ["_id"] = document.Key } }.ToJsonString()}\n{document.Value}\n");
        var call = new ElasticsearchCall(HttpMethod.Post, $"/{Escape(index)}/_bulk{Refresh(refresh)}", MayRepeat: false)
        {
            Body = Encoding.UTF8.GetBytes(string.Concat(lines)),
            ContentType = "application/x-ndjson",
            ReadsItself = [PartialResponse.Errors],
        };
        var answer = await SendAsync<JsonObject>(call, cancellation);
        return
        [
            .. from item in answer["items"]!.AsArray()
               let created = item["create"]!
               let error = created["error"]
               select ((string)created["_id"]!,
                   (int)created["status"]! < 300 ? null : $"{created["status"]} {error?["type"]}: {error?["reason"]}"),
        ];
    }

    /// <summary>Searches the copies on one node.</summary>
    /// <returns>Number of hits, at most <paramref name="size"/>.</returns>
    public async Task<int> SearchAsync(
        string index, string field, string value, int size, string nodeId, CancellationToken cancellation)
    {
        var query = new JsonObject { ["size"] = size, ["query"] = new JsonObject { ["match"] = new JsonObject { [field] = value } } };
        return (await PageAsync(new(HttpMethod.Post, $"/{Escape(index)}/_search?{OnNode(nodeId)}") { Body = Json(query) }, cancellation))
            .Hits!.Hits.Count;
    }

    public async Task<long> CountAsync(string index, CancellationToken cancellation) =>
        (await PageAsync(new(HttpMethod.Get, $"/{Escape(index)}/_count"), cancellation)).Count;

    private static string Refresh(bool refresh) => refresh ? "?refresh=true" : "";

    private static string OnNode(string nodeId) => $"preference={Escape($"_only_nodes:{nodeId}")}";

    private Task<WirePage> PageAsync(ElasticsearchCall call, CancellationToken cancellation) => SendAsync<WirePage>(call, cancellation);

    private sealed record WireShard(
        string Index, int Shard, string Prirep, ShardState State, string? Node = null, string? Id = null,
        [property: JsonPropertyName("unassigned.reason")] string? Reason = null);

    private sealed record WireDocuments(string Index, string Prirep, long? Docs = null);

    private sealed record WirePage(
        WireHits? Hits = null, long Count = 0, [property: JsonPropertyName("_scroll_id")] string? ScrollId = null);

    private sealed record WireHits(List<FoundDocument> Hits);

    private sealed record WireSearched(int Total, int Failed);
}
