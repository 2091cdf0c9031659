using System.Net;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Rollout.Observing;

namespace Quorum.Tests.Base.Clients.Elasticsearch;

public sealed class ElasticsearchClientTests : IDisposable
{
    private static readonly ElasticsearchClientOptions Quick = new()
    {
        AttemptTimeout = LongTimeouts.TimeLimit,
        RoundPause = TimeSpan.FromMilliseconds(1),
        MaxAnswerBytes = 100_000,
    };
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly List<ScriptedNode> _nodes = [];

    private static string Error(string type) => $$$"""{"error":{"root_cause":[],"type":"{{{type}}}","reason":"why"},"status":0}""";

    [Fact]
    public async Task Root_UntilTheClusterHasFormed_SaysSo()
    {
        Assert.True((await Client(200, Answers.Root).RootAsync(default)).Formed);
        Assert.False((await Client(200, Answers.Root.Replace("5SGgttidWdDP7fcJXTHjNg", "_na_")).RootAsync(default)).Formed);
    }

    [Fact]
    public async Task Health_WaitedForInVain_Is408AndReadAsTimedOut()
    {
        var node = Node(408, Answers.HealthTimedOut);
        var health = await Client(node).WaitAsync("wait_for_status=green", TimeSpan.FromSeconds(2), default, "a b");
        Assert.Equal((HealthStatus.Yellow, true, 1), (health.Status, health.TimedOut, health.InitializingShards));
        Assert.Equal("/_cluster/health/a%20b?timeout=2000ms&wait_for_status=green", Assert.Single(node.Requests).Path);
    }

    [Fact]
    public async Task Nodes_OfTwoVersions_AreReadWithWhatEachTells()
    {
        var nodes = await Client(200, Answers.Nodes).NodesAsync(default);
        Assert.Equal(["es-a1", "es-b1"], nodes.Select(node => node.Name));
        var (a1, b1) = (nodes[0], nodes[1]);
        Assert.Equal(
            ("us-east-1b", true, true, true, "es-a1.x,es-b1.x"),
            (b1.Zone, b1.Mlockall, b1.MasterEligible, b1.HoldsData, b1.Settings["discovery.seed_hosts"]));
        Assert.Equal(((string?)null, (bool?)null, false, true), (a1.Zone, a1.Mlockall, a1.MasterEligible, a1.HoldsData));
        Assert.Equal((null, DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_000)), (a1.Started, b1.Started));
    }

    [Fact]
    public async Task Shards_UnassignedAndRelocating_AreReadFromText()
    {
        var shards = await Client(200, Answers.Shards).ShardsAsync(default);
        Assert.Equal([".sys[1]", "logs[0]", "logs[0]"], shards.Select(copy => copy.ShardName));
        Assert.Equal(("es-a1", "idA", true, true), (shards[1].NodeName, shards[1].NodeId, shards[1].Primary, shards[1].Serves));
        Assert.Equal((null, " (NODE_LEFT)", false), (shards[2].NodeName, shards[2].Why, shards[2].Serves));
    }

    [Fact]
    public async Task Coordination_WithExclusion_IsRead()
    {
        var coordination = await Client(200, Answers.Coordination).CoordinationAsync(default);
        Assert.Equal("uuid1", coordination.ClusterUuid);
        Assert.Equal(["idA", "idB"], coordination.LastCommitted);
        Assert.Equal(["es-c1"], coordination.Exclusions);
    }

    [Fact]
    public async Task InSync_AssignedCopies_AreMatchedByAllocation()
    {
        var (layout, _) = await Client(200, Answers.InSync).LatestLayoutAsync(null, default);
        Assert.Equal(["idA"], Assert.Single(layout.InSync).NodeIds);
    }

    [Theory]
    [InlineData("cluster.routing.allocation.enable", "primaries")]
    [InlineData("indices.recovery.max_bytes_per_sec", "80mb")]
    [InlineData("cluster.routing.allocation.awareness.attributes", "zone")]
    [InlineData("nothing", null)]
    public async Task Settings_Effective_TransientBeforePersistentBeforeDefault(string name, string? value) =>
        Assert.Equal(value, (await Client(200, Answers.Settings).SettingsAsync(default)).Effective(name));

    [Theory]
    [InlineData(200, Answers.NoNodes)]
    [InlineData(400, Answers.NoHandler)]
    [InlineData(404, "{}")]
    [InlineData(405, """{"error":"Incorrect HTTP method for uri [/_nodes/shutdown] and method [GET], allowed: [POST]","status":405}""")]
    [InlineData(501, """{"error":{"type":"not_modelled","reason":"x"}}""")]
    public async Task Shutdowns_WhereTheCallIsNotKnown_AreAbsentAndNotEmpty(int status, string body) =>
        Assert.Null(await Client(status, body).ShutdownsAsync(default));

    [Fact]
    public async Task Shutdowns_Known_AreReadAndNoneIsNotAbsent()
    {
        Assert.Equal(
            new("idA", "RESTART", "quorum roll 7"), Assert.Single((await Client(200, Answers.Shutdowns).ShutdownsAsync(default))!));
        Assert.Empty((await Client(200, """{"nodes":[]}""").ShutdownsAsync(default))!);
        var e = await Assert.ThrowsAsync<ElasticsearchException>(() => Client(503, Answers.NoMaster).ShutdownsAsync(default));
        Assert.Equal((HttpStatusCode.ServiceUnavailable, "master_not_discovered_exception"), (e.Status, e.Type));
    }

    [Fact]
    public async Task Master_NotThere_IsNull()
    {
        Assert.Null(await Client(503, Answers.NoMaster).MasterAsync(default));
        Assert.Equal("es-b1", await Client(200, """[{"node":"es-b1"}]""").MasterAsync(default));
    }

    [Fact]
    public async Task Read_WithNodesGoneAndBusy_GoesOnToTheNextAndStaysThere()
    {
        var (busy, good) = (Member(new(503, Answers.NoMaster)), Member(new(200, Answers.Root)));
        var client = Client(busy.Address, ScriptedNode.Nobody(), good.Address);
        await client.RootAsync(default);
        await client.RootAsync(default);
        Assert.Equal((1, 2), (Calls(busy).Count, Calls(good).Count));
    }

    [Fact]
    public async Task Login_RefusedBySomeNodes_IsBlamedOnlyWhenNoMemberTakesItAndMostRefuse()
    {
        Uri Refusing() => Node(401, Error("security_exception")).Address;
        async Task<HttpStatusCode?> FailureAsync(params Uri[] nodes) =>
            (await Assert.ThrowsAsync<ElasticsearchException>(() => Client(nodes).RootAsync(default))).Status;

        Assert.True((await Client(Refusing(), Refusing(), Member(new(200, Answers.Root)).Address).RootAsync(default)).Formed);
        Assert.Null(await FailureAsync(Refusing(), ScriptedNode.Nobody(), ScriptedNode.Nobody()));
        Assert.Equal(HttpStatusCode.Unauthorized, await FailureAsync(Refusing(), Refusing(), ScriptedNode.Nobody()));
    }

    [Fact]
    public async Task Read_AnswerTruncated_GoesOnToTheNext()
    {
        var half = Node(_ => new Reply(200, Answers.Root[..40], DeclaredBytes: Answers.Root.Length));
        Assert.Equal("es-a1", (await Client(half.Address, Node(200, Answers.Root).Address).RootAsync(default)).Name);
        var e = await Assert.ThrowsAsync<ElasticsearchException>(() => Client(half).RootAsync(default));
        Assert.Equal((ElasticsearchException.TypeNoAnswer, false), (e.Type, e.HadNoEffect));
    }

    [Theory]
    [InlineData(null)]
    [InlineData(5_000_000_000L)]
    public async Task Read_AnswerTooLarge_IsRefusedByName(long? declared)
    {
        var client = Client(Node(_ => new Reply(200, new string(' ', 100_001), declared)));
        Assert.Equal(
            ElasticsearchException.TypeTooLarge, (await Assert.ThrowsAsync<ElasticsearchException>(() => client.RootAsync(default))).Type);
    }

    [Theory]
    [InlineData("<html>login</html>")]
    [InlineData("[]")]
    [InlineData("null")]
    [InlineData("")]
    [InlineData("""{"name":"x"}""")]
    public async Task Read_AnswerIsSomethingElse_SaysWhatAndWhere(string body)
    {
        var node = Node(200, body);
        var e = await Assert.ThrowsAsync<ElasticsearchException>(() => Client(node).RootAsync(default));
        Assert.Equal(ElasticsearchException.TypeUnreadable, e.Type);
        Assert.Contains(node.Address.Authority, e.Message);
    }

    [Fact]
    public async Task Read_NoAnswer_EndsInTimeOrWithTheCaller()
    {
        var silent = Node(_ => new Reply(200, "", Silent: true));
        var hasty = new ElasticsearchClient(
            _http, [silent.Address], Quick with { AttemptTimeout = TimeSpan.FromMilliseconds(50), Rounds = 1 });
        var e = await Assert.ThrowsAsync<ElasticsearchException>(() => hasty.RootAsync(default));
        Assert.Equal(ElasticsearchException.TypeNoAnswer, e.Type);

        using var stop = new CancellationTokenSource();
        var read = Client(silent).RootAsync(stop.Token);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => read);
    }

    [Fact]
    public async Task Write_WithoutAnAnswer_IsNeverRepeated()
    {
        var (half, other) = (Node(_ => new Reply(201, "{", DeclaredBytes: 500)), Node(201, "{}"));
        var client = Client(half.Address, other.Address);
        var e = await Assert.ThrowsAsync<ElasticsearchException>(() => client.CreateDocumentAsync("i", "1", "{}", default));
        Assert.Equal((1, 0, false), (Calls(half).Count, Calls(other).Count, e.HadNoEffect));
    }

    [Fact]
    public async Task Write_ToANodeThatIsGone_GoesToTheNext()
    {
        var other = Node(201, "{}");
        await Client(ScriptedNode.Nobody(), other.Address).CreateDocumentAsync("i", "a b/c", """{"x":1}""", default);
        Assert.Equal("""PUT /i/_create/a%20b%2Fc {"x":1}""", $"{Assert.Single(Calls(other))}");
    }

    [Theory]
    [InlineData(400, true)]
    [InlineData(409, true)]
    [InlineData(408, false)]
    // A timeout's status in 9.x, where 8.x says 503.
    [InlineData(429, false)]
    [InlineData(503, false)]
    public async Task Write_Failed_SaysWhyAndHadNoEffectOnlyWhenItWasRefusedForGood(int status, bool hadNone)
    {
        var node = Node(status, Error("some_exception"));
        var e = await Assert.ThrowsAsync<ElasticsearchException>(() => Client(node).CreateDocumentAsync("books", "1", "{}", default));
        Assert.Equal(
            (hadNone, $"PUT /books/_create/1 on {node.Address.Authority}: {status} some_exception: why"), (e.HadNoEffect, e.Message));
    }

    [Fact]
    public async Task Bulk_ItemsInPart_EachHasItsAnswer()
    {
        var node = Node(200, Answers.Bulk);
        var items = await Client(node).BulkCreateAsync("i", [new("1", """{"a":1}"""), new("2", "{}")], default);
        Assert.Equal([("1", null), ("2", "409 version_conflict_engine_exception: [2]: version conflict")], items);
        Assert.Equal("{\"create\":{\"_id\":\"1\"}}\n{\"a\":1}\n{\"create\":{\"_id\":\"2\"}}\n{}\n", node.Requests.First().Body);
        Assert.Contains("application/x-ndjson", node.Requests.First().Headers);
    }

    [Fact]
    public async Task Answer_OfSomeShardsOnly_IsAFailureAndNotTheWhole()
    {
        const string unreadable = """
            {"docs":[{"_index":"i","_id":"1","found":true,"_source":{"a":1}},{"_index":"i","_id":"2",
            "error":{"type":"no_shard_available_action_exception","reason":"none"}}]}
            """;
        var node = Node(200, unreadable);
        var e = await Assert.ThrowsAsync<ElasticsearchException>(() => Client(node).GetDocumentsAsync("i", ["1", "2"], "idA", default));
        Assert.Equal("no_shard_available_action_exception", e.Type);
        Assert.Contains("preference=_only_nodes%3AidA", node.Requests.First().Path);

        var part = Client(200, """{"_shards":{"total":2,"successful":1,"failed":1},"hits":{"hits":[]}}""");
        Assert.Equal(
            "partial_answer",
            (await Assert.ThrowsAsync<ElasticsearchException>(() => part.SearchAsync("i", "f", "v", 10, "idA", default))).Type);
    }

    [Fact]
    public async Task Get_OneDocument_FoundOrNotButNeverOfAnIndexThatIsNotThere()
    {
        Assert.Equal(
            "{}", (await Client(200, """{"_index":"i","_id":"1","found":true,"_source":{}}""").GetDocumentAsync("i", "1", default)).Text);
        Assert.False((await Client(404, """{"_index":"i","_id":"1","found":false}""").GetDocumentAsync("i", "1", default)).Found);
        var none = Client(404, Error("index_not_found_exception"));
        Assert.Equal(
            "index_not_found_exception",
            (await Assert.ThrowsAsync<ElasticsearchException>(() => none.GetDocumentAsync("i", "1", default))).Type);
    }

    // With no elected master a roll was silent for five minutes: each call waited until its time was up.
    [Theory]
    [InlineData("{}", "there is no elected master: 1 of 1 nodes respond, and none of them reports a master")]
    [InlineData("{\"master_node\":\"idA\"}", null)]
    public async Task Away_WithoutAnElectedMaster_SaysSo(string view, string? why) =>
        Assert.Equal(why, await Client(200, view).WhyAwayAsync(default));

    [Fact]
    public async Task Control_Calls_AreAsElasticsearchWantsThem()
    {
        var node = Node(200, """{"acknowledged":true}""");
        var client = Client(node);
        await client.PutRestartAsync("idA", "roll", TimeSpan.FromMinutes(15), default);
        await client.PutSettingsAsync(new Dictionary<string, string?> { ["cluster.routing.allocation.enable"] = null }, default);
        await client.DeleteShutdownAsync("idA", default);
        Assert.Equal(
            [
                """PUT /_nodes/idA/shutdown {"type":"restart","reason":"roll","allocation_delay":"900000ms"}""",
                """PUT /_cluster/settings {"persistent":{"cluster.routing.allocation.enable":null}}""",
                "DELETE /_nodes/idA/shutdown ",
            ],
            node.Requests.Select(request => $"{request}"));
    }

    [Fact]
    public async Task Delete_OfWhatIsGoneAlready_IsAsGood()
    {
        await Client(404, Error("resource_not_found_exception")).DeleteShutdownAsync("idA", default);
        await Client(404, Error("index_not_found_exception")).DeleteIndexAsync("i", default);
    }

    public void Dispose()
    {
        foreach (var node in _nodes) node.Dispose();
        _http.Dispose();
    }

    private static bool IsSurvey(Request request) => request.Path.Contains("local=true", StringComparison.Ordinal);

    private static List<Request> Calls(ScriptedNode node) => [.. node.Requests.Where(request => !IsSurvey(request))];

    /// <summary>Says that it is in a cluster of two with a master, and gives this reply to all else.</summary>
    private ScriptedNode Member(Reply reply) => Node(request =>
        IsSurvey(request) ? new(200, """{"cluster_uuid":"ours","master_node":"b","nodes":{"b":{},"c":{}}}""") : reply);

    private ElasticsearchClient Client(params Uri[] nodes) => new(_http, nodes, Quick);

    private ElasticsearchClient Client(ScriptedNode node) => Client(node.Address);

    private ElasticsearchClient Client(int status, string body) => Client(Node(status, body));

    private ScriptedNode Node(int status, string body) => Node(_ => new Reply(status, body));

    private ScriptedNode Node(Func<Request, Reply> script)
    {
        var node = new ScriptedNode(script);
        _nodes.Add(node);
        return node;
    }
}
