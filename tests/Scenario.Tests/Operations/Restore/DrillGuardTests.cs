using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster.Security;
using Quorum.Features.Snapshots;
using Quorum.Foundation;
using Quorum.Operations.Restore.Steps;

namespace Quorum.Scenarios.Operations.Restore;

/// <summary>The restore drill detects a restored index that differs from the original.</summary>
public sealed class DrillGuardTests : LabScenario
{
    private const string Event = """{"@timestamp":"2027-01-01T00:00:00Z"}""";

    [Fact]
    public async Task Index_RestoredWithOneChangedDocument_FailsTheDrillAndKeepsTheCompleteSnapshot()
    {
        await Lab.SendAsync("PUT", "/books/_doc/1?refresh=true", """{"title":"right"}""");
        await Lab.SendAsync("PUT", "/_snapshot/quorum/quorum-drill-whole?wait_for_completion=true", "{}");

        var failure = await Assert.ThrowsAsync<StageException>(() => DrillAsync(
            changeOriginal: () => Task.CompletedTask,
            changeRestored: index => Lab.SendAsync("PUT", $"/{index}/_doc/1", """{"title":"wrong"}""")));

        Assert.Contains("differs from the original", failure.Message);
        Assert.Contains("quorum-drill-whole", await Lab.SendAsync("GET", "/_snapshot/quorum/_all"));
    }

    [Theory]
    [InlineData("DELETE", "_doc/1", null, 1)]
    [InlineData("POST", "_doc", Event, 3)]
    public async Task GrowingStream_RestoredWithTooFewOrTooManyDocuments_IsNotProved(
        string method, string path, string? body, int requestCount)
    {
        await Lab.SendAsync("PUT", "/_index_template/events", """{"index_patterns":["events"],"data_stream":{}}""");
        await Lab.SendAsync("PUT", "/events/_create/1?refresh=true", Event);

        var result = await DrillAsync(
            changeOriginal: () => Lab.SendAsync("POST", "/events/_doc", Event),
            changeRestored: index =>
                Task.WhenAll(Enumerable.Range(0, requestCount).Select(_ => Lab.SendAsync(method, $"/{index}/{path}", body))));

        Assert.False(result.IsCompared);
    }

    private Task<RestoreComparison.Result> DrillAsync(Func<Task> changeOriginal, Func<string, Task> changeRestored) =>
        Lab.OnClusterAsync(async cluster =>
        {
            var snapshots = await cluster.SnapshotsAsync(ClusterUse.Deploy, Lab.Cancellation);
            await snapshots.TakeAsync("manual", null, Lab.SilentProgress, Lab.Cancellation);
            using var node = await Lab.HttpAsync();
            using var http = new HttpMessageInvoker(BeforeEachRead(node, ChangeAsync));
            var client = new ElasticsearchClient(http, [node.BaseAddress!], clock: Lab.Clock);
            var drill = new RestoreComparison(client, snapshots, snapshots.Goal, Lab.Clock);
            var results = await drill.RunAllAsync(null, allowsEmptyCluster: false, Lab.SilentProgress, Lab.Cancellation);
            return results[0];

            Task ChangeAsync(string index) =>
                index.StartsWith(RestoreComparison.Prefix, StringComparison.Ordinal) ? changeRestored(index) : changeOriginal();
        });

    /// <summary>The drill refreshes an index right before it reads it.</summary>
    private static StubHandler BeforeEachRead(HttpClient node, Func<string, Task> change) => new(async (request, cancellationToken) =>
    {
        if (request.RequestUri!.AbsolutePath.Split('/') is [_, var index, "_refresh"]) await change(index);

        return await node.SendAsync(request, cancellationToken);
    });
}
