namespace Quorum.Elasticsearch;

// This part reads the master's queue, as far as Quorum's own users may see it.
public sealed partial class ElasticsearchClient
{
    /// <summary>
    /// Reads the cluster's health, not the queue itself. The right to the queue includes the running tasks, which show
    /// documents.
    /// </summary>
    /// <returns>The task that has waited longest; nothing when the queue is empty.</returns>
    internal async Task<IReadOnlyList<PendingTask>> OldestPendingTaskAsync(CancellationToken cancellation)
    {
        var queue = await GetAsync<WireQueue>("/_cluster/health", cancellation);
        if (queue.NumberOfPendingTasks == 0) return [];

        var waited = TimeSpan.FromMilliseconds(queue.TaskMaxWaitingInQueueMillis);
        return [new PendingTask($"the oldest of {queue.NumberOfPendingTasks} in the queue", waited)];
    }

    private sealed record WireQueue(int NumberOfPendingTasks, long TaskMaxWaitingInQueueMillis);
}
