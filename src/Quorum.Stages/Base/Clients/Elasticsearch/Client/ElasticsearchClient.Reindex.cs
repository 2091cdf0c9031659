using System.Net;
using System.Text.Json.Nodes;

namespace Quorum.Base.Clients.Elasticsearch.Client;

/// <param name="Failure">The type of the first failure, or null. Its reason is never requested, because it can quote a document.</param>
internal sealed record ReindexState(bool IsComplete, string? Failure);

// This part creates a declared index, and copies it into a new one.
internal sealed partial class ElasticsearchClient
{
    /// <summary>Creates the index unless it exists, as it does if the response to an earlier attempt was lost.</summary>
    /// <param name="waits">Whether to wait for the primaries.</param>
    internal async Task CreateIndexAsync(string index, JsonObject body, CancellationToken cancellation, bool waits = true)
    {
        try
        {
            var path = $"/{Escape(index)}{(waits ? "" : "?wait_for_active_shards=0")}";
            await ChangeAsync(HttpMethod.Put, path, body, cancellation, PrimaryStartTime);
        }
        catch (ElasticsearchException failure) when (failure.Type == "resource_already_exists_exception")
        {
            // The caller reads what the index is like.
        }
    }

    /// <summary>Blocks writes, and returns only when the writes that were under way have ended.</summary>
    internal Task AddWriteBlockAsync(string index, CancellationToken cancellation) =>
        ChangeAsync(HttpMethod.Put, $"/{Escape(index)}/_block/write", body: null, cancellation, BulkTimeout);

    /// <summary>Starts to copy the documents with their versions, and without the default pipeline. It is never repeated.</summary>
    /// <param name="batchSize">The documents per batch. It is lowered to the number that a search of the source may return.</param>
    /// <returns>The task's id.</returns>
    internal async Task<string> StartReindexAsync(IndexSettings source, string target, int batchSize, CancellationToken cancellation)
    {
        var size = int.TryParse(source["index.max_result_window"], out var limit) ? Math.Min(batchSize, limit) : batchSize;
        var body = new JsonObject
        {
            ["source"] = new JsonObject { ["index"] = source.Name, ["size"] = size },
            ["dest"] = new JsonObject { ["index"] = target, ["version_type"] = "external", ["pipeline"] = "_none" },
        };

        // "auto" means a slice per shard. More slices would have to filter the shard by id, which is slow in a large one.
        const string path = "/_reindex?wait_for_completion=false&refresh=true&slices=auto";
        return (await SendAsync<WireStartedTask>(new(HttpMethod.Post, path, MayRepeat: false) { Body = Json(body) }, cancellation)).Task;
    }

    internal async Task<ReindexState> ReindexStateAsync(string task, CancellationToken cancellation)
    {
        const string fields = "completed,error.type,response.canceled,response.timed_out,response.failures.*.type";
        var state = await GetAsync<JsonObject>($"/_tasks/{Escape(task)}?filter_path={fields}", cancellation);
        var response = state["response"];
        var first = (response?["failures"] as JsonArray)?.FirstOrDefault();
        var hasStopped = response?["canceled"] is not null || $"{response?["timed_out"]}" == "true";
        var failure = (state["error"] ?? first?["cause"] ?? first?["reason"])?["type"]?.ToString();
        return new($"{state["completed"]}" == "true", failure ?? (hasStopped ? "a cancellation or a timeout" : null));
    }

    /// <summary>
    /// Asks each task that copies into the index to stop. They are found by their description, because an id can get lost.
    /// </summary>
    /// <returns>The number of tasks that were still running.</returns>
    internal async Task<int> CancelReindexAsync(string target, CancellationToken cancellation)
    {
        var listing = await GetAsync<WireTasks>("/_tasks?actions=*reindex&detailed=true&group_by=none", cancellation);
        var tasks = listing.Tasks.FindAll(task => task.Description.Contains($" to [{target}]", StringComparison.Ordinal));
        foreach (var task in tasks)
        {
            // A task may end by itself meanwhile. The caller lists them again.
            var call = new ElasticsearchCall(HttpMethod.Post, $"/_tasks/{Escape($"{task.Node}:{task.Id}")}/_cancel");
            call = call with { Accepts = [HttpStatusCode.NotFound], ReadsItself = ["node_failures", "task_failures"] };
            await _transport.SendAsync(call, cancellation);
        }

        return tasks.Count;
    }

    private sealed record WireStartedTask(string Task);

    private sealed record WireTasks(List<WireRunningTask> Tasks);

    private sealed record WireRunningTask(string Node, long Id, string Description = "");
}
