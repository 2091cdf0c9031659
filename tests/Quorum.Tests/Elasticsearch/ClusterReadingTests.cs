using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Elasticsearch;
using Quorum.Roll;
using Quorum.Rollout;
using Quorum.Smoke;
using Quorum.Tests.Rollout;
using Quorum.Tests.Smoke;

namespace Quorum.Tests.Elasticsearch;

/// <summary>From Elasticsearch's answers to a verdict: the roll and the smoke test judge a cluster as the server does.</summary>
public sealed class ClusterReadingTests : IDisposable
{
    private const string Watermark = "cluster.routing.allocation.disk.watermark.", Nodes = "/_nodes/settings,process,jvm";
    private static readonly Goal Goal = Make.Goal(3, 1);

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly ScriptedNode _node;
    private readonly ElasticsearchClient _client;
    private readonly Dictionary<string, object> _answers = new()
    {
        ["/_cluster/health"] = new { status = "green" },
        ["/_cluster/settings"] = new { },
        ["/_cluster/state/metadata"] = new { },
        ["/_cat/master"] = new[] { new { node = "es-a1" } },
        ["/_cat/shards"] = new[] { new { index = "logs", shard = 0, prirep = "p", state = "STARTED", node = "es-a1", id = "n0" } },
        ["/_snapshot/_status"] = new { snapshots = Array.Empty<object>() },
        [Nodes] = NodeWith("data"),
    };

    public ClusterReadingTests()
    {
        _node = new(request => _answers.TryGetValue(request.Path.Split('?')[0], out var answer)
            ? new(200, JsonSerializer.Serialize(answer))
            : new(400, """{"error":"no handler found"}"""));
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
    public async Task Disk_OfAnySize_IsJudgedByTheWatermarkInForce(
        long totalGiB, long freeGiB, string? defaultHeadroom, string given, bool passes, string role = "data")
    {
        var defaults = new Dictionary<string, string> { [Watermark + "low"] = "85%" };
        if (defaultHeadroom is not null) defaults[Watermark + "low.max_headroom"] = defaultHeadroom;
        var persistent = given.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(each => each.Split('='))
            .ToDictionary(pair => Watermark + pair[0], pair => pair[1]);
        _answers["/_cluster/settings"] = new { persistent, defaults };
        _answers["/_nodes/stats/fs,jvm"] = new { nodes = new { n0 = Disk("es-a1", totalGiB, freeGiB), n1 = Disk("es-b1", 100, 99) } };
        _answers[Nodes] = NodeWith(role);

        Assert.Equal((passes, passes), (await RollPassesAsync("disk-low-watermark"), await SmokePassesAsync("disk-below-low-watermark")));

        static object Disk(string name, long total, long free) =>
            new { name, fs = new { total = new { total_in_bytes = total << 30, available_in_bytes = free << 30 } } };
    }

    [Theory]
    [InlineData("snapshot", true)]
    [InlineData("hybridfs", false)]
    [InlineData(null, false)]
    public async Task Index_WithoutReplicas_PassesOnlyWhenKnownToBeMountedFromASnapshot(string? store, bool passes)
    {
        if (store is not null) _answers["/_settings"] = new { logs = new { settings = new JsonObject { ["index.store.type"] = store } } };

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

    [Fact]
    public async Task Node_ReportingNoRole_HasNone()
    {
        _answers[Nodes] = NodeWith();
        Assert.Equal(SlotRoles.None, (await ReadAsync()).Nodes[0]!.Roles);
    }

    private static object NodeWith(params string[] roles) => new { nodes = new { n0 = new { name = "es-a1", version = "8.17.2", roles } } };

    private Task<ClusterSnapshot> ReadAsync() => new ClusterReader(_client, Goal, [], Make.Now).ReadAsync(default);

    private async Task<bool> RollPassesAsync(string rule) =>
        Make.Rule(rule).Check(new(Make.Calm(Goal) with { Cluster = await ReadAsync() }, Goal, Policy.Default), SlotSet.Of(0)) is null;

    private async Task<bool> SmokePassesAsync(string check)
    {
        var seen = await SmokeObservation.ReadAsync(_client, tls: false, Make.Now, default);
        return SmokeChecks.All.Single(each => each.Name == check).Judge(seen, Healthy.Expected).Verdict == Verdict.Pass;
    }
}
