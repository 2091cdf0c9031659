using System.Net;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;

namespace Quorum.LocalCloud.Tests.Specification;

/// <summary>
/// Checks that no client call treats a partial response as complete. Each call in <see cref="ApiTour"/> is replayed against its recorded
/// responses, with one marker of a partial result added. <see cref="SpecificationTests"/> ensures that every client method is covered.
/// </summary>
public sealed class PartialResponseTests(ITestOutputHelper output)
{
    private static readonly Dictionary<string, string> PartialMarkers = new()
    {
        ["node"] = """{"_nodes":{"total":3,"successful":2,"failed":1}}""",
        ["tokens of a node"] = """{"nodes_credentials":{"_nodes":{"total":3,"successful":2,"failed":1}}}""",
        ["shard"] = """{"_shards":{"total":3,"successful":2,"failed":1}}""",
        ["absent shard"] = """{"_shards":{"total":3,"successful":2,"skipped":0,"failed":0}}""",
        ["analyzers"] = """{"reload_analyzers_details":{"_shards":{"total":3,"successful":2,"failed":1}}}""",
        ["timeout"] = """{"timed_out":true}""",
        ["early end"] = """{"terminated_early":true}""",
        ["not acknowledged"] = """{"acknowledged":false}""",
        ["errors"] = """{"errors":true}""",
        ["error count"] = """{"error_count":1}""",
        ["failures"] = """{"failures":[{}]}""",
        ["node failures"] = """{"node_failures":[{}]}""",
        ["task failures"] = """{"task_failures":[{}]}""",
    };

    /// <summary>The calls that may succeed despite a partial response, and the markers that each call tolerates.</summary>
    private static readonly Dictionary<string, string[]> ToleratedMarkers = new()
    {
        // The return value reports the timeout.
        [nameof(ElasticsearchClient.WaitAsync)] = ["timeout"],
        // The write is acknowledged although a replica failed.
        [nameof(ElasticsearchClient.CreateDocumentAsync)] = ["shard", "absent shard"],
        // Bulk calls check the result of each item themselves.
        [nameof(ElasticsearchClient.BulkCreateAsync)] = ["errors"],
        [nameof(ElasticsearchClient.CopyDocumentsAsync)] = ["errors"],
        // The return value reports that no node gave a usable response.
        [nameof(ElasticsearchClient.WhyAwayAsync)] = [.. PartialMarkers.Keys],
        [nameof(ElasticsearchClient.ClusterOfAsync)] = [.. PartialMarkers.Keys],
    };

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task EveryCall_WithAPartialResponse_Fails()
    {
        await using var cluster = new RecordedCluster(ApiSpecification.Version8);
        var tour = new ApiTour(cluster);
        await tour.RunAsync();

        var accepted = new List<string>();
        var cases = 0;
        foreach (var call in tour.Recorded.Where(call => call.Exchanges.Any(CanHoldMarker)))
        {
            // Check first that the call succeeds with the unmodified response, so that any later failure is caused by the marker.
            await RepeatAsync(call, "{}");

            var method = call.Text.Split("Client.")[1].Split('(')[0];
            foreach (var marker in PartialMarkers.ExceptBy(ToleratedMarkers.GetValueOrDefault(method, []), marker => marker.Key))
            {
                cases++;
                var failure = await Record.ExceptionAsync(() => RepeatAsync(call, marker.Value));
                if (failure is not ElasticsearchException) accepted.Add($"{method}: {marker.Key}");
            }
        }

        output.WriteLine($"{cases} cases");
        Assert.True(cases > 50 * PartialMarkers.Count, $"only {cases} cases");
        Assert.True(accepted is [], $"{accepted.Count} of {cases} partial responses were accepted:\n{string.Join('\n', accepted)}");

        async Task RepeatAsync(RecordedCall call, string marker)
        {
            using var http = new HttpMessageInvoker(Playback([.. call.Exchanges], marker));
            await tour.RepeatAsync(call, new(http, [cluster.Client.Nodes[0]], LongTimeouts.Client with { RoundPause = TimeSpan.Zero }));
        }
    }

    private static bool CanHoldMarker(Exchange exchange) =>
        exchange.Status < 300 && exchange.ResponseBody.StartsWith('{') && !IsMemberDiscovery(exchange);

    /// <summary>
    /// Recognizes the request that a multi-node client occasionally sends to find a cluster member. The replay client knows only one node,
    /// so it does not send this request.
    /// </summary>
    private static bool IsMemberDiscovery(Exchange exchange) =>
        exchange.Target.Contains("=cluster_uuid,master_node", StringComparison.Ordinal);

    /// <summary>Responds to each request with the next response that was recorded for the same method and URL.</summary>
    private static StubHandler Playback(List<Exchange> remaining, string marker) => new(request =>
    {
        var exchange = remaining.First(each => each.Method == request.Method.Method && each.Target == request.RequestUri!.PathAndQuery);
        remaining.Remove(exchange);
        var body = CanHoldMarker(exchange) ? WithMarker(exchange.ResponseBody, marker) : exchange.ResponseBody;
        return StubHandler.Response(body, (HttpStatusCode)exchange.Status);
    });

    private static string WithMarker(string answer, string marker)
    {
        var body = JsonNode.Parse(answer)!.AsObject();
        foreach (var (name, value) in JsonNode.Parse(marker)!.AsObject()) body[name] = value!.DeepClone();
        return body.ToJsonString();
    }
}
