using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Foundation;
using Quorum.Operations.Moving;

namespace Quorum.Tests.Operations.Moving;

/// <summary>
/// Tests how MoveIn applies the settings and mappings of the original index to its copy. The fake node accepts or rejects a request based
/// on keywords in the request body.
/// </summary>
public sealed class DefinitionSyncTests
{
    private static readonly IndexDescription Copy = new("shop", new([], []), []);

    private readonly List<string> _steps = [];

    private ElasticsearchClient Client => new(new(new StubHandler(RespondAsync)), [new("http://127.0.0.1:1")], LongTimeouts.Client);

    private DefinitionSync Sync =>
        new(Client, new(Client, new ManualClock(), new SynchronousProgress<StageProgress>(_ => { })), _ => _steps.Add("warned"), default);

    [Theory]
    [InlineData("index.dynamic", "_settings")]
    [InlineData("index.static", "_settings _close _settings _open shards")]
    [InlineData("index.wrong", "_settings warned")]
    [InlineData("index.unknown", "")]
    public async Task Setting_OfTheOriginal_ComesAsTheNodesTakeIt(string setting, string steps)
    {
        var original = new IndexDescription("shop", new([], new() { [setting] = "1" }), []);

        await Sync.SyncSettingsAsync([new(Copy, original)], new HashSet<string> { "index.unknown" });

        Assert.Equal(steps, string.Join(' ', _steps));
    }

    [Fact]
    public async Task Mappings_ThatTheCopyRefuses_AreAnObstacle()
    {
        var refused = await Sync.SyncMappingsAsync([new(Copy, Copy), MappingDiff("fine"), MappingDiff("wrong")]);

        Assert.Matches(
            "its mappings have changed on the old cluster since the snapshot, "
                + "and this cluster cannot apply the change without a newer snapshot: it is wrong",
            Assert.Single(refused).What);
        Assert.Equal(["_mapping", "_mapping"], _steps);
    }

    [Fact]
    public Task Request_ThatFailsForAnotherReason_StopsTheRound() =>
        Assert.ThrowsAsync<ElasticsearchException>(() => Sync.SyncMappingsAsync([MappingDiff("forbidden")]));

    private async Task<HttpResponseMessage> RespondAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var path = request.RequestUri!.AbsolutePath.Split('/');
        _steps.Add(path is [_, "_cat", var table, ..] ? table : path[^1]);
        var body = request.Content is null ? "" : await request.Content.ReadAsStringAsync(cancellationToken);
        if (body.Contains("static") && !_steps.Contains("_close")) return Refusal("Can't update non dynamic settings");
        if (body.Contains("wrong")) return Refusal("it is wrong");
        if (body.Contains("forbidden")) return Refusal("no right", HttpStatusCode.Forbidden);

        return new() { Content = new StringContent(request.Method == HttpMethod.Get ? "[]" : "{}") };
    }

    private static DefinitionDiff MappingDiff(string field) => new(Copy, new("shop", new(new() { [field] = new JsonObject() }, []), []));

    private static HttpResponseMessage Refusal(string reason, HttpStatusCode status = HttpStatusCode.BadRequest) =>
        new(status) { Content = new StringContent(JsonSerializer.Serialize(new { error = new { type = "refused", reason } })) };
}
