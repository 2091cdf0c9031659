using System.Net;
using Quorum.Base.Clients.Access;
using Quorum.Features.Inspection;
using Quorum.Foundation;
using Quorum.Tests.Base.Clients.Elasticsearch;

namespace Quorum.Tests.Features.Inspection;

public sealed class TeamClientTests
{
    private const string Password = "only-for-this-test";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Response_OfAnyStatus_IsReturnedWithoutTheCredentials()
    {
        using var node = new ScriptedNode(404, """{"found":false}""");
        using var client = ClientOf(isDryRun: false, node.Address);

        using var response = await client.GetAsync("books/_doc/1?routing=a", Cancellation);

        Assert.Equal(HttpStatusCode.NotFound, response.StatusCode);
        Assert.Equal("/books/_doc/1?routing=a", Assert.Single(node.Requests).Path);
        Assert.Contains("Authorization: Basic", node.Requests.Single().Headers);
        Assert.DoesNotContain("Basic", $"{response} {response.RequestMessage} {client.DefaultRequestHeaders}");
    }

    [Fact]
    public async Task Write_WhileNodesAreDownOrHaveNoState_ReachesTheNextWithItsBody()
    {
        using var starting = new ScriptedNode(401, "{}");
        using var node = new ScriptedNode(201, "{}");
        using var client = ClientOf(isDryRun: false, ScriptedNode.Nobody(), starting.Address, node.Address);

        using var first = await client.PutAsJsonAsync("books/_doc/1", new { title = "Emma" }, Cancellation);
        using var second = await client.GetAsync("books", Cancellation);

        Assert.Equal(HttpStatusCode.Created, first.StatusCode);
        Assert.Equal(["""PUT /books/_doc/1 {"title":"Emma"}""", "GET /books "], node.Requests.Select(request => $"{request}"));
        Assert.Contains("Content-Type: application/json", node.Requests.First().Headers);
        Assert.Single(starting.Requests);
    }

    [Theory]
    [InlineData("GET", HttpRequestError.ResponseEnded, 2)]
    [InlineData("POST", HttpRequestError.ResponseEnded, 1)]
    [InlineData("POST", HttpRequestError.SecureConnectionError, 2)]
    public async Task Request_ThatFails_GoesToAnotherNodeOnlyIfItCannotHappenTwice(string method, HttpRequestError error, int attempts) =>
        Assert.Equal(attempts, await CountAttemptsAsync(method, new HttpRequestException(error)));

    [Fact]
    public async Task Write_ToAnInstanceThatIsGone_GoesToAnotherNodeAfterTheConnectTimeout() =>
        Assert.Equal(2, await CountAttemptsAsync("POST", new TaskCanceledException("", new TimeoutException())));

    [Theory]
    [InlineData("GET", "books", true)]
    [InlineData("HEAD", "books", true)]
    [InlineData("POST", "books/_search?size=1", true)]
    [InlineData("POST", "_count", true)]
    [InlineData("POST", "_search/scroll", true)]
    [InlineData("DELETE", "_search/scroll/abc", true)]
    [InlineData("POST", "books/_analyze", true)]
    [InlineData("POST", "books/_search/template", true)]
    [InlineData("DELETE", "books/_search", false)]
    [InlineData("POST", "books/_delete_by_query", false)]
    [InlineData("PUT", "books", false)]
    [InlineData("DELETE", "books", false)]
    [InlineData("POST", "_aliases", false)]
    [InlineData("PUT", "books/_search", false)]
    [InlineData("POST", "books/_doc/_search", false)]
    [InlineData("POST", "_scripts/_search", false)]
    [InlineData("POST", "books/_search/../_doc", false)]
    [InlineData("POST", "books/_doc?q=/_search", false)]
    public async Task Request_InADryRun_IsSentOnlyIfItReads(string method, string path, bool isSent)
    {
        using var node = new ScriptedNode(200, "");
        using var client = ClientOf(isDryRun: true, node.Address);

        var failure = await Record.ExceptionAsync(() => client.SendAsync(new(new HttpMethod(method), path), Cancellation));

        Assert.Equal(isSent ? 1 : 0, node.Requests.Count);
        Assert.Equal(!isSent, failure is StageException);
    }

    [Fact]
    public async Task Request_ToAnotherServerOrSynchronous_IsNotSent()
    {
        using var node = new ScriptedNode(200, "");
        using var other = new ScriptedNode(200, "");
        using var client = ClientOf(isDryRun: true, node.Address);

        await Assert.ThrowsAsync<StageException>(() => client.GetAsync(other.Address, Cancellation));
        Assert.Throws<NotSupportedException>(() => client.Send(new(HttpMethod.Delete, "books"), Cancellation));

        Assert.Empty(node.Requests.Concat(other.Requests));
    }

    private static HttpClient ClientOf(bool isDryRun, params Uri[] nodes)
    {
        var handler = DirectAccess.Create(caPem: null, new("shop-a", Password), new Redaction());
        return new(new TeamClient(new(handler), nodes, isDryRun)) { BaseAddress = TeamClient.Address };
    }

    private static async Task<int> CountAttemptsAsync(string method, Exception failure)
    {
        using var nodes = new FailingNodes(failure);
        var failover = new NodeFailover(new(nodes), [new("http://es-a1.invalid"), new("http://es-b1.invalid")]);

        var thrown = await Record.ExceptionAsync(() => failover.SendAsync(new(new HttpMethod(method), TeamClient.Address), Cancellation));

        Assert.Same(failure, thrown);
        return nodes.Attempts;
    }

    private sealed class FailingNodes(Exception failure) : HttpMessageHandler
    {
        public int Attempts { get; private set; }

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Attempts++;
            throw failure;
        }
    }
}
