namespace Quorum.Base.Clients.Elasticsearch.Client;

// This part reads the master's task queue for users who may not call the pending tasks API.
internal sealed partial class ElasticsearchClient
{
    /// <summary>
    /// Reads the age of the oldest pending task from the cluster health. This is a fallback for users who may not call the pending tasks
    /// API. Quorum withholds that privilege because it also allows listing running tasks, which can expose documents.
    /// </summary>
    /// <returns>The task that has waited longest, or an empty list if no task is pending.</returns>
    internal async Task<IReadOnlyList<PendingTask>> OldestPendingTaskAsync(CancellationToken cancellation)
    {
        var queue = await GetAsync<WireQueue>("/_cluster/health", cancellation);
        if (queue.NumberOfPendingTasks == 0) return [];

        var waited = TimeSpan.FromMilliseconds(queue.TaskMaxWaitingInQueueMillis);
        return [new PendingTask($"that has waited longest (of {queue.NumberOfPendingTasks} pending)", waited)];
    }

    private sealed record WireQueue(int NumberOfPendingTasks, long TaskMaxWaitingInQueueMillis);
}
