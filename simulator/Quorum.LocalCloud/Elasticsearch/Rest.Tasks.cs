using System.Collections.Concurrent;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

// The _tasks API. The only tasks that are modelled are writes that wait for a shard.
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
        if (call.Query("actions") != ShardBulkAction || call.Query("group_by") != "none")
            throw RestError.NotModelled(call, $"anything but actions={ShardBulkAction}&group_by=none");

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
}
