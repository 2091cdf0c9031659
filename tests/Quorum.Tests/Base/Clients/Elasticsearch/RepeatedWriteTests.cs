using System.Net;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Operations.Roll.Proof;

namespace Quorum.Tests.Base.Clients.Elasticsearch;

/// <summary>Tests a write that takes effect but whose response is lost, so that Elasticsearch rejects the retry.</summary>
public sealed class RepeatedWriteTests
{
    private static readonly TimeSpan SlowResponse = TimeSpan.FromMilliseconds(400);

    private readonly List<string> _writes = [];
    private readonly Queue<string> _primaryStates = new(["UNASSIGNED", "STARTED"]);
    private (HttpStatusCode Status, string Type) _refusal = (HttpStatusCode.NotFound, "aliases_not_found_exception");

    private ElasticsearchClient Client =>
        new(new(new StubHandler(RespondAsync)), [new("http://127.0.0.1:1")], new() { RoundPause = TimeSpan.Zero });

    [Fact]
    public async Task Aliases_RemovedTwice_AreNoFailure()
    {
        await Client.RemoveAliasesAsync("books-1", ["books"], default);

        Assert.Equal(["/_aliases", "/_aliases"], _writes);
    }

    [Fact]
    public async Task Aliases_OfAMissingIndex_AreAFailure()
    {
        _refusal = (HttpStatusCode.NotFound, "index_not_found_exception");

        await Assert.ThrowsAsync<ElasticsearchException>(() => Client.RemoveAliasesAsync("books-1", ["books"], default));
    }

    [Fact]
    public async Task Cancel_OfAMove_IsNotRepeated()
    {
        await Assert.ThrowsAsync<ElasticsearchException>(() => Client.CancelArrivalAsync("books", 0, "node", default));

        Assert.Single(_writes);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Index_WhosePrimariesStartSlowly_IsCreatedWithOneRequest()
    {
        _refusal = (HttpStatusCode.BadRequest, "resource_already_exists_exception");
        var options = new ElasticsearchClientOptions { AttemptTimeout = SlowResponse / 4, RoundPause = TimeSpan.Zero };
        var client = new ElasticsearchClient(new(new StubHandler(RespondAsync)), [new("http://127.0.0.1:1")], options);

        await client.CreateIndexAsync("slow", shards: 3, replicas: 1, default);

        Assert.Equal(["/slow"], _writes);
    }

    [Fact]
    public async Task TestIndex_CreatedTwiceInAnUpgrade_KeepsItsFilterUntilThePrimaryHasStarted()
    {
        _refusal = (HttpStatusCode.BadRequest, "resource_already_exists_exception");

        await TestIndex.CreateAsync(Client, "proof", [Node("a", "9.5.3"), Node("b", "8.19.21")], default);

        Assert.Equal(["/proof", "/proof", "/proof/_settings"], _writes);
        Assert.Empty(_primaryStates);

        static NodeInfo Node(string zone, string version) => new()
        {
            Id = zone,
            Name = zone,
            Ip = "",
            Zone = zone,
            Version = version,
            Roles = ["data"],
            Settings = new Dictionary<string, string>(),
        };
    }

    private Task<HttpResponseMessage> RespondAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var path = request.RequestUri!.AbsolutePath;
        if (path == "/") return Respond("""{"version":{"number":"9.5.3"}}""");
        if (request.Method == HttpMethod.Get)
            return Respond($$"""[{"index":"proof","shard":"0","prirep":"p","state":"{{_primaryStates.Dequeue()}}"}]""");

        _writes.Add(path);
        if (_writes is ["/slow"]) return AnswerSlowlyAsync(cancellationToken);
        if (_writes.Count == 1) throw new HttpRequestException(HttpRequestError.ResponseEnded, "Connection reset");

        var refusal = new JsonObject { ["error"] = new JsonObject { ["type"] = _refusal.Type } };
        return path == _writes[0] ? Respond(refusal.ToJsonString(), _refusal.Status) : Respond("{}");
    }

    private static async Task<HttpResponseMessage> AnswerSlowlyAsync(CancellationToken cancellation)
    {
        await Task.Delay(SlowResponse, cancellation);
        return await Respond("{}");
    }

    private static Task<HttpResponseMessage> Respond(string body, HttpStatusCode status = HttpStatusCode.OK) =>
        Task.FromResult(new HttpResponseMessage(status) { Content = new StringContent(body) });
}
