using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Quorum.Base.Clients.Elasticsearch.Client;

// This part repairs an index that has lost shards.
internal sealed partial class ElasticsearchClient
{

    private static readonly TimeSpan BulkTimeout = TimeSpan.FromSeconds(60);

    internal async Task<PrimaryDiagnosis> DiagnosePrimaryAsync(string index, int shard, CancellationToken cancellation)
    {
        var explanation = await ExplainAsync(index, shard, primary: true, cancellation);
        var canAllocate = $"{explanation["can_allocate"]}";
        return new(
            shard,
            IsLost: canAllocate == "no_valid_shard_copy",
            IsUndecided: canAllocate is "" or "yes" or "awaiting_info" or "throttled",
            StaleCopyNode: NodeWithReadableCopy(explanation),
            Why: $"{explanation["allocate_explanation"] ?? "it has a primary again"}");
    }

    /// <summary>Returns true if the shard's replica is only waiting for other recoveries to finish.</summary>
    internal async Task<bool> IsReplicaThrottledAsync(string index, int shard, CancellationToken cancellation) =>
        $"{(await ExplainAsync(index, shard, primary: false, cancellation))["can_allocate"]}" == "throttled";

    /// <summary>
    /// Returns true if some node can accept the shard's replica. The replica may still be unassigned, because it waits for the particular
    /// node that the shard balancer has chosen.
    /// </summary>
    internal async Task<bool> CanAllocateReplicaAsync(string index, int shard, CancellationToken cancellation) =>
        $"{(await ExplainAsync(index, shard, primary: false, cancellation))["can_allocate"]}" is "throttled" or "yes";

    /// <returns>The name of a node that has a readable copy of the shard, or null if there is none.</returns>
    private static string? NodeWithReadableCopy(JsonObject explanation)
    {
        var holder = DecisionsOf(explanation).FirstOrDefault(node => IsReadableCopy(node!["store"]));
        return holder?["node_name"]?.ToString();
    }

    private static bool IsReadableCopy(JsonNode? store) =>
        store?["allocation_id"] is not null && store["store_exception"] is null;

    /// <summary>
    /// Returns the path of a reroute request. It has a <c>filter_path</c>, because versions before 9 would otherwise return the entire
    /// cluster state. For version 8, it also has <c>metric=none</c> to avoid a deprecation warning.
    /// </summary>
    private async Task<string> ReroutePathAsync(CancellationToken cancellation)
    {
        const string path = "/_cluster/reroute?filter_path=acknowledged";
        var root = await GetAsync<JsonObject>("/", cancellation);
        var isVersion8 = $"{root["version"]?["number"]}".StartsWith("8.", StringComparison.Ordinal);
        return isVersion8 ? $"{path}&metric=none" : path;
    }

    internal async Task<IndexDefinition> DefinitionOfAsync(string index, CancellationToken cancellation)
    {
        var path = $"/{Escape(index)}?flat_settings=true";
        var byName = await GetAsync<Dictionary<string, IndexDefinition>>(path, cancellation);
        return byName[index];
    }

    internal Task PutMappingsAsync(string index, JsonObject mappings, CancellationToken cancellation) =>
        ChangeAsync(HttpMethod.Put, $"/{Escape(index)}/_mapping", mappings, cancellation);

    internal Task AllowWritesAsync(string index, CancellationToken cancellation)
    {
        var withoutBlock = new JsonObject { ["index.blocks.write"] = null };
        return ChangeAsync(HttpMethod.Put, $"/{Escape(index)}/_settings", withoutBlock, cancellation);
    }

    /// <summary>Opens the index without waiting for its shards to start, because a lost shard would never start.</summary>
    internal Task OpenIndexAsync(string index, CancellationToken cancellation) =>
        ChangeAsync(HttpMethod.Post, $"/{Escape(index)}/_open?wait_for_active_shards=0", null, cancellation);

    /// <summary>Closes the index without waiting for active shards, because a lost shard would never become active.</summary>
    internal Task CloseIndexAsync(string index, CancellationToken cancellation) =>
        ChangeAsync(HttpMethod.Post, $"/{Escape(index)}/_close?wait_for_active_shards=0", null, cancellation, BulkTimeout);

    /// <summary>Starts the restore, and does not wait for it.</summary>
    internal Task RestoreIndexAsync(
        string repository, string snapshot, IndexRestoreRequest restoreRequest, CancellationToken cancellation)
    {
        var body = new JsonObject
        {
            ["indices"] = new JsonArray(restoreRequest.Name),
            ["feature_states"] = new JsonArray("none"),
            ["include_global_state"] = false,
            ["include_aliases"] = false,
            ["partial"] = restoreRequest.IsPartial,
            ["rename_pattern"] = "^(.+)$",
            ["rename_replacement"] = restoreRequest.TargetName.Replace("$", @"\$", StringComparison.Ordinal),
            ["index_settings"] = restoreRequest.Settings.DeepClone(),
            ["ignore_index_settings"] = JsonSerializer.SerializeToNode(restoreRequest.IgnoredSettings),
        };
        return SendRestoreAsync(repository, snapshot, body, cancellation);
    }

    /// <summary>Refreshes a red index. The timeout is long because Elasticsearch waits a minute for a missing primary.</summary>
    internal Task RefreshRedIndexAsync(string index, CancellationToken cancellation) =>
        ChangeAsync(HttpMethod.Post, $"/{Escape(index)}/_refresh", null, cancellation, TimeSpan.FromMinutes(2));

    /// <summary>Returns the refresh count of each assigned copy, by shard and node. The count is null if the node reports none.</summary>
    internal async Task<Dictionary<string, long?>> RefreshCountsAsync(string index, CancellationToken cancellation)
    {
        var path = $"/_cat/shards/{Escape(index)}?format=json&h=shard,id,refresh.external_total";
        var copies = await GetAsync<List<WireRefreshes>>(path, cancellation);
        var assigned = copies.Where(copy => copy.Id is not null);
        return assigned.ToDictionary(copy => $"{copy.Shard} {copy.Id}", copy => copy.Count);
    }

    internal async Task<long> CountInShardsAsync(string index, IEnumerable<int> shards, CancellationToken cancellation)
    {
        var page = await PageAsync(new(HttpMethod.Get, $"/{Escape(index)}/_count?{DocumentQuery.Preference(shards)}"), cancellation);
        return page.Count;
    }

    /// <summary>Writes the documents as they were read, with their routing and version.</summary>
    internal async Task CopyDocumentsAsync(
        string index, IEnumerable<FoundDocument> documents, CancellationToken cancellation)
    {
        // No pipeline runs, because the index's pipelines have already run on these documents.
        var call = new ElasticsearchCall(HttpMethod.Post, $"/{Escape(index)}/_bulk?pipeline=_none")
        {
            Body = BulkCopyBody(documents),
            ContentType = "application/x-ndjson",
            Waits = BulkTimeout,
            ReadsItself = [PartialResponse.Errors],
        };
        var response = await SendAsync<JsonObject>(call, cancellation);

        // A version conflict is ignored. It means that an earlier attempt has already written the document.
        var items = response["items"]!.AsArray().Select(item => item!["index"]!);
        var refused = items.FirstOrDefault(item => (int)item["status"]! is >= 300 and not (int)HttpStatusCode.Conflict);
        if (refused is null) return;

        // Elasticsearch's error reason is omitted because it may quote the document.
        var status = (HttpStatusCode)(int)refused["status"]!;
        var type = $"{refused["error"]?["type"]}";
        throw new ElasticsearchException(
            call.Name, Nodes[0], status, type,
            "Quorum was reindexing the documents of a lost shard, and one of them was rejected. "
                + "Elasticsearch's reason is hidden, because it may quote the document");
    }

    private static byte[] BulkCopyBody(IEnumerable<FoundDocument> documents)
    {
        var lines = new StringBuilder();
        foreach (var document in documents)
        {
            var metadata = new JsonObject
            {
                ["_id"] = document.Id,
                ["version"] = document.Version,
                ["version_type"] = "external",
            };
            if (document.Routing is { } routing) metadata["routing"] = routing;
            var action = new JsonObject { ["index"] = metadata };

            lines.Append(action.ToJsonString()).Append('\n');
            lines.Append(document.OneLine).Append('\n');
        }

        return Encoding.UTF8.GetBytes(lines.ToString());
    }

    private sealed record WireRefreshes(
        string Shard, string? Id, [property: JsonPropertyName("refresh.external_total")] long? Count);
}
