using System.Text.Json.Nodes;

namespace Quorum.Base.Clients.Elasticsearch.Client;

// This part rolls over data streams and reads their retention periods.
internal sealed partial class ElasticsearchClient
{
    /// <returns>False when the new write index has not started in time.</returns>
    internal async Task<bool> RollOverAsync(string stream, CancellationToken cancellation)
    {
        var call = new ElasticsearchCall(HttpMethod.Post, $"/{Escape(stream)}/_rollover", MayRepeat: false) { Waits = BulkTimeout };
        var response = await SendAsync<JsonObject>(call, cancellation);
        return (bool?)response["shards_acknowledged"] == true;
    }

    /// <summary>Returns whether any node has a write to the index that is in progress or waiting for a shard.</summary>
    internal async Task<bool> HasWritesInProgressAsync(string index, CancellationToken cancellation)
    {
        // Request only shard-level bulk tasks, because the descriptions of other write tasks can contain document contents.
        var path = $"/_tasks?detailed=true&group_by=none&actions={Escape("indices:data/write/bulk[s]")}";
        var response = await GetAsync<JsonObject>(path, cancellation);

        var tasks = response["tasks"] as JsonArray ?? [];
        return tasks.Any(task => $"{task!["description"]}".Contains($"index[{index}]", StringComparison.Ordinal));
    }

    /// <summary>Returns each data stream as the cluster state has it, with its lifecycle and its options.</summary>
    internal async Task<JsonObject> StreamStatesAsync(CancellationToken cancellation)
    {
        var state = await GetAsync<JsonObject>("/_cluster/state/metadata?filter_path=metadata.data_stream", cancellation);
        return state["metadata"]?["data_stream"]?["data_stream"] as JsonObject ?? [];
    }

    /// <summary>
    /// Returns each data stream that has the data stream lifecycle enabled, with its retention period if one is set. A failure store has a
    /// lifecycle of its own, which is on by default, and is listed as <c>STREAM::failures</c>.
    /// </summary>
    internal async Task<Dictionary<string, string?>> StreamRetentionsAsync(CancellationToken cancellation)
    {
        var retentions = new Dictionary<string, string?>();
        foreach (var (name, stream) in await StreamStatesAsync(cancellation))
        {
            if (stream!["lifecycle"] is { } lifecycle && $"{lifecycle["enabled"]}" != "false")
                retentions[name] = lifecycle["data_retention"]?.ToString();

            var failureLifecycle = stream["options"]?["failure_store"]?["lifecycle"];
            if (stream["failure_indices"] is not null && $"{failureLifecycle?["enabled"]}" != "false")
                retentions[name + FailuresSelector] = failureLifecycle?["data_retention"]?.ToString();
        }

        return retentions;
    }
}
