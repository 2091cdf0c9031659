using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Quorum.Scenarios.EndToEnd.Seeds;

namespace Quorum.Scenarios.EndToEnd.Reindex;

/// <summary>Rebuilds a declared index on a server with a real <c>_reindex</c>. The tests fail if OpenSearch is not installed.</summary>
[NeedsProcess("OpenSearch has the real clock", Tier.Scheduled)]
[Trait("Fixture", nameof(OpenSearchNodes))]
[Trait("Weight", "3")]
public sealed class RebuildOnOpenSearchTests(OpenSearchNodes nodes) : LabScenario, IClassFixture<OpenSearchNodes>
{
    private const int Count = 5000;

    private const string Alias = "shop", Old = "shop-1", New = "shop-2";

    private OpenSearchIndex? _index;

    private OpenSearchIndex Index => _index!;

    private PlainClient Plain => Index.Plain;

    public override async ValueTask DisposeAsync()
    {
        _index?.Dispose();
        await base.DisposeAsync();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Rebuild_OfAnIndexWithRoutingAndAliases_KeepsAllOfIt(int shards)
    {
        var settings = $$""" "number_of_shards": {{shards}}, "refresh_interval": "1h" """;
        await CreateAsync(settings);
        await Plain.SendAsync("PUT", "/shop/_doc/routed?routing=north&version=41&version_type=external", """{"code":"7","extra":true}""");
        await Plain.SendAsync("PUT", "/shop/_doc/1", """{"code":"7"}""");
        await Plain.SendAsync("DELETE", "/shop/_doc/2");
        await Plain.SendAsync("PUT", $"/{Old}/_alias/sevens", """{"filter":{"term":{"code":"7"}},"routing":"north"}""");
        await Plain.SendAsync("PUT", $"/{Old}/_alias/{Alias}", """{"is_write_index":true}""");
        var aliases = (await Plain.GetAsync($"/{Old}/_alias"))[Old];

        Assert.Empty(await Index.RebuildAsync(FileWith("long", settings)));

        var rebuilt = (await Plain.GetAsync($"/{Alias}?flat_settings=true"))[New]!;
        Assert.Equal("long", $"{rebuilt["mappings"]!["properties"]!["code"]!["type"]}");
        Assert.Equal("boolean", $"{rebuilt["mappings"]!["properties"]!["extra"]!["type"]}");
        Assert.Equal("1h", $"{rebuilt["settings"]!["index.refresh_interval"]}");
        Assert.Null(rebuilt["settings"]!["index.final_pipeline"]);
        Assert.Null(rebuilt["settings"]!["index.hidden"]);
        Assert.True(JsonNode.DeepEquals(aliases!["aliases"], rebuilt["aliases"]), $"{rebuilt["aliases"]}");
        Assert.Equal(await DocumentsAsync(Old, "first"), await DocumentsAsync(New, "first"));
        Assert.Equal(await DocumentsAsync(Old, "first"), await DocumentsAsync(New, "second"));
        Assert.Contains("""routed 41 north {"code":"7","extra":true}""", await DocumentsAsync(Alias, "first"));
        Assert.Equal(Count, await CountAsync("shop*"));
        Assert.Equal(New, await WriteAsync());
        Assert.Contains("cluster_block_exception", (await Plain.TrySendAsync("POST", $"/{Old}/_doc", "{}")).Text);
        Assert.Empty(await Index.DeployAsync(FileWith("long", settings)));
    }

    [Fact]
    public async Task Search_BeforeEachRequestOfARebuild_FindsEachDocumentOnce()
    {
        await CreateAsync();
        await Plain.SendAsync("POST", "/shop/_refresh");
        var counts = new ConcurrentBag<int>();
        Index.BeforeRequest = async _ => counts.Add(await CountAsync("shop*"));

        Assert.Empty(await Index.RebuildAsync(FileWith("long")));

        Assert.Equal([Count], counts.Distinct());
    }

    [Fact]
    public async Task Rebuild_OfAnIndexWithPipelines_RunsThemOnlyOnNewWrites()
    {
        const string settings = """ "default_pipeline": "default", "final_pipeline": "final", "refresh_interval": "1h" """;
        await CreateAsync(settings);

        Assert.Empty(await Index.RebuildAsync(FileWith("long", settings)));

        await Plain.SendAsync("PUT", "/shop/_doc/later", """{"code":1}""");
        foreach (var id in (string[])["1", "later"])
            Assert.Equal("""["default","final"]""", (await Plain.GetAsync($"/{New}/_source/{id}"))["stamps"]!.ToJsonString());
        Assert.Equal("1h", $"{(await Plain.GetAsync($"/{New}/_settings"))[New]!["settings"]!["index"]!["refresh_interval"]}");
    }

    [Fact]
    public async Task Rebuild_OfAnIndexThatLimitsItsSearches_CopiesInSmallerBatches()
    {
        const string settings = """ "max_result_window": 100 """;
        await CreateAsync(settings);

        Assert.Empty(await Index.RebuildAsync(FileWith("long", settings)));

        Assert.Equal(Count, await CountAsync(New));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Rebuild_OfADocumentThatTheNewMappingRejects_IsUndoneAndQuotesNothing(int shards)
    {
        var settings = $""" "number_of_shards": {shards} """;
        await CreateAsync(settings);
        await Plain.SendAsync("PUT", "/shop/_doc/private-id", """{"code":"private text"}""");

        var problem = Assert.Single(await Index.RebuildAsync(FileWith("long", settings)));

        Assert.EndsWith("the copy ended with mapper_parsing_exception", problem.What);
        Assert.DoesNotContain("private", $"{problem.What} {problem.Remedy}");
        var details = PrintedAdvice.AllCommands($"{problem.Remedy}")[0][1];
        Assert.Contains("private text", $"{await Plain.GetAsync(details)}");
        await AssertUndoneAsync();
    }

    [Fact]
    public async Task Rebuild_InterruptedDuringTheCopy_CancelsItAndIsUndone()
    {
        await CreateAsync();
        using var ctrlC = new CancellationTokenSource();
        var task = "";
        DuringAnEndlessCopy(path =>
        {
            task = path;
            return ctrlC.CancelAsync();
        });

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Index.RebuildAsync(FileWith("long"), ctrlC.Token));

        await AssertUndoneAsync();
        Assert.NotNull((await Plain.GetAsync(task))["response"]!["canceled"]);
    }

    [Fact]
    public async Task Rebuild_WhoseTaskSomebodyCancels_IsUndone()
    {
        await CreateAsync();
        DuringAnEndlessCopy(task => Plain.SendAsync("POST", $"{task}/_cancel"));

        var problem = Assert.Single(await Index.RebuildAsync(FileWith("long")));

        Assert.Matches("the copy ended with (a cancellation|task_cancelled_exception)", problem.What);
        await AssertUndoneAsync();
    }

    [Fact]
    public async Task Rebuild_WhoseBlockIsLiftedForAnUpdate_IsUndoneAndKeepsTheUpdate()
    {
        await CreateAsync();
        Once($"/{New}/_count", async _ =>
        {
            await Plain.SendAsync("PUT", $"/{Old}/_settings", """{"index.blocks.write":false}""");
            await Plain.SendAsync("PUT", "/shop/_doc/1", """{"code":"99"}""");
            await Plain.SendAsync("PUT", $"/{Old}/_block/write");
        });

        var problem = Assert.Single(await Index.RebuildAsync(FileWith("long")));

        Assert.Contains("may have taken writes during the copy", problem.What);
        Assert.Equal("99", $"{(await Plain.GetAsync("/shop/_source/1"))["code"]}");
        await AssertUndoneAsync();
    }

    /// <summary>Without <c>must_exist</c>, the server would skip the one removal, and carry out the other actions.</summary>
    [Fact]
    public async Task Rebuild_WhenAnAliasIsRemovedAtTheLastMoment_MovesNone()
    {
        await CreateAsync();
        await Plain.SendAsync("PUT", $"/{Old}/_alias/retired");
        Once("/_aliases", _ => Plain.SendAsync("DELETE", $"/{Old}/_alias/retired"));

        var problem = Assert.Single(await Index.RebuildAsync(FileWith("long")));

        Assert.Contains("its rebuild was undone", problem.What);
        Assert.False((await Plain.TrySendAsync("GET", "/_alias/retired", null)).IsSuccess);
        await AssertUndoneAsync();
    }

    private static string FileWith(string type, string settings = "") =>
        $$"""{ "settings": { {{settings}} }, "mappings": { "properties": { "code": { "type": "{{type}}" } } } }""";

    private async Task CreateAsync(string settings = "")
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "OpenSearch is installed only on Linux.");
        _index = new(Lab, await nodes.AddressAsync(Lab), Alias);
        await Plain.SendAsync("DELETE", $"/{Old},{New}?ignore_unavailable=true");
        foreach (var name in (string[])["default", "final"])
        {
            var pipeline = $$"""{ "processors": [{ "append": { "field": "stamps", "value": "{{name}}" } }] }""";
            await Plain.SendAsync("PUT", $"/_ingest/pipeline/{name}", pipeline);
        }

        Assert.Empty(await Index.DeployAsync(FileWith("keyword", settings)));
        await Index.FillAsync(Count, id => $$"""{"code":"{{id}}"}""");
    }

    /// <summary>Acts before Quorum's first request whose path begins with the prefix. The action gets the whole path.</summary>
    private void Once(string prefix, Func<string, Task> act)
    {
        var calls = 0;
        Index.BeforeRequest = request => request.RequestUri!.AbsolutePath is var path && path.StartsWith(prefix, StringComparison.Ordinal)
            && Interlocked.Increment(ref calls) == 1 ? act(path) : Task.CompletedTask;
    }

    /// <summary>Throttles the copy so that it waits for days after its first batch, and acts once that batch has arrived.</summary>
    private void DuringAnEndlessCopy(Func<string, Task> act)
    {
        Once("/_tasks/", async task =>
        {
            await Lab.UntilAsync(async () =>
                (int)(await Plain.GetAsync($"/{New}/_stats/indexing"))["_all"]!["primaries"]!["indexing"]!["index_total"]! > 0);
            await act(task);
        });
        var acting = Index.BeforeRequest;
        Index.BeforeRequest = request =>
        {
            if (request.RequestUri is { AbsolutePath: "/_reindex" } uri) request.RequestUri = new($"{uri}&requests_per_second=0.001");
            return acting(request);
        };
    }

    private async Task AssertUndoneAsync()
    {
        Assert.Empty((await Plain.GetAsync("/_tasks?actions=*reindex&group_by=none"))["tasks"]!.AsArray());
        Assert.Equal([Old], (await Plain.IndexStatesAsync(Alias)).Keys);
        Assert.Null((await Plain.GetAsync($"/{Old}/_settings"))[Old]!["settings"]!["index"]!["hidden"]);
        Assert.Equal(Old, await WriteAsync());
    }

    private async Task<string> WriteAsync() => $"{(await Plain.SendAsync("POST", "/shop/_doc", """{"code":"1"}"""))["_index"]}";

    private async Task<int> CountAsync(string pattern) => (int)(await Plain.GetAsync($"/{pattern}/_count"))["count"]!;

    /// <summary>Reads the shard copies of one node. Each node has a copy of every shard.</summary>
    private async Task<List<string>> DocumentsAsync(string index, string node)
    {
        var hits = (await Plain.GetAsync($"/{index}/_search?size=10000&version=true&preference=_only_nodes:{node}"))["hits"]!["hits"]!;
        var lines = hits.AsArray().Select(hit => $"{hit!["_id"]} {hit["_version"]} {hit["_routing"]} {hit["_source"]!.ToJsonString()}");
        return [.. lines.Order(StringComparer.Ordinal)];
    }
}
