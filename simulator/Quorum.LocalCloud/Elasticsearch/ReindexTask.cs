using System.Text.Json.Nodes;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>The progress and the result of one <c>_reindex</c>. It is read and changed under the world's lock.</summary>
/// <param name="call">The call that started the task. Only its node and its caller are still valid after the response.</param>
internal sealed class ReindexTask(long number, RestCall call, ReindexRequest request, TimeSpan startedAt)
{
    public const string Action = "indices:data/write/reindex";

    public long Number => number;
    public RestCall Call => call;
    public ReindexRequest Request => request;
    public TimeSpan StartedAt => startedAt;
    public ElasticsearchNode Node => call.Node;
    public string NodeId { get; } = call.Node.Id;
    public string? ClusterUuid { get; } = call.Node.Cluster?.Uuid;
    public string Id => $"{NodeId}:{number}";

    /// <summary>The shards that the task reads, each with the node that keeps its point in time open.</summary>
    public List<(ShardGroup Shard, ElasticsearchNode Node)> Readers { get; } = [];

    public List<ReindexSlice> Slices { get; } = [];

    /// <summary>The indices that have received a document.</summary>
    public HashSet<IndexState> Written { get; } = [];

    /// <summary>The documents and shards that failed. They are part of a response, unlike <see cref="Error"/>.</summary>
    public List<JsonObject> Failures { get; } = [];

    public RestError? Error { get; set; }
    public TimeSpan? EndedAt { get; set; }

    /// <summary>A task ends with its node, and leaves no result.</summary>
    public bool IsRunning => EndedAt is null && Node.HttpOpen;

    /// <summary>With several slices, each is a child task. A single slice has the number of the task itself.</summary>
    public bool HasChildren => Slices.Count > 1;

    public bool IsCancelled { get; private set; }

    public void Cancel()
    {
        IsCancelled = true;
        foreach (var slice in Slices.Where(slice => !slice.HasEnded)) slice.IsCancelled = true;
    }

    /// <summary>Returns the task's counters. As in Elasticsearch, a parent counts only the slices that have ended.</summary>
    public JsonObject Status()
    {
        var status = StatusOf(HasChildren ? Slices.FindAll(slice => slice.HasEnded) : Slices);
        if (HasChildren) status["slices"] = new JsonArray([.. Slices.Select(slice => slice.HasEnded ? ChildStatus(slice) : null)]);
        return status;
    }

    public JsonObject ChildStatus(ReindexSlice slice)
    {
        var status = StatusOf([slice]);
        status.Insert(0, "slice_id", Slices.IndexOf(slice));
        return status;
    }

    public JsonObject Response()
    {
        var response = Status();
        response.Insert(0, "took", (long)(EndedAt!.Value - startedAt).TotalMilliseconds);
        response.Insert(1, "timed_out", false);
        response["failures"] = new JsonArray([.. Failures.Select(failure => failure.DeepClone())]);
        return response;
    }

    private static JsonObject StatusOf(List<ReindexSlice> slices)
    {
        var status = new JsonObject
        {
            ["total"] = slices.Sum(slice => slice.Documents.Count),
            ["updated"] = slices.Sum(slice => slice.Updated),
            ["created"] = slices.Sum(slice => slice.Created),
            ["deleted"] = 0,
            ["batches"] = slices.Sum(slice => slice.Batches),
            ["version_conflicts"] = slices.Sum(slice => slice.Conflicts),
            ["noops"] = 0,
            ["retries"] = new JsonObject { ["bulk"] = 0, ["search"] = 0 },
            ["throttled_millis"] = 0,
            ["requests_per_second"] = -1.0,
            ["throttled_until_millis"] = 0,
        };
        if (slices.Exists(slice => slice.IsCancelled)) status["canceled"] = "by user request";
        return status;
    }
}

/// <summary>A share of the documents that a <see cref="ReindexTask"/> copies. A failure ends only its own slice.</summary>
internal sealed class ReindexSlice(long number, List<Document> documents)
{
    public long Number => number;
    public List<Document> Documents => documents;

    /// <summary>How many of the documents have been written or rejected.</summary>
    public int Position { get; set; }

    public int Created { get; set; }
    public int Updated { get; set; }
    public int Conflicts { get; set; }
    public int Batches { get; set; }
    public bool HasFailed { get; set; }
    public bool IsCancelled { get; set; }
    public bool HasEnded { get; set; }
}
