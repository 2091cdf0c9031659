using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Running;
using Quorum.Features.Smoke;
using Quorum.Rollout;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Rules;
using Quorum.Tests.Pipeline.SmokeTestCluster;
using Quorum.Tests.Rollout;

namespace Quorum.Tests.Base.Clients.Elasticsearch;

/// <summary>Checks that the roll and the smoke test draw the same conclusions from a cluster's state as Elasticsearch itself.</summary>
public sealed class ClusterReadingTests : IDisposable
{
    private const string Watermark = "cluster.routing.allocation.disk.watermark.", NodesPath = "/_nodes/settings,process,jvm";
    private const string LayoutPath = "/_cluster/state/version,master_node,nodes,metadata,routing_table",
        StateVersionPath = "/_cluster/state/version";
    private const string LocalQuery = "local=true";
    private static readonly Goal Goal = Make.Goal(3, 1);

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly ShardTable _table = new();
    private readonly ScriptedNode _node;
    private readonly ElasticsearchClient _client;
    private readonly Dictionary<string, object> _answers = new()
    {
        ["/_cluster/health"] = new { status = "green", number_of_nodes = 1 },
        ["/_cluster/settings"] = new { },
        ["/_cluster/state/metadata"] = new { },
        ["/_cluster/state/metadata/.*"] = new { },
        ["/_cat/master"] = new[] { new { node = "es-a1" } },
        ["/_cat/shards"] = new[] { new { index = "logs", shard = 0, prirep = "p", state = "STARTED", node = "es-a1", id = "n0" } },
        ["/_cluster/state/customs"] = new { },
        ["/_nodes/stats/fs,jvm"] = new { nodes = new { } },
        [NodesPath] = NodeWith("data"),
        [LayoutPath] = State(1),
        [StateVersionPath] = State(1),
    };

    public ClusterReadingTests()
    {
        _node = new(request => ResponseTo(request.Path) switch
        {
            null => new(400, """{"error":"no handler found"}"""),
            HttpStatusCode status => new((int)status, """{"error":"not now"}"""),
            var answer => new(200, JsonSerializer.Serialize(answer)),
        });
        _client = new(_http, [_node.Address]);
    }

    public void Dispose()
    {
        _node.Dispose();
        _http.Dispose();
    }

    [Theory]
    [InlineData(4096, 573, "200GB", "", true)]
    [InlineData(4096, 199, "200GB", "", false)]
    [InlineData(100, 16, "200GB", "", true)]
    [InlineData(100, 14, "200GB", "", false)]
    [InlineData(4096, 573, null, "", false)]
    [InlineData(4096, 573, "-1", "low=85%", false)]
    [InlineData(4096, 573, "-1", "low=80% low.max_headroom=500g", true)]
    [InlineData(4096, 573, "-1", "low=1t", false)]
    [InlineData(4096, 51, "-1", "low=50gb", true)]
    [InlineData(100, 9, "200GB", "", true, "data_frozen")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Disk_OfAnySize_IsJudgedByTheWatermarkInForce(
        long totalGiB, long freeGiB, string? defaultHeadroom, string given, bool passes, string role = "data")
    {
        var defaults = new Dictionary<string, string> { [Watermark + "low"] = "85%" };
        if (defaultHeadroom is not null) defaults[Watermark + "low.max_headroom"] = defaultHeadroom;
        var persistent = given.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(each => each.Split('='))
            .ToDictionary(pair => Watermark + pair[0], pair => pair[1]);
        _answers["/_cluster/settings"] = new { persistent, defaults };
        _answers["/_nodes/stats/fs,jvm"] = new { nodes = new { n0 = Disk("es-a1", totalGiB, freeGiB), n1 = Disk("es-b1", 100, 99) } };
        _answers[NodesPath] = NodeWith(role);

        Assert.Equal((passes, passes), (await RollPassesAsync("disk-low-watermark"), await SmokePassesAsync("disk-below-low-watermark")));

        static object Disk(string name, long total, long free) =>
            new { name, fs = new { total = new { total_in_bytes = total << 30, available_in_bytes = free << 30 } } };
    }

    [Theory]
    [InlineData("/_nodes/stats/fs,jvm", HttpStatusCode.TooManyRequests)]
    [InlineData("/_nodes/shutdown", HttpStatusCode.TooManyRequests)]
    public async Task Poll_WithoutTheDisksOrTheShutdownRecords_FailsInsteadOfPassingTheRules(string path, HttpStatusCode status)
    {
        _answers[path] = status;

        Assert.Equal(status, (await Assert.ThrowsAsync<ElasticsearchException>(ReadAsync)).Status);
    }

    [Fact]
    public async Task Poll_ByAUserWhoMayNotReadTheDisks_DoesNotPassTheirRule()
    {
        Assert.True(await RollPassesAsync("disk-low-watermark"));
        _answers["/_nodes/stats/fs,jvm"] = HttpStatusCode.Forbidden;

        Assert.False(await RollPassesAsync("disk-low-watermark"));
    }

    [Fact]
    public async Task Poll_ByAUserWhoMayNotReadShutdownRecords_DoesWithoutThem()
    {
        _answers["/_nodes/shutdown"] = HttpStatusCode.Forbidden;

        Assert.False((await ReadAsync()).ShutdownRecordsUsable);
    }

    [Theory]
    [InlineData(1, "1", "old")]
    [InlineData(1, "2", "new")]
    [InlineData(15, "1", "new")]
    public async Task Defaults_InALaterPoll_AreReadAgainWhenOldOrWhenASettingHasChanged(int seconds, string given, string expected)
    {
        var polled = new PolledSettings();
        _answers["/_cluster/settings"] = new { transient = new { given = "1" }, defaults = new { derived = "old" } };
        await polled.ReadAsync(_client, DateTimeOffset.UnixEpoch, default);
        _answers["/_cluster/settings"] = new { transient = new { given }, defaults = new { derived = "new" } };

        var settings = await polled.ReadAsync(_client, DateTimeOffset.UnixEpoch.AddSeconds(seconds), default);

        Assert.Equal((given, expected), (settings.Effective("given"), settings.Effective("derived")));
    }

    [Theory]
    [InlineData("snapshot", true)]
    [InlineData("hybridfs", false)]
    [InlineData(null, false)]
    public async Task Index_WithoutReplicas_PassesOnlyWhenKnownToBeMountedFromASnapshot(string? store, bool passes)
    {
        if (store is not null)
            _answers["/*,-.*/_settings"] = new { logs = new { settings = new JsonObject { ["index.store.type"] = store } } };
        _answers[LayoutPath] = State(1, store: store);

        Assert.Equal(
            (passes, passes, passes),
            (await RollPassesAsync("zero-replicas"), await RollPassesAsync("copy-outside-set"),
                await SmokePassesAsync("copies-in-two-zones")));
    }

    [Theory]
    [InlineData("INITIALIZING", "EMPTY_STORE", "no_attempt", 0, false)]
    [InlineData("UNASSIGNED", "EMPTY_STORE", "deciders_throttled", 0, false)]
    [InlineData("INITIALIZING", "SNAPSHOT", "no_attempt", 0, false)]
    [InlineData("INITIALIZING", "LOCAL_SHARDS", "no_attempt", 0, false)]
    [InlineData("UNASSIGNED", "EMPTY_STORE", "deciders_no", 0, true)]
    [InlineData("INITIALIZING", "EMPTY_STORE", "no_attempt", 1, true)]
    [InlineData("INITIALIZING", "EXISTING_STORE", "no_attempt", 0, true)]
    public async Task LocalView_PrimaryNotStarted_IsRedUnlessItsIndexIsNew(string state, string type, string status, int failed, bool red)
    {
        var info = new { allocation_status = status, failed_attempts = failed };
        var shards = new Dictionary<int, object[]>
        {
            [0] = [new { state, primary = true, recovery_source = new { type }, unassigned_info = info }],
        };
        _answers["/_cluster/state/master_node,nodes,routing_table"] = new { routing_table = new { indices = new { a = new { shards } } } };

        Assert.Equal(red ? 1 : 0, (await _client.LocalViewAsync(default)).RedShards.Count);
    }

    /// <summary>After a restart of all nodes, a busy master reports no fetch in flight although it has not yet found the shards.</summary>
    [Theory]
    [InlineData("no_attempt", false)]
    [InlineData("fetching_shard_data", false)]
    [InlineData("no_valid_shard_copy", true)]
    [InlineData("deciders_no", true)]
    public async Task Shard_WithoutANode_IsLostOnlyAfterTheMasterHasSearchedForIt(string status, bool isLost)
    {
        var state = JsonSerializer.SerializeToNode(State(1))!;
        var copy = new { state = "UNASSIGNED", primary = true, unassigned_info = new { allocation_status = status } };
        state["routing_table"]!["indices"]!["logs"]!["shards"]!["0"]![0] = JsonSerializer.SerializeToNode(copy);
        _answers[LayoutPath] = state;

        var read = await ReadAsync();
        var observed = Make.Calm(Goal, cluster: cluster => cluster with { Shards = read.Shards, InFlightFetches = read.InFlightFetches });

        Assert.Equal(
            isLost, StuckClusterCheck.FindHaltReason(new("green", "", ""), new(observed, Goal, Policy.Default))?.Name == "shard-lost");
    }

    [Fact]
    public async Task Node_ReportingNoRole_HasNone()
    {
        _answers[NodesPath] = NodeWith();
        Assert.Equal(SlotRoles.None, (await ReadAsync()).Nodes[0]!.Roles);
    }

    [Theory]
    [InlineData("n1", 1, "the elected master is not in the list of nodes")]
    [InlineData("n0", 2, "disagree on the number of nodes: 2 and 1")]
    public async Task NodeList_OfAnotherViewThanTheRest_MakesNoObservation(string id, int total, string why)
    {
        var nodes = new Dictionary<string, object> { [id] = new { name = id == "n0" ? "es-a1" : "es-b1", version = "8.17.2" } };
        _answers[NodesPath] = new { _nodes = new { total }, nodes };

        Assert.EndsWith(why, (await ReadAsync()).Unread, StringComparison.Ordinal);
        var smoke = await SmokeObservation.ReadAsync(_client, tls: false, Make.Now, default);
        Assert.EndsWith(why, smoke.Nodes.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Shards_StateUnchanged_AreReadOnce()
    {
        var (first, second) = (await ReadAsync(), await ReadAsync());

        Assert.Equal(SlotSet.Of(0), Assert.Single(second.Shards).Started);
        Assert.Same(first.Shards[0], second.Shards[0]);
        Assert.Equal("master", LayoutSources());
        Assert.DoesNotContain(_node.Requests, request => request.Path.StartsWith("/_cat/shards", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(3, "n0", "ours", "master node")]
    [InlineData(4, "n0", "ours", "master node")]
    [InlineData(2, "n0", "ours", "master node master")]
    [InlineData(3, null, "ours", "master node master")]
    [InlineData(3, "n0", "another", "master node master")]
    public async Task Shards_StateChanged_ComeFromTheMasterOnlyWhenTheNodeLags(int version, string? master, string cluster, string sources)
    {
        await ReadAsync();
        (_answers[StateVersionPath], _answers[LayoutPath]) = (State(3), State(3, inSync: "gone"));
        _answers[LayoutPath + LocalQuery] = State(version, master, cluster, inSync: "gone");

        Assert.True(Assert.Single((await ReadAsync()).Shards).Started.IsEmpty);
        Assert.Equal(sources, LayoutSources());
    }

    [Theory]
    [InlineData("yellow", 0)]
    [InlineData("red", 1)]
    public async Task BriefLocalView_AnyHealth_ReadsTheRoutingTableOnlyWhenRed(string status, int red)
    {
        _answers["/_cluster/health"] = new { status };
        _answers["/_cluster/state/master_node,nodes"] = NodeWith();
        _answers["/_cluster/state/master_node,nodes,routing_table"] = State(1, state: "UNASSIGNED");

        var view = (await _client.BriefLocalViewAsync(needsNames: _ => true, default))!;

        Assert.Equal(("es-a1", red), (Assert.Single(view.Nodes), view.RedShards.Count));
    }

    private object? ResponseTo(string path) =>
        (path.Contains(LocalQuery) ? _answers.GetValueOrDefault(path.Split('?')[0] + LocalQuery) : null)
        ?? _answers.GetValueOrDefault(path.Split('?')[0]);

    private string LayoutSources() => string.Join(' ', _node.Requests
        .Where(request => request.Path.StartsWith(LayoutPath, StringComparison.Ordinal))
        .Select(request => request.Path.Contains("local=true") ? "node" : "master"));

    private static object State(
        int version, string? master = "n0", string cluster = "ours", string inSync = "a0", string? store = null, string state = "STARTED")
    {
        var shards = FirstShard(new { state, primary = true, node = "n0", allocation_id = new { id = "a0" } });
        var logs = new { in_sync_allocations = FirstShard(inSync), settings = new { index = new { store = new { type = store } } } };
        return new
        {
            cluster_uuid = cluster,
            version,
            state_uuid = $"state{version}",
            master_node = master,
            nodes = new { n0 = new { name = "es-a1" } },
            metadata = new { indices = new { logs } },
            routing_table = new { indices = new { logs = new { shards } } },
        };

        static Dictionary<int, object[]> FirstShard(object item) => new() { [0] = [item] };
    }

    private static object NodeWith(params string[] roles) => new { nodes = new { n0 = new { name = "es-a1", version = "8.17.2", roles } } };

    private Task<ClusterSnapshot> ReadAsync() => new ClusterReader(_client, Goal, [], _table, Make.Now).ReadAsync(default);

    private async Task<bool> RollPassesAsync(string rule) =>
        Make.Rule(rule).Check(new(Make.Calm(Goal) with { Cluster = await ReadAsync() }, Goal, Policy.Default), SlotSet.Of(0)) is null;

    private async Task<bool> SmokePassesAsync(string check)
    {
        var seen = await SmokeObservation.ReadAsync(_client, tls: false, Make.Now, default);
        return SmokeChecks.All.Single(each => each.Name == check).Judge(seen, Healthy.Expected).Verdict == Verdict.Pass;
    }
}
