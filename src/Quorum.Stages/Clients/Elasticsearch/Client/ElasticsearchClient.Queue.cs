namespace Quorum.Elasticsearch;

// This part reads the master's pending tasks, as far as the privileges of Quorum's users allow.
public sealed partial class ElasticsearchClient
{
    /// <summary>
    /// Derives the oldest pending task from the cluster health. The pending tasks API is not used, because its privilege also allows
    /// listing running tasks, which can expose documents.
    /// </summary>
    /// <returns>The task that has waited longest, or an empty list if no task is pending.</returns>
    internal async Task<IReadOnlyList<PendingTask>> OldestPendingTaskAsync(CancellationToken cancellation)
    {
        var queue = await GetAsync<WireQueue>("/_cluster/health", cancellation);
        if (queue.NumberOfPendingTasks == 0) return [];

        var waited = TimeSpan.FromMilliseconds(queue.TaskMaxWaitingInQueueMillis);
        return [new PendingTask($"the oldest of {queue.NumberOfPendingTasks} in the queue", waited)];
    }

    private sealed record WireQueue(int NumberOfPendingTasks, long TaskMaxWaitingInQueueMillis);
}
