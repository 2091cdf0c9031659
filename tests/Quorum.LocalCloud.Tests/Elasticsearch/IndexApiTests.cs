using System.Text.Json.Nodes;
using static Quorum.LocalCloud.Tests.Elasticsearch.SingleNode;

namespace Quorum.LocalCloud.Tests.Elasticsearch;

/// <summary>Tests the settings, aliases and snapshots of an index, as a rebuild of that index uses them.</summary>
public sealed class IndexApiTests(SingleNode node) : IClassFixture<SingleNode>
{
    private const string Hidden = """{"hidden":true,"number_of_replicas":0}""";

    [Theory]
    [InlineData("""{"type":"keywrod"}""", "No handler for type [keywrod]")]
    [InlineData("""{"type":"text","fields":{"b":{"type":"text","analyzer":"own"}}}""", "analyzer [own] has not been configured")]
    [InlineData("""{"index":false}""", "No type specified")]
    public async Task Mapping_ThatCannotBeParsed_IsRefused(string field, string phrase)
    {
        var mappings = $$$"""{"properties":{"a":{{{field}}}}}""";

        var created = await node.SendAsync($"PUT /{node.NewName()}", $$"""{"mappings":{{mappings}}}""");
        var updated = await node.SendAsync($"PUT /{await node.CreateAsync()}/_mapping", mappings);

        Assert.All([created, updated], answer => Assert.Equal(400, answer.Status));
        Assert.All([created, updated], answer => Assert.Contains(phrase, answer.Text));
    }

    [Fact]
    public async Task Write_ThatIsBlockedAndInvalid_ReportsTheBlock()
    {
        var index = await node.CreateAsync("""{"dynamic":"strict"}""");
        Assert.Equal(400, (await node.SendAsync($"PUT /{index}/_doc/1", """{"a":1}""")).Status);

        await node.MustAsync($"PUT /{index}/_block/write");

        Assert.Equal(403, (await node.SendAsync($"PUT /{index}/_doc/1", """{"a":1}""")).Status);
    }

    [Fact]
    public async Task Settings_WithLists_CreateAnEqualIndex()
    {
        var index = await node.CreateAsync(
            """{"properties":{"at":{"type":"date"},"title":{"type":"text","analyzer":"own"}}}""",
            """
            {"sort.field":["at"],"analysis":{"analyzer":{"own":{"tokenizer":"standard","filter":["lowercase","same"]}},
             "filter":{"same":{"type":"synonym","synonyms":["tv, television"]}}}}
            """);
        var definition = await DefinitionAsync(index);
        var copy = node.NewName();

        await node.MustAsync($"PUT /{copy}", definition.ToJsonString());

        AssertJson("""["tv, television"]""", definition["settings"]!["index.analysis.filter.same.synonyms"]);
        AssertJson(definition.ToJsonString(), await DefinitionAsync(copy));
        AssertJson("""["at"]""", (await node.MustAsync($"GET /{copy}/_settings"))[copy]!["settings"]!["index"]!["sort"]!["field"]);
    }

    [Fact]
    public async Task Settings_SetToNull_ReturnToTheirDefaults()
    {
        const string settings =
            """{"hidden":true,"refresh_interval":-1,"default_pipeline":"_none","final_pipeline":"_none","number_of_replicas":0}""";
        var index = await node.CreateAsync(settings: settings);
        var resets = JsonNode.Parse(settings)!.AsObject().Select(setting => $"\"index.{setting.Key}\":null");

        await node.MustAsync($"PUT /{index}/_settings", $"{{{string.Join(',', resets)}}}");

        AssertJson((await DefinitionAsync(await node.CreateAsync())).ToJsonString(), await DefinitionAsync(index));
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public async Task Wildcard_OverAHiddenIndex_FindsItOnlyThroughAVisibleAlias(bool isAliasHidden, int expected)
    {
        var index = await node.CreateAsync(settings: Hidden);
        await node.MustAsync($"PUT /{index}/_doc/1?refresh", "{}");
        Assert.Equal(0, await node.CountAsync($"{index}*"));

        var add = new JsonObject { ["index"] = index, ["alias"] = $"{index}-alias", ["is_hidden"] = isAliasHidden };
        await node.MustAsync("POST /_aliases", $$"""{"actions":[{"add":{{add}}}]}""");

        Assert.Equal(expected, await node.CountAsync($"{index}*"));
    }

    [Fact]
    public async Task HiddenIndex_NeverWrittenTo_IsGreenWithoutASequenceNumber()
    {
        var index = await node.CreateAsync(settings: Hidden);

        var health = await node.MustAsync($"GET /_cluster/health/{index}?wait_for_status=green&wait_for_events=languid");

        Assert.Equal(1, (int)health["active_shards"]!);
        AssertJson("""[{"seq_no.max":"-1"}]""", await node.MustAsync($"GET /_cat/shards/{index}?format=json&h=seq_no.max"));
    }

    [Fact]
    public async Task RemoveIndex_WithAnAliasOfItsName_ReplacesTheIndexOrChangesNothing()
    {
        var (old, successor) = (await node.CreateAsync(), await node.CreateAsync());
        Task<NodeAnswer> ReplaceAsync(string by) => node.SendAsync(
            "POST /_aliases",
            $$$"""{"actions":[{"add":{"index":"{{{by}}}","alias":"{{{old}}}"}},{"remove_index":{"index":"{{{old}}}"}}]}""");

        Assert.Equal(404, (await ReplaceAsync("missing")).Status);
        Assert.Equal(old, (await node.MustAsync($"GET /{old}")).AsObject().Single().Key);

        Assert.Equal(200, (await ReplaceAsync(successor)).Status);
        Assert.Equal(successor, (await node.MustAsync($"GET /{old}")).AsObject().Single().Key);
    }

    [Fact]
    public async Task Snapshot_OfAWrittenAndAnEmptyHiddenIndex_TellsThemApartBySize()
    {
        var (written, empty) = (await node.CreateAsync(), await node.CreateAsync(settings: Hidden));
        await node.MustAsync($"PUT /{written}/_doc/1", "{}");
        var snapshot = await NewSnapshotPathAsync();

        await node.MustAsync($"PUT {snapshot}?wait_for_completion=true");

        var details = (await node.MustAsync($"GET {snapshot}?index_details=true"))["snapshots"]![0]!["index_details"]!;
        Assert.InRange((long)details[empty]!["size_in_bytes"]!, 0, 1023);
        Assert.InRange((long)details[written]!["size_in_bytes"]!, 2048, 4096);
        var store = (await node.MustAsync($"GET /_cat/shards/{written}?format=json&h=store&bytes=b"))[0]!["store"];
        Assert.Equal($"{details[written]!["size_in_bytes"]}", $"{store}");
    }

    [Fact]
    public async Task Snapshot_DeletedWhileItRuns_IsAborted()
    {
        await node.MustAsync($"PUT /{await node.CreateAsync()}/_doc/1", "{}");
        var snapshot = await NewSnapshotPathAsync(bytesPerSecond: 1);
        var waiting = node.SendAsync($"PUT {snapshot}?wait_for_completion=true");
        await NodeClient.UntilAsync(() => node.SendAsync($"GET {snapshot}"), answer => answer.Text.Contains("IN_PROGRESS"));

        await node.MustAsync($"DELETE {snapshot}");

        Assert.Contains("aborted", (await waiting).Text);
        Assert.Equal(404, (await node.SendAsync($"GET {snapshot}")).Status);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Snapshot_OfAnIndexThatChangesMeanwhile_HasItsEarlyDocumentsUnderItsLateAlias()
    {
        var (index, alias) = (await node.CreateAsync(settings: Hidden), node.NewName());
        await node.MustAsync($"PUT /{index}/_doc/1", "{}");
        var snapshot = await NewSnapshotPathAsync(bytesPerSecond: 20);

        await node.MustAsync($"PUT {snapshot}", $$"""{"indices":"{{index}}"}""");
        await node.MustAsync($"PUT /{index}/_doc/2", "{}");
        await node.MustAsync($"PUT /{index}/_settings", """{"hidden":null}""");
        await node.MustAsync("POST /_aliases", $$$"""{"actions":[{"add":{"index":"{{{index}}}","alias":"{{{alias}}}"}}]}""");
        await NodeClient.UntilAsync(() => node.SendAsync($"GET {snapshot}"), answer => answer.Text.Contains("SUCCESS"));
        await node.MustAsync($"DELETE /{index}");
        await node.MustAsync($"POST {snapshot}/_restore?wait_for_completion=true");

        await node.MustAsync($"POST /{index}/_refresh");
        Assert.Equal(1, await node.CountAsync(alias));
        Assert.Equal(1, await node.CountAsync($"{index}*"));
    }

    private async Task<string> NewSnapshotPathAsync(int bytesPerSecond = 1_000_000)
    {
        var name = node.NewName();
        await node.MustAsync(
            $"PUT /_snapshot/{name}",
            $$$"""{"type":"fs","settings":{"location":"{{{name}}}","max_snapshot_bytes_per_sec":"{{{bytesPerSecond}}}b"}}""");
        return $"/_snapshot/{name}/first";
    }

    private async Task<JsonNode> DefinitionAsync(string index)
    {
        var definition = (await node.MustAsync($"GET /{index}?flat_settings=true"))[index]!;
        foreach (var own in (string[])["uuid", "provided_name", "creation_date", "version.created"])
            definition["settings"]!.AsObject().Remove($"index.{own}");
        return definition;
    }
}
