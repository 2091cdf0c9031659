using System.Collections.Concurrent;
using Quorum.LocalCloud.Elasticsearch.Security;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

// The _tasks API. The only tasks that are modelled are copies by _reindex, and writes that wait for a shard.
internal sealed partial class Rest
{
    private const string ShardBulkAction = $"{Bulk}[s]";

    private readonly ConcurrentDictionary<long, WriteTask> _writeTasks = new();
    private long _lastTaskId;

    /// <param name="Shard">Returns the shard that the write goes to, or null before the first attempt to write.</param>
    private sealed record WriteTask(ElasticsearchNode Node, DateTimeOffset StartedAt, Func<ShardGroup?> Shard);

    private async Task<T> TrackWriteTaskAsync<T>(RestCall call, Func<ShardGroup?> shard, Task<T> pendingWrite)
    {
        var id = Interlocked.Increment(ref _lastTaskId);
        _writeTasks[id] = new(call.Node, world.Time.GetUtcNow(), shard);
        try
        {
            return await pendingWrite;
        }
        finally
        {
            _writeTasks.TryRemove(id, out _);
        }
    }

    private object ListTasks(RestCall call)
    {
        var actions = call.Query("actions") ?? "";
        var wantsReindex = actions.Contains("reindex", StringComparison.Ordinal) && Privileges.Matches(actions, ReindexTask.Action);
        if ((actions != ShardBulkAction && !wantsReindex) || call.Query("group_by") != "none")
            throw RestError.NotModelled(call, $"anything but group_by=none with actions={ShardBulkAction} or actions=*reindex");

        return wantsReindex ? ListReindexTasks(call) : ListWriteTasks(call);
    }

    private object ListWriteTasks(RestCall call)
    {
        var tasks =
            from task in _writeTasks
            let shard = task.Value.Shard()
            where shard is not null
            select new
            {
                node = task.Value.Node.Id,
                id = task.Key,
                type = "transport",
                action = ShardBulkAction,
                description = call.Flag("detailed") ? $"requests[1], index[{shard.Index.Name}][{shard.Number}]" : null,
                start_time_in_millis = task.Value.StartedAt.ToUnixTimeMilliseconds(),
                running_time_in_nanos = (long)(world.Time.GetUtcNow() - task.Value.StartedAt).TotalNanoseconds,
                cancellable = false,
                headers = new { },
            };
        return new { tasks };
    }

    private object ListReindexTasks(RestCall call)
    {
        var running = _reindexTasks.Where(task => task.IsRunning && model.Reach(call.Node, task.Node) && IsOfCluster(task, call));
        var tasks =
            from task in running
            from child in task.Slices.Where(slice => task.HasChildren && !slice.HasEnded).Prepend<ReindexSlice?>(null)
            select DescribeTask(task, child, call.Flag("detailed"));
        return new { tasks };
    }

    private object GetTask(RestCall call)
    {
        var (nodeId, number) = TaskIdOf(call);
        if (FindRunningTask(call, nodeId, number) is var (running, child))
            return new { completed = false, task = DescribeTask(running, child, isDetailed: true) };

        var ended = _reindexTasks.Find(task => task.Id == call["task"] && HasStoredResult(task) && IsOfCluster(task, call))
            ?? throw RestError.Missing(call.Node.Cluster?.NodeById(nodeId) is null
                ? $"task [{call["task"]}] belongs to the node [{nodeId}] which isn't part of the cluster and there is no record of the task"
                : $"task [{call["task"]}] isn't running and hasn't stored its results");
        return new
        {
            completed = true,
            task = DescribeTask(ended, child: null, isDetailed: true),
            response = ended.Error is null ? ended.Response() : null,
            error = ended.Error?.Inner(withRoot: false),
        };
    }

    /// <summary>The task ends before its next batch. One that is not running counts as a failure of its node, with status 200.</summary>
    private async Task<RestReply> CancelTaskAsync(RestCall call)
    {
        var (nodeId, number) = TaskIdOf(call);
        var reply = world.Do(() => RestReply.Of(Cancel(call, nodeId, number)));
        if (call.Flag("wait_for_completion"))
            await UntilAsync(call, () => FindRunningTask(call, nodeId, number) is null ? "ended" : null, Timeout.InfiniteTimeSpan);
        return reply;
    }

    private object Cancel(RestCall call, string nodeId, long number)
    {
        if (FindRunningTask(call, nodeId, number) is not var (task, child))
        {
            var cause = call.Node.Cluster?.NodeById(nodeId) is null
                ? new RestError(500, "no_such_node_exception", $"No such node [{nodeId}]", ("node_id", nodeId))
                : RestError.Missing($"task [{call["task"]}] is not found");
            var failure = new RestError(
                500, "failed_node_exception", $"Failed node [{nodeId}]", ("node_id", nodeId), ("caused_by", cause.Inner(withRoot: false)));
            return new { node_failures = new[] { failure.Inner(withRoot: false) }, nodes = new { } };
        }

        if (child is null) task.Cancel();
        else child.IsCancelled = true;
        var node = new
        {
            name = task.Node.Name,
            transport_address = Transport(task.Node),
            host = task.Node.Address,
            ip = Transport(task.Node),
            roles = task.Node.Roles.Names(),
            tasks = new Dictionary<string, object> { [call["task"]!] = DescribeTask(task, child, isDetailed: false) },
        };
        return new { nodes = new Dictionary<string, object> { [nodeId] = node } };
    }

    private static (string NodeId, long Number) TaskIdOf(RestCall call) =>
        call["task"]!.Split(':') is [var nodeId, var text] && long.TryParse(text, out var number)
            ? (nodeId, number)
            : throw RestError.Argument($"malformed task id {call["task"]}");

    private static bool IsOfCluster(ReindexTask task, RestCall call) => task.ClusterUuid == call.Node.Cluster?.Uuid;

    /// <returns>The task with this id, or the parent and the slice if the id is that of a child. Null if no such task runs.</returns>
    private (ReindexTask Task, ReindexSlice? Child)? FindRunningTask(RestCall call, string nodeId, long number)
    {
        if (_writeTasks.TryGetValue(number, out var write) && write.Node.Id == nodeId) throw RestError.NotModelled(call, "a write's task");

        foreach (var task in _reindexTasks.Where(task => task.IsRunning && task.NodeId == nodeId && IsOfCluster(task, call)))
        {
            // A node that has left the cluster may still run the task, but nobody can ask it.
            if (call.Node.Cluster?.NodeById(nodeId) is null) continue;
            if (task.Number == number) return (task, null);
            if (task.Slices.Find(slice => slice.Number == number && !slice.HasEnded) is { } child) return (task, child);
        }

        return null;
    }

    private object DescribeTask(ReindexTask task, ReindexSlice? child, bool isDetailed) => new
    {
        node = task.NodeId,
        id = child?.Number ?? task.Number,
        type = "transport",
        action = ReindexTask.Action,
        status = !isDetailed ? null : child is null ? task.Status() : task.ChildStatus(child),
        description = isDetailed ? task.Request.Description : null,
        start_time_in_millis = Millis(task.StartedAt),
        running_time_in_nanos = (long)((task.EndedAt ?? model.Now) - task.StartedAt).TotalNanoseconds,
        cancellable = true,
        cancelled = child?.IsCancelled ?? task.IsCancelled,
        parent_task_id = child is null ? null : task.Id,
        headers = new { },
    };
}
