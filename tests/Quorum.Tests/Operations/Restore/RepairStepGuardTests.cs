using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Snapshots.Lifecycles;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;
using Quorum.Operations.Restore.Repair;
using Quorum.Tests.Features.Certificates;

namespace Quorum.Tests.Operations.Restore;

/// <summary>Tests single steps of the repair of <c>books</c>, which has one shard.</summary>
public sealed class RepairStepGuardTests
{
    private const string RestoredCopy = "quorum-refill-books";

    private readonly RepairStore _store = new(InMemorySsm.Make().Client, "/prod", "uuid");
    private readonly Dictionary<string, string> _settings = new() { ["index.uuid"] = "first" };
    private readonly List<(string Call, string Body)> _writes = [];
    private readonly Queue<string> _shardStates = [];
    private bool _failsToDelete;

    private static DamagedIndex Damaged => new("books", 1, [0], RestorePlanTests.NightlySnapshot);

    [Theory]
    [InlineData("STARTED", "UNASSIGNED")]
    [InlineData("UNASSIGNED", "STARTED")]
    public async Task Shard_ThatIsBackBeforeOrAfterTheCopy_IsNotReplaced(string before, string after)
    {
        _shardStates.Enqueue(before);
        _shardStates.Enqueue(after);

        var refusal = await Assert.ThrowsAsync<StageException>(() => NewRepair().PrepareAsync(Damaged, default));

        Assert.Contains("have changed since the repair was planned", refusal.Message);
        Assert.Equal($"DELETE /{RestoredCopy}", _writes[0].Call);
    }

    [Fact]
    public async Task Index_ThatIlmWasShrinking_IsRestoredOnHoldAndWithoutItsPin()
    {
        _settings[IlmSettings.PolicySetting] = "logs";
        _settings[IlmSettings.ShrinkNodeFilter] = "a";

        var settings = await RestoredSettingsAsync();

        Assert.Equal("true", (string?)settings[IlmSettings.SkipSetting]);
        Assert.Null(settings[IlmSettings.ShrinkNodeFilter]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task PauseOfIlm_UnlessAnEarlierAttemptSetIt_IsKept(bool isMarked)
    {
        _settings[IlmSettings.SkipSetting] = "true";
        if (isMarked) _settings[LifecycleMark.Setting] = $"{LifecycleMark.Blank}";

        var settings = await RestoredSettingsAsync();

        Assert.Equal(!isMarked, LifecycleMark.Parse((string?)settings[LifecycleMark.Setting]).KeepsSkip);
    }

    [Fact]
    public async Task Proof_WhenTheCleanUpFails_IsAlreadyRecorded()
    {
        await BeginAsync();
        _failsToDelete = true;

        await Assert.ThrowsAsync<NotSupportedException>(() => NewRepair().FinishAsync(default));

        Assert.True(_store.Record.Of("books")!.IsProved);
    }

    [Fact]
    public async Task Index_ThatIsAlreadyProved_IsNotComparedAgain()
    {
        await BeginAsync();
        await _store.SaveAsync(_store.Record.Of("books")! with { IsProved = true }, default);

        Assert.Equal("books[0] is repaired", await NewRepair().FinishAsync(default));
    }

    [Fact]
    public async Task Index_ThatIsReleased_AcceptsWritesAgain()
    {
        await BeginAsync();
        _settings["index.blocks.write"] = "true";

        await NewRepair().RevertIndexStateAsync();

        Assert.Equal("PUT /books/_settings", Assert.Single(_writes).Call);
    }

    private Task BeginAsync()
    {
        var repair = new UnfinishedRepair("books", "nightly", [0])
        {
            Before = new("first", null, WasClosed: false, RefusedWrites: false),
            Replacement = new("proved", RestoredCopy, RestoredCopy),
        };
        return _store.SaveAsync(repair, default);
    }

    private async Task<JsonNode> RestoredSettingsAsync()
    {
        await BeginAsync();
        await NewRepair().ReplaceAsync(default);
        return JsonNode.Parse(_writes[^1].Body)!["index_settings"]!;
    }

    private IndexRepair NewRepair()
    {
        var client = new ElasticsearchClient(new(new StubHandler(RespondAsync)), [new("http://node.test")], LongTimeouts.Client);
        var observed = RestorePlanTests.CreateTarget("books", "9.2.0");
        return new(new(client, observed, "prod", ["a"], new ManualClock()), _store, "books", _ => { });
    }

    private async Task<HttpResponseMessage> RespondAsync(HttpRequestMessage request, CancellationToken cancellation)
    {
        if (_failsToDelete && request.Method == HttpMethod.Delete) throw new NotSupportedException();

        var path = request.RequestUri!.AbsolutePath;
        var body = request.Content is null ? "" : await request.Content.ReadAsStringAsync(cancellation);
        if (request.Method != HttpMethod.Get) _writes.Add(($"{request.Method} {path}", body));

        object response = path.Split('/')[1..] switch
        {
            ["_resolve", ..] => new { indices = new[] { new { name = "books" }, new { name = RestoredCopy } } },
            ["_cat", "shards", "books"] => new[] { new { index = "books", shard = 0, prirep = "p", state = NextShardState() } },
            ["_cat", ..] => Array.Empty<object>(),
            ["_snapshot", ..] => new { snapshots = Array.Empty<object>() },
            ["_ilm", "status"] => new { operation_mode = "RUNNING" },
            ["_cluster", "state", ..] => new { metadata = new { indices = new { books = new { ilm = new { action = "shrink" } } } } },
            [.., "explain"] => new { can_allocate = "no_valid_shard_copy" },
            [_, "_count"] => new { count = 0 },
            ["books" or RestoredCopy] => new Dictionary<string, object> { [path[1..]] = new { mappings = new { }, settings = _settings } },
            _ => new { nodes = new { a = new { name = "a" } } },
        };
        return StubHandler.Response(JsonSerializer.Serialize(response));
    }

    private string NextShardState() => _shardStates.TryDequeue(out var state) ? state : "STARTED";
}
