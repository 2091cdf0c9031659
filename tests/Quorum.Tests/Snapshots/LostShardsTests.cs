using System.Text.Json;
using Quorum.Elasticsearch;
using Quorum.Features.Snapshots.Restore;
using Quorum.Foundation;
using Quorum.Snapshots;
using Quorum.Tests.Smoke;

namespace Quorum.Tests.Snapshots;

/// <summary>What a restore deletes, empties and restores again, against one node that answers from these fields.</summary>
public sealed class LostShardsTests : HttpMessageHandler
{
    private const string Box = "index.routing.allocation.require.box", Gone = """{"can_allocate":"no_valid_shard_copy"}""";

    private readonly List<string> _changes = [];
    private readonly List<string> _shards =
        ["quorum-refill-books 0 p STARTED -", "quorum-refill-books 1 p STARTED -", "other 0 p UNASSIGNED x"];
    private string _explanation = Gone, _source = ""","_source":{}""", _settings = "{}";
    private int _refilled = 1;

    private ElasticsearchClient Client => new(new(this, disposeHandler: false), [new("http://127.0.0.1:1")]);

    private static SynchronousProgress<StageProgress> Quiet => new(_ => { });

    [Fact]
    public async Task Index_WithASurvivingShard_IsRefilledAndNeverDeleted()
    {
        _shards.AddRange(["books 0 p STARTED -", "books 0 r UNASSIGNED x", "books 1 p UNASSIGNED x", "quorum-refill-books 1 r STARTED -"]);
        Assert.Equal("books[1] got 1 documents back, and its other shards kept their 7", await MendAsync([1]));
        Assert.Equal(["noted", "POST /_cluster/reroute", "POST /books/_bulk", "POST /books/_refresh"], _changes);
    }

    [Fact]
    public async Task Index_WithNoShardLeft_IsDeleted()
    {
        _shards.AddRange(["books 0 p UNASSIGNED x", "books 1 p UNASSIGNED x"]);
        _source = "";
        Assert.Null(await MendAsync([0, 1]));
        await new LostShards(Client, [], new HurriedClock(), Quiet).DeleteCopiesAsync(default);
        Assert.Equal(["DELETE /books", "DELETE /quorum-refill-books"], _changes);
    }

    [Theory]
    [InlineData("es-b1", "STARTED", 1, Gone, "may be on es-b1")]
    [InlineData("es-a1", "UNASSIGNED", 1, Gone, "other shards are missing")]
    [InlineData("es-a1", "STARTED", 2, Gone, "other shards are missing")]
    [InlineData("es-a1", "STARTED", 1, """{"can_allocate":"awaiting_info","allocate_explanation":"wait"}""", "wait")]
    [InlineData("es-a1", "STARTED", 1, """
        {"can_allocate":"no_valid_shard_copy","node_allocation_decisions":[{"node_name":"n","store":{"allocation_id":"a"}}]}
        """, "outdated copy")]
    [InlineData("es-a1", "STARTED", 1, Gone, "no _source")]
    public async Task Shard_ThatMayStillBeSaved_IsNotGivenUp(string slot, string first, int lost, string explanation, string why)
    {
        _shards.AddRange([$"books 0 p {first} x", "books 1 p UNASSIGNED x"]);
        (_explanation, _source) = (explanation, why == "no _source" ? "" : _source);
        Assert.Contains(why, (await Assert.ThrowsAsync<StageException>(() => MendAsync(lost == 1 ? [1] : [0, 1], slot))).Message);
        Assert.Empty(_changes);
    }

    [Fact]
    public async Task Refill_ThatLacksADocument_Fails()
    {
        _shards.AddRange(["books 0 p STARTED -", "books 1 p UNASSIGNED x"]);
        _refilled = 0;
        Assert.Contains("only 0 of", (await Assert.ThrowsAsync<StageException>(() => MendAsync([1]))).Message);
    }

    [Theory]
    [InlineData("UNASSIGNED NEW_INDEX_RESTORED", "gone", "POST restore,DELETE /books,POST restore without,warned")]
    [InlineData("UNASSIGNED NEW_INDEX_RESTORED", "warm", "POST restore,DELETE /books,failed")]
    [InlineData("UNASSIGNED NODE_LEFT", "gone", "POST restore,failed")]
    [InlineData("STARTED NEW_INDEX_RESTORED", "gone", "POST restore,failed")]
    public async Task RestoredIndex_ThatFindsNoNode_IsDeletedOnlyIfNoShardEverStarted(string first, string box, string changes)
    {
        _shards.AddRange([$"books 0 p {first}", "books 0 r UNASSIGNED x", "books 1 p UNASSIGNED NEW_INDEX_RESTORED"]);
        _settings = JsonSerializer.Serialize(new { books = new { settings = new Dictionary<string, string> { [Box] = box } } });
        var plan = new RestorePlan(RestoreRequest.Read(indices: "books"), RestorePlanTests.Taken, RestorePlanTests.Site());
        var restore = new IndexRestore(Client, "r", new(Client, new HurriedClock(), Quiet), _ => _changes.Add("warned"));

        if (await Record.ExceptionAsync(() => restore.RunAsync(plan, default)) is StageException) _changes.Add("failed");

        Assert.Equal(changes, string.Join(',', _changes));
    }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var path = request.RequestUri!.AbsolutePath;
        var body = request.Content is null ? "" : await request.Content.ReadAsStringAsync(cancellationToken);
        var answer = path switch
        {
            "/_cat/shards" => JsonSerializer.Serialize(_shards.Select(row => row.Split(' ')).Select(row => new Dictionary<string, string>
            {
                ["index"] = row[0],
                ["shard"] = row[1],
                ["prirep"] = row[2],
                ["state"] = row[3],
                ["unassigned.reason"] = row[4],
            })),
            "/_cat/recovery" => "[]",
            "/*,-.*/_settings" => _settings,
            "/_cluster/state/metadata/.*" => "{}",
            "/_cluster/allocation/explain" => _explanation,
            "/_resolve/index/*" => """{"indices":[{"name":"books"},{"name":"quorum-refill-books"}]}""",
            "/quorum-refill-books/_search" => $$$"""{"hits":{"hits":[{"_id":"1"{{{_source}}} }]}}""",
            "/quorum-refill-books/_count" => """{"count":1}""",
            "/books/_count" => $$"""{"count":{{(request.RequestUri.Query.EndsWith('1') ? _refilled : 7)}}}""",
            "/_search/scroll" => "{}",
            _ when request.Method == HttpMethod.Get => """{"nodes":{"n":{"name":"es-a1"}}}""",
            _ => Change(),
        };
        return new() { Content = new StringContent(answer) };

        string Change()
        {
            _changes.Add($"{request.Method} {(path.EndsWith("_restore") ? "restore" : path)}{(body.Contains(Box) ? " without" : "")}");
            if (path == "/_cluster/reroute" || body.Contains(Box)) _shards.RemoveAll(row => row.StartsWith("books"));
            return """{"items":[{"create":{"status":409}}]}""";
        }
    }

    private Task<string?> MendAsync(int[] lost, string slot = "es-a1") =>
        new LostShards(Client, [slot], new HurriedClock(), Quiet).MendAsync(new("books", 2, lost), NoteAsync, default);

    private Task NoteAsync(int[] shards)
    {
        _changes.Add("noted");
        return Task.CompletedTask;
    }

    private sealed class HurriedClock : IClock
    {
        public DateTimeOffset Now { get; private set; } = Healthy.Now;

        public Task Delay(TimeSpan time, CancellationToken cancellation)
        {
            Now += time * 100;
            return Task.CompletedTask;
        }
    }
}
