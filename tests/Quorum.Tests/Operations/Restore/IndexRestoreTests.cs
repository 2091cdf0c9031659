using System.Text.Json;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Snapshots.Choice;
using Quorum.Foundation;
using Quorum.Operations.Restore.Steps;

namespace Quorum.Tests.Operations.Restore;

/// <summary>Tests when a restore deletes an index and tries again. This class also acts as the Elasticsearch node.</summary>
public sealed class IndexRestoreTests
{
    private const string BoxSetting = "index.routing.allocation.require.box", NoValidCopy = """{"can_allocate":"no_valid_shard_copy"}""";

    private readonly List<string> _changes = [];
    private readonly List<string> _shards = ["other 0 p UNASSIGNED x"];
    private string _settings = "{}";

    private ElasticsearchClient Client => new(new(new StubHandler(RespondAsync)), [new("http://127.0.0.1:1")], LongTimeouts.Client);

    private static SynchronousProgress<StageProgress> NoProgress => new(_ => { });

    [Theory]
    [InlineData("UNASSIGNED NEW_INDEX_RESTORED", "gone", "POST restore,DELETE /books,POST restore without,warned")]
    [InlineData("UNASSIGNED NEW_INDEX_RESTORED", "warm", "POST restore,DELETE /books,failed")]
    [InlineData("UNASSIGNED NODE_LEFT", "gone", "POST restore,failed")]
    [InlineData("STARTED NEW_INDEX_RESTORED", "gone", "POST restore,failed")]
    public async Task RestoredIndex_ThatFindsNoNode_IsDeletedOnlyIfNoShardEverStarted(
        string firstPrimary, string requiredBox, string changes)
    {
        _shards.AddRange([$"books 0 p {firstPrimary}", "books 0 r UNASSIGNED x", "books 1 p UNASSIGNED NEW_INDEX_RESTORED"]);
        _settings = JsonSerializer.Serialize(
            new { books = new { settings = new Dictionary<string, string> { [BoxSetting] = requiredBox } } });
        var plan =
            new RestorePlan(RestoreRequest.Read(indices: "books"), RestorePlanTests.NightlySnapshot, RestorePlanTests.CreateTarget());
        var clock = new ManualClock { DelayFactor = 100 };
        var restore = new IndexRestore(Client, "r", new(Client, clock, NoProgress), _ => _changes.Add("warned"));

        if (await Record.ExceptionAsync(() => restore.RunAsync(plan, default)) is StageException) _changes.Add("failed");

        Assert.Equal(changes, string.Join(',', _changes));
    }

    private async Task<HttpResponseMessage> RespondAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var path = request.RequestUri!.AbsolutePath;
        var body = request.Content is null ? "" : await request.Content.ReadAsStringAsync(cancellationToken);
        var answer = path switch
        {
            "/_cat/shards" or "/_cat/shards/books" => JsonSerializer.Serialize(Rows(path).Select(row => new Dictionary<string, string>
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
            "/_cluster/allocation/explain" => NoValidCopy,
            "/_resolve/index/*" => """{"indices":[{"name":"books"}]}""",
            _ when request.Method == HttpMethod.Get => """{"nodes":{"n":{"name":"es-a1"}}}""",
            _ => RecordChange(),
        };
        return new() { Content = new StringContent(answer) };

        string RecordChange()
        {
            _changes.Add(
                $"{request.Method} {(path.EndsWith("_restore") ? "restore" : path)}{(body.Contains(BoxSetting) ? " without" : "")}");
            if (body.Contains(BoxSetting)) _shards.RemoveAll(row => row.StartsWith("books"));
            return "{}";
        }
    }

    private IEnumerable<string[]> Rows(string path) =>
        _shards.Select(row => row.Split(' ')).Where(row => path == "/_cat/shards" || path == $"/_cat/shards/{row[0]}");
}
