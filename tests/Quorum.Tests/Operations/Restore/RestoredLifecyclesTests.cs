using System.Collections.Concurrent;
using System.Text.Json;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Features.Snapshots.Lifecycles;
using Quorum.Operations.Restore.Lifecycles;

namespace Quorum.Tests.Operations.Restore;

/// <summary>This class also acts as the Elasticsearch node.</summary>
public sealed class RestoredLifecyclesTests
{
    private const string Policies = """
        {
          "deletes": { "policy": { "phases": { "delete": { "actions": { "delete": {} } } } } },
          "rolls": { "policy": { "phases": { "hot": { "actions": { "rollover": { "max_age": "1d" } } } } } }
        }
        """;

    private static readonly QuorumSettings Settings = new()
    {
        Root = "unused",
        Profile = "local",
        Cloud = CloudKind.Local,
        ClusterName = "quorum-local",
        Region = "us-east-1",
        AccountId = "000000000000",
        LocalPort = 4599,
        LocalRuntime = "auto",
        ZoneCount = 3,
        SlotsPerZone = 2,
        InstanceType = "m6i.large",
        VolumeSizeGiB = 100,
        VpcCidr = "10.42.0.0/16",
        RepositoryName = "quorum/elasticsearch",
        ElasticsearchVersion = "8.17.2",
        BaseImage = "docker.elastic.co/elasticsearch/elasticsearch:8.17.2",
        Platform = "linux/amd64",
        Access = "direct",
        WriteProbe = true,
    };

    private readonly Dictionary<string, Dictionary<string, string>> _indices = [];
    private readonly Dictionary<string, object> _metadata = [];
    private readonly ConcurrentQueue<string> _requests = new();

    private ElasticsearchClient Client => new(new(new StubHandler(Respond)), [new("http://127.0.0.1:1")], LongTimeouts.Client);

    [Fact]
    public async Task Warnings_NameHeldIndicesAndThoseThatANewPolicyWouldDelete()
    {
        AddIndex("held", policy: "", isHeld: true, phase: "delete");
        AddIndex("managed", "deletes", isHeld: false, phase: "delete");
        AddIndex("orphan", "missing", isHeld: false, phase: "delete");
        var indices = await Client.IndexSettingsAsync(default);

        var warnings = await new LifecycleWarnings(Client, default).ReadAsync(indices);

        Assert.Collection(
            warnings,
            warning => Assert.StartsWith("ILM does not manage held until", warning.What),
            warning => Assert.EndsWith("would delete them at once: orphan", warning.What));
    }

    [Fact]
    public async Task HeldIndices_WithoutAPolicy_NeedNoPolicies()
    {
        AddIndex("books", policy: "", isHeld: true);

        Assert.Empty(await ResumeAsync());
        Assert.DoesNotContain("/_ilm/policy", _requests);
    }

    [Fact]
    public async Task HeldIndex_ThatHasRolledOver_NeedsNoAliases()
    {
        AddIndex("books", "rolls", isHeld: true);
        _indices["books"][IlmSettings.RolloverAlias] = "shop";
        _indices["books"][IlmSettings.IndexingComplete] = "true";

        var held = await new HeldIndexReader(Client, default).ReadAsync(ManualClock.Start);

        Assert.Equal(SeriesPosition.RolledOver, Assert.Single(held).Position);
        Assert.DoesNotContain(_requests, request => request.StartsWith("/books?", StringComparison.Ordinal));
    }

    [Fact]
    public async Task DetachedIndices_OutsideAStream_LoseOnlyTheirSavedProgress()
    {
        AddIndex("begun", "deletes", isHeld: true, phase: "warm");
        AddIndex("fresh", "deletes", isHeld: true);

        await ResumeAsync();

        Assert.Equal("/begun/_ilm/remove", Assert.Single(_requests, request => request.Contains("/_ilm/remove")));
        Assert.DoesNotContain(_requests, request => request.EndsWith("filter_path=metadata.data_stream", StringComparison.Ordinal));
    }

    [Fact]
    public async Task WriteIndex_OlderThanItsMaxAge_IsReportedToRollOver()
    {
        AddIndex("current", "rolls", isHeld: true);

        Assert.Contains("will soon roll over current", Assert.Single(await ResumeAsync()));
    }

    private void AddIndex(string name, string policy, bool isHeld, string? phase = null)
    {
        _indices[name] = new() { ["index.creation_date"] = "0", [IlmSettings.PolicySetting] = policy };
        if (isHeld) _indices[name][LifecycleMark.Setting] = $"{LifecycleMark.Blank}";
        if (phase is not null) _metadata[name] = new { ilm = new { phase } };
    }

    private async Task<IReadOnlyList<string>> ResumeAsync()
    {
        using var context = new StageContext(Settings, new ManualClock());
        return await new RestoredLifecycles(new(context, new(), new NoOutput(), default), Client).ResumePoliciesAsync();
    }

    private HttpResponseMessage Respond(HttpRequestMessage request)
    {
        _requests.Enqueue(request.RequestUri!.PathAndQuery);
        return StubHandler.Response(request.Method == HttpMethod.Get ? Read(request.RequestUri) : """{"acknowledged":true}""");
    }

    private string Read(Uri address) => address.AbsolutePath.Split('/')[1..] switch
    {
        [_, "_settings"] => JsonSerializer.Serialize(_indices.ToDictionary(each => each.Key, each => new { settings = each.Value })),
        ["_resolve", ..] => """{"indices":[],"aliases":[],"data_streams":[{"name":"logs","backing_indices":["current"]}]}""",
        ["_cluster", "state", "metadata"] => JsonSerializer.Serialize(new { metadata = new { indices = _metadata } }),
        ["_ilm", "policy"] => Policies,
        _ => "{}",
    };
}
