using System.Text.Json.Nodes;

namespace Quorum.Elasticsearch;

// The master's queue, as far as Quorum's own users may see it.
public sealed partial class ElasticsearchClient
{
    /// <summary>
    /// Reads the cluster's health, not the queue itself. The right to the queue includes the running tasks, which show documents.
    /// </summary>
    /// <returns>The task that has waited longest; nothing when the queue is empty.</returns>
    internal async Task<IReadOnlyList<PendingTask>> OldestPendingTaskAsync(CancellationToken cancellation)
    {
        var health = await GetAsync<JsonObject>("/_cluster/health", cancellation);
        var count = (int)health["number_of_pending_tasks"]!;
        if (count == 0) return [];

        var waited = TimeSpan.FromMilliseconds((long)health["task_max_waiting_in_queue_millis"]!);
        return [new PendingTask($"the oldest of {count} in the queue", waited)];
    }
}
