using System.Net;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Foundation;
using Quorum.Operations.Roll.Proof;

namespace Quorum.Tests.Pipeline.SmokeTestCluster;

public sealed class TriedRequestsTests
{
    [Fact]
    public void Writer_WhoseWriteWasStoredButGot409_DistinguishesThatFromOtherFailures()
    {
        using var http = new HttpClient();
        var node = new Uri("http://127.0.0.1:1");
        var writer =
            new ProofWriter(1, [new ElasticsearchClient(http, [node], LongTimeouts.Client)], ["proof"], new(), SystemClock.Instance);

        writer.Replay(1, null);
        writer.Replay(2, Failure(HttpStatusCode.ServiceUnavailable));
        writer.Replay(3, Failure(HttpStatusCode.Conflict));

        Assert.Equal((1, 2, 1), (writer.Tried.Answered, writer.Tried.Failed, writer.Tried.Conflicts));
        Assert.Matches(
            "2 of 3 requests .* failed .*; 1 of the failed requests got 409 because Elasticsearch retried a write that was already stored$",
            $"{writer.Tried}");

        ElasticsearchException Failure(HttpStatusCode status) => new("PUT /proof/_create/1", node, status, "failure", "it failed");
    }
}
