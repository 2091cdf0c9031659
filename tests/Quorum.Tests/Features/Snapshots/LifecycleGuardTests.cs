using System.Text.Json;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Snapshots.Lifecycles;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Operations.Restore.Lifecycles;
using Quorum.Operations.Restore.Steps;

namespace Quorum.Tests.Features.Snapshots;

public sealed class LifecycleGuardTests
{
    private readonly Dictionary<string, Dictionary<string, string>> _indices = [];
    private readonly List<string> _writes = [];
    private readonly ManualClock _clock = new();
    private string _metadataResponse = "{}";

    private ElasticsearchClient Client => new(new(new StubHandler(Respond)), [new("http://127.0.0.1:1")], LongTimeouts.Client);

    [Theory]
    [InlineData(0, "", "true", false, true)]
    [InlineData(-1, "", "true", false, false)]
    [InlineData(0, "logs", "true", false, false)]
    [InlineData(0, "logs", "false", false, true)]
    [InlineData(0, "logs", "true", true, true)]
    public async Task RestoredIndex_ThatItsStreamWouldSoonDelete_IsKept(
        int offsetSeconds, string policy, string preferIlm, bool ignoresPolicies, bool isKept)
    {
        _indices["old"] = new()
        {
            ["index.creation_date"] = "0",
            [IlmSettings.PolicySetting] = policy,
            ["index.lifecycle.prefer_ilm"] = preferIlm,
        };
        _clock.Now = DateTimeOffset.UnixEpoch.AddDays(1).AddSeconds(offsetSeconds) - LifecycleRule.ImminentDeletionWindow;

        await new RestoredRetentions(Client, _clock, _ => { }) { IgnoresPolicies = ignoresPolicies }.ResetAgesAsync(["old"], default);

        Assert.Equal(isKept, _writes.Contains("/old/_settings"));
    }

    [Theory]
    [InlineData("8.19.0", false)]
    [InlineData("8.18.0", true)]
    public async Task Ilm_IsStoppedIfAnyNodeCannotSkipAnIndex(string version, bool isStopped)
    {
        var settings = await new LifecycleHold(Client, default).BeginAsync(RestoreTargetWith("8.19.0", version), LifecycleMark.Blank);

        Assert.Equal(isStopped, _writes.Contains("/_ilm/stop"));
        Assert.NotEqual(isStopped, settings.ContainsKey(IlmSettings.SkipSetting));
    }

    [Fact]
    public async Task Ilm_ThatARestoreStopped_IsStartedAgain()
    {
        await new LifecycleHold(Client, default).EndAsync();

        Assert.Contains("/_ilm/start", _writes);
    }

    [Fact]
    public async Task HeldIndex_IsRolledOverByItsSettingItsHistoryOrItsStream()
    {
        foreach (var name in (string[])["complete", "rolled", "old", "current"])
            _indices[name] = new() { [LifecycleMark.Setting] = $"{LifecycleMark.Blank}", [IlmSettings.PolicySetting] = "logs" };
        _indices["complete"][IlmSettings.IndexingComplete] = "true";
        _metadataResponse = """{"metadata":{"indices":{"rolled":{"rollover_info":{"logs":{"time":1}}}}}}""";

        var held = await new HeldIndexReader(Client, default).ReadAsync(_clock.Now);

        var locations = held.ToLookup(index => index.Position, index => index.Name);
        Assert.Equal(["complete", "old", "rolled"], locations[SeriesPosition.RolledOver]);
        Assert.Equal(["current"], locations[SeriesPosition.WriteIndex]);
    }

    [Theory]
    [InlineData("books-1")]
    [InlineData("shrink-ab12-books-1")]
    public async Task ShrunkIndex_IsReplacedUnderEitherName(string name)
    {
        _indices["shrink-ab12-books-1"] = [];
        _indices["books-2"] = [];

        var (replaced, _) = await ReplacedData.ReadAsync(Client, new(null, [name], [], "", null), RestoreTargetWith(), default);

        Assert.Equal(["shrink-ab12-books-1"], replaced.Indices);
    }

    private HttpResponseMessage Respond(HttpRequestMessage request)
    {
        var isRead = request.Method == HttpMethod.Get;
        if (!isRead) _writes.Add(request.RequestUri!.AbsolutePath);
        var body = isRead ? Read(request.RequestUri!) : """{"acknowledged":true}""";
        return new() { Content = new StringContent(body, null, "application/json") };
    }

    private string Read(Uri address) => address.AbsolutePath.Split('/')[1..] switch
    {
        [_, "_settings"] => JsonSerializer.Serialize(_indices.ToDictionary(each => each.Key, each => new { settings = each.Value })),
        ["_resolve", ..] => """{"indices":[],"aliases":[],"data_streams":[{"name":"logs","backing_indices":["old","current"]}]}""",
        ["_cluster", "state", "metadata"] when address.Query.Contains("data_stream") =>
            """{"metadata":{"data_stream":{"data_stream":{"logs":{"lifecycle":{"data_retention":"1d"}}}}}}""",
        ["_cluster", "state", "metadata"] => _metadataResponse,
        ["_cluster", "settings"] => $$"""{ "persistent": { "{{LifecycleHold.FormerModeSetting}}": "RUNNING" } }""",
        ["_ilm", "status"] => """{"operation_mode":"RUNNING"}""",
        ["_nodes", ..] => """{"_nodes":{"total":0,"successful":0,"failed":0},"nodes":{}}""",
        ["_cat", ..] => "[]",
        _ => "{}",
    };

    private RestoreSite RestoreTargetWith(params string[] versions) => new(
        [.. versions.Select(each => new NodeInfo { Id = each, Name = each, Version = each, Settings = new Dictionary<string, string>() })],
        _indices.ToDictionary(index => index.Key, index => new IndexSettings(index.Key, index.Value)),
        _indices.Keys.ToHashSet(),
        new Dictionary<string, long>());
}
