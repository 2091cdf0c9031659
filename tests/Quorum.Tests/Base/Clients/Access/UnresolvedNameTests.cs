using System.Net.Sockets;
using Quorum.Base.Clients.Access;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Running;
using Quorum.Features.Smoke;
using Quorum.Tests.Pipeline.SmokeTestCluster;

namespace Quorum.Tests.Base.Clients.Access;

/// <summary>Tests the errors for a slot whose DNS name does not resolve. These tests never query a real DNS resolver.</summary>
public sealed class UnresolvedNameTests
{
    private const string ExpectedMessage = "es-c1.q.internal does not resolve";

    private static readonly Uri Node = new("https://es-c1.q.internal:9200");

    [Theory]
    [InlineData(SocketError.HostNotFound)]
    [InlineData(SocketError.TryAgain)]
    public async Task Request_SentDirectly_ReportsThatTheNameDoesNotResolve(SocketError error)
    {
        var handler = DirectAccess.Create((_, _) => throw new SocketException((int)error), null, null, new(), connectsAnew: false);
        using var http = new HttpMessageInvoker(handler);
        var client = new ElasticsearchClient(http, [Node], LongTimeouts.Client with { Rounds = 1 }, new ManualClock());

        var failure = await Assert.ThrowsAsync<ElasticsearchException>(() => client.RootAsync(default));

        Assert.Contains(ExpectedMessage, failure.Message);
        Assert.Equal(ElasticsearchException.TypeUnreachable, failure.Type);
    }

    /// <param name="pythonError">The error message that Python reports on Linux.</param>
    [Theory]
    [InlineData("[Errno -2] Name or service not known", true)]
    [InlineData("[Errno -3] Temporary failure in name resolution", true)]
    [InlineData("[Errno 111] Connection refused", false)]
    public void Request_SentByTheBastion_ReportsThatTheNameDoesNotResolve(string pythonError, bool isUnresolved)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, Node);
        var answer = new BastionResponse(0, Failure: ElasticsearchException.TypeUnreachable, Why: pythonError);

        var failure = Assert.Throws<HttpRequestException>(() => answer.ToResponse(request));

        Assert.Contains(isUnresolved ? ExpectedMessage : pythonError, failure.Message);
    }

    [Fact]
    public void SmokeTest_WithAnUnresolvedName_ReportsItAndAdvisesNoRotation()
    {
        var roots = new Dictionary<string, Reading<RootInfo>>(Healthy.Seen.Roots) { [Node.Authority] = new Failed(ExpectedMessage) };
        var observation = Healthy.Seen with { Roots = roots, Certificates = new Failed(ExpectedMessage) };

        var failed = SmokeChecks.Judge(observation, Healthy.Expected).Where(each => each.Finding.Verdict == Verdict.Fail).ToList();

        Assert.DoesNotContain("RotateSecrets", string.Concat(failed.Select(each => each.Check.Remedy)));
        Assert.Contains(ExpectedMessage, Assert.Single(failed).Finding.Evidence);
        Assert.Contains("does not resolve", failed[0].Check.Remedy);
    }
}
