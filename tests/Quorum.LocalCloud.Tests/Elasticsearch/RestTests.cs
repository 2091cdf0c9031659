using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.LocalCloud.Elasticsearch;

namespace Quorum.LocalCloud.Tests.Elasticsearch;

public sealed class RestTests
{
    [Theory]
    [InlineData("a.b", """{"a":{"b":1}}""")]
    [InlineData("a.*.d", """{"a":{"c":{"d":2}}}""")]
    [InlineData("**.d", """{"a":{"c":{"d":2}},"list":[{"d":3}]}""")]
    [InlineData("list.e", """{"list":[{"e":4}]}""")]
    [InlineData("flat.x.*", "{}")]
    [InlineData(@"flat.x\.y\.z", """{"flat":{"x.y.z":5}}""")]
    [InlineData("flat.x*", """{"flat":{"x.y.z":5}}""")]
    [InlineData("nothing", "{}")]
    public void FilterPath_OfAPattern_KeepsWhatItNames(string pattern, string expected)
    {
        var node = JsonNode.Parse("""{"a":{"b":1,"c":{"d":2}},"list":[{"d":3,"e":4}],"flat":{"x.y.z":5}}""");
        Assert.Equal(expected, FilterPath.Apply(node!, pattern).ToJsonString());
    }

    [Fact]
    public async Task Api_OnThreeNodes_AnswersInElasticsearchsShapes()
    {
        await using var cluster = await new SimulatedCluster().StartAllAsync();
        await cluster.PutAsync("es-a1", "books", """{"settings":{"number_of_replicas":1}}""");
        await cluster.GreenAsync("es-a1");

        Assert.Equal(
            "index prirep state\nbooks p      STARTED\nbooks r      STARTED\n",
            (await cluster.GetAsync("es-a1", "_cat/shards?v&h=index,prirep,state")).Text);
        Assert.Equal(
            """[{"n":"es-c1","r":"cdfhilmrstw"},{"n":"es-b1","r":"cdfhilmrstw"},{"n":"es-a1","r":"cdfhilmrstw"}]""",
            (await cluster.GetAsync("es-b1", "_cat/nodes?format=json&h=n,r&s=name:desc")).Text);
        // The columns that people see without asking for any.
        foreach (var (table, columns) in new[]
        {
            ("nodes", "ip heap.percent ram.percent cpu load_1m load_5m load_15m node.role master name"),
            ("shards", "index shard prirep state docs store dataset ip node"),
            ("indices", "health status index uuid pri rep docs.count docs.deleted store.size pri.store.size dataset.size"),
            ("master", "id host ip node"),
            ("allocation", "shards shards.undesired disk.indices disk.used disk.avail disk.total disk.percent host ip node node.role"),
            ("pending_tasks", "insertOrder timeInQueue priority source"),
            ("nodeattrs", "node host ip attr value"),
            ("health", "epoch timestamp cluster status node.total node.data shards pri relo init unassign unassign.pri pending_tasks "
                + "max_task_wait_time active_shards_percent"),
            ("recovery", "index shard time type stage source_host source_node target_host target_node repository snapshot files "
                + "files_recovered files_percent files_total bytes bytes_recovered bytes_percent bytes_total translog_ops "
                + "translog_ops_recovered translog_ops_percent"),
        })
        {
            var head = (await cluster.GetAsync("es-a1", $"_cat/{table}?v")).Text.Split('\n')[0];
            Assert.Equal(columns.Split(' '), head.Split(' ', StringSplitOptions.RemoveEmptyEntries));
        }

        Assert.Equal("green", (await cluster.GetAsync("es-a1", "_health_report?verbose=false")).Json!["status"]!.ToString());
        Assert.Equal("RUNNING", (await cluster.GetAsync("es-a1", "_slm/status")).Json!["operation_mode"]!.ToString());
        var timedOut = await cluster.GetAsync("es-a1", "_cluster/health?wait_for_nodes=4&timeout=200ms");
        Assert.Equal((408, true), (timedOut.Status, timedOut.Json!["timed_out"]!.GetValue<bool>()));
        Assert.Equal("green", (await cluster.GetAsync("es-a1", "_cluster/health/book*")).Json!["status"]!.ToString());
        Assert.Equal("red", (await cluster.GetAsync("es-a1", "_cluster/health/other?timeout=0")).Json!["status"]!.ToString());
    }

    // As a real 8.17.2 answers.
    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Client_HeadroomAndAnIndexThatNoNodeMayTake_ReadsWhatTheServerWouldSay()
    {
        await using var cluster = await new SimulatedCluster().StartAllAsync();
        using var http = new HttpMessageInvoker(new SocketsHttpHandler { UseProxy = false });
        var client = new ElasticsearchClient(http, [.. cluster.Nodes.Values], LongTimeouts.Client);
        Assert.Equal(200L << 30, DiskWatermark.Low(await client.SettingsAsync(default)).Headroom);
        await client.PutSettingsAsync(new Dictionary<string, string?> { [DiskWatermark.LowSetting] = "85%" }, default);
        Assert.Null(DiskWatermark.Low(await client.SettingsAsync(default)).Headroom);

        await cluster.PutAsync("es-a1", "nowhere?wait_for_active_shards=0", """{"settings":{"routing.allocation.enable":"none"}}""");
        Assert.Equal(["nowhere[0]"], (await client.LocalViewAsync(default)).RedShards);
        Assert.Equal("red", $"{(await cluster.GetAsync("es-a1", "_cluster/health")).Json!["status"]}");
        await client.DeleteIndexAsync("nowhere", default);

        await cluster.PutAsync("es-a1", "new?wait_for_active_shards=0", """{"settings":{"number_of_shards":6}}""");
        Assert.Empty((await client.LocalViewAsync(default)).RedShards);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Search_ForAWord_FindsWhatTheAnalyzerWouldFindOrIsRefused()
    {
        await using var cluster = new SimulatedCluster(["es-a1"]);
        await cluster.StartAllAsync();
        await cluster.PutAsync("es-a1", "books/_doc/1?refresh", """{"title":"Dune messiah","note":"don't","year":1969}""");

        Task<NodeAnswer> Search(string query) =>
            cluster.SendAsync("es-a1", "POST", "books/_search", $$"""{"query":{{query}}}""");
        foreach (var (query, hits) in new[] { ("title:Dune", 1), ("title:MESSIAH part", 1), ("title:Dun", 0), ("other:Dune", 0) })
        {
            var (field, text) = (query.Split(':')[0], query.Split(':')[1]);
            var answer = await Search($$$"""{"match":{"{{{field}}}":"{{{text}}}"}}""");
            Assert.Equal((query, hits), (query, (int)answer.Json!["hits"]!["total"]!["value"]!));
        }
        foreach (var query in new[]
        {
            """{"match":{"note":"don"}}""",
            """{"match":{"year":"y1969"}}""",
            """{"match":{"title":"1965-08-01"}}""",
            """{"term":{"title":"dune"}}""",
            """{"range":{"year":{"gte":1}}}""",
        })
        {
            var refused = await Search(query);
            Assert.Equal(400, refused.Status);
            Assert.Contains("not modelled by the embedded Elasticsearch: POST /books/_search (", refused.Text, StringComparison.Ordinal);
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Operation_NotModelled_IsRefusedByName()
    {
        await using var cluster = new SimulatedCluster(["es-a1"]);
        await cluster.StartAllAsync();
        foreach (var (method, path) in new[]
        {
            ("POST", "books/_update/1"),
            ("GET", "_cat/thread_pool"),
            ("POST", "books/_update_by_query"),
            ("GET", "_cluster/stats"),
            ("POST", "_cluster/reroute"),
            ("GET", "books/_segments"),
        })
        {
            var answer = await cluster.SendAsync("es-a1", method, path, method == "POST" ? "{}" : null);
            Assert.Equal(400, answer.Status);
            Assert.Equal($"not modelled by the embedded Elasticsearch: {method} /{path}", answer.Json!["error"]!["reason"]!.ToString());
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task PausedNode_AnswersNothing_UntilItGoesOn()
    {
        await using var cluster = await new SimulatedCluster().StartAllAsync();
        var node = cluster.Runtime.Node("es-c1")!;
        cluster.World.Do(() => cluster.Runtime.Model.PauseNode(node, true));
        var waiting = cluster.GetAsync("es-c1", "");
        Assert.Equal(200, (await cluster.GetAsync("es-a1", "")).Status);
        Assert.False(waiting.IsCompleted);
        cluster.World.Do(() => cluster.Runtime.Model.PauseNode(node, false));
        Assert.Equal(200, (await waiting).Status);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task ConcurrentWrites_ThroughAStoppingNode_AreOnEveryCopyWhenAcknowledged()
    {
        await using var cluster = await new SimulatedCluster().StartAllAsync();
        await cluster.PutAsync("es-a1", "books", """{"settings":{"number_of_shards":2,"number_of_replicas":2}}""");
        await cluster.GreenAsync("es-a1");
        var acknowledged = new System.Collections.Concurrent.ConcurrentBag<string>();
        var rolled = false;
        var writers = new[] { "es-a1", "es-b1" }.Select(async via =>
        {
            for (var n = 0; !Volatile.Read(ref rolled); n++)
            {
                try { if ((await cluster.PutAsync(via, $"books/_create/{via}-{n}", "{}")).Status == 201) acknowledged.Add($"{via}-{n}"); }
                catch (HttpRequestException) { await Task.Delay(20); }
            }
        }).ToArray();
        foreach (var name in cluster.Names)
        {
            await cluster.StopAsync(name);
            await cluster.StartAsync(name);
            await NodeClient.UntilAsync(
                () => cluster.GetAsync(name, "_cluster/health?wait_for_status=green&wait_for_nodes=3&timeout=5s"),
                r => r.Status == 200);
        }
        Volatile.Write(ref rolled, true);
        await Task.WhenAll(writers);

        Assert.NotEmpty(acknowledged);
        var ids = new JsonArray([.. acknowledged.Select(a => (JsonNode)a)]).ToJsonString();
        foreach (var node in await cluster.NodeIdsAsync())
        {
            var path = $"books/_mget?preference=_only_nodes:{node}&_source=false";
            var found = (await cluster.SendAsync("es-a1", "POST", path, $$"""{"ids":{{ids}}}""")).Json!["docs"]!.AsArray();
            Assert.All(found, d => Assert.True(d!["found"]!.GetValue<bool>()));
        }
    }
}
