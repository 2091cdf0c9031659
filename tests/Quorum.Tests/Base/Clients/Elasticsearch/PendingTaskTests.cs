using Quorum.Base.Clients.Elasticsearch.Client;

namespace Quorum.Tests.Base.Clients.Elasticsearch;

public sealed class PendingTaskTests
{
    private const string Refusal = """{"error":{"root_cause":[],"type":"security_exception","reason":"unauthorized"},"status":403}""";

    [Theory]
    [InlineData(0, null)]
    [InlineData(7, "that has waited longest (of 7 pending): 120 s")]
    public async Task Queue_ThatTheUserMayNotSee_IsReadFromTheHealth(int count, string? expected)
    {
        var health = $$"""{"status":"green","number_of_pending_tasks":{{count}},"task_max_waiting_in_queue_millis":120000}""";
        using var node = new ScriptedNode(request => request.Path == "/_cluster/health" ? new(200, health) : new(403, Refusal));
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });

        var tasks = await new ElasticsearchClient(http, [node.Address], LongTimeouts.Client).OldestPendingTaskAsync(default);

        Assert.Equal(expected, tasks.Select(task => $"{task.Source}: {task.InQueue.TotalSeconds} s").SingleOrDefault());
    }
}
