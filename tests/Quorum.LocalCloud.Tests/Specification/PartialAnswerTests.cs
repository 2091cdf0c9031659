using System.Net;
using System.Text.Json.Nodes;
using Quorum.Elasticsearch;

namespace Quorum.LocalCloud.Tests.Specification;

/// <summary>
/// A partial answer is never read as a whole one, in any call. Each call of <see cref="ApiTour"/> is made again, and gets its recorded
/// answers with one sign that something is missing. <see cref="SpecificationTests"/> sees to it that the tour has every call.
/// </summary>
public sealed class PartialAnswerTests(ITestOutputHelper output)
{
    private static readonly Dictionary<string, string> Signs = new()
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

    /// <summary>The calls that may return all the same, and with which signs.</summary>
    private static readonly Dictionary<string, string[]> MayReturn = new()
    {
        // The result says that the time ran out.
        [nameof(ElasticsearchClient.WaitAsync)] = ["timeout"],
        // The write is acknowledged although a replica failed.
        [nameof(ElasticsearchClient.CreateDocumentAsync)] = ["shard", "absent shard"],
        // They judge each item.
        [nameof(ElasticsearchClient.BulkCreateAsync)] = ["errors"],
        [nameof(ElasticsearchClient.CopyDocumentsAsync)] = ["errors"],
        // The result says that no node gave a usable answer.
        [nameof(ElasticsearchClient.WhyAwayAsync)] = [.. Signs.Keys],
        [nameof(ElasticsearchClient.ClusterOfAsync)] = [.. Signs.Keys],
    };

    [Fact]
    public async Task EveryCall_WhoseAnswerSaysThatSomethingIsMissing_Fails()
    {
        await using var cluster = new RecordedCluster(ApiSpecification.Eight);
        var tour = new ApiTour(cluster);
        await tour.RunAsync();

        var believed = new List<string>();
        var cases = 0;
        foreach (var call in tour.Recorded.Where(call => call.Exchanges.Any(CanHoldASign)))
        {
            // Without a sign the call succeeds, so a failure below comes from the sign.
            await RepeatAsync(call, "{}");

            var method = call.Text.Split("Client.")[1].Split('(')[0];
            foreach (var sign in Signs.ExceptBy(MayReturn.GetValueOrDefault(method, []), sign => sign.Key))
            {
                cases++;
                var failure = await Record.ExceptionAsync(() => RepeatAsync(call, sign.Value));
                if (failure is not ElasticsearchException) believed.Add($"{method}: {sign.Key}");
            }
        }

        output.WriteLine($"{cases} cases");
        Assert.True(cases > 50 * Signs.Count, $"only {cases} cases");
        Assert.True(believed is [], $"{believed.Count} of {cases} partial answers passed for whole ones:\n{string.Join('\n', believed)}");

        async Task RepeatAsync(RecordedCall call, string sign)
        {
            using var http = new HttpMessageInvoker(new Playback(call.Exchanges, sign));
            await tour.RepeatAsync(call, new(http, [cluster.Client.Nodes[0]], Patient.Client with { RoundPause = TimeSpan.Zero }));
        }
    }

    private static bool CanHoldASign(Exchange exchange) =>
        exchange.Status < 300 && exchange.Answer.StartsWith('{') && !IsSurvey(exchange);

    /// <summary>A client of several nodes sends this now and then to find a member. The client of the playback has only one.</summary>
    private static bool IsSurvey(Exchange exchange) => exchange.Target.Contains("=cluster_uuid,master_node", StringComparison.Ordinal);

    /// <summary>Gives each request the next answer that was recorded for its target.</summary>
    private sealed class Playback(IEnumerable<Exchange> exchanges, string sign) : HttpMessageHandler
    {
        private readonly List<Exchange> _left = [.. exchanges];

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var exchange = _left.First(each => each.Method == request.Method.Method && each.Target == request.RequestUri!.PathAndQuery);
            _left.Remove(exchange);

            var body = CanHoldASign(exchange) ? WithSign(exchange.Answer) : exchange.Answer;
            return Task.FromResult(new HttpResponseMessage((HttpStatusCode)exchange.Status) { Content = new StringContent(body) });
        }

        private string WithSign(string answer)
        {
            var body = JsonNode.Parse(answer)!.AsObject();
            foreach (var (name, value) in JsonNode.Parse(sign)!.AsObject()) body[name] = value!.DeepClone();
            return body.ToJsonString();
        }
    }
}
