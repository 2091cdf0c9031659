using System.Text.Json.Nodes;
using Quorum.Foundation;
using Quorum.Scenarios.EndToEnd.Seeds;
using Quorum.Scenarios.Operations.Restore;

namespace Quorum.Scenarios.EndToEnd;

/// <summary>Takes a declared index through the commands. It needs a cluster of its own, because it restores all indices.</summary>
internal sealed class DeclaredIndexEndToEnd(Lab lab)
{
    private const string Alias = "shop", FilePath = "cluster/indices/shop.json";
    private const int Count = 20;

    /// <summary>Elasticsearch omits many of these values when it returns the definition, or spells them differently.</summary>
    private const string Definition = """
        {
          "settings": {
            "number_of_shards": 2,
            "index": { "number_of_replicas": 1, "refresh_interval": "1s" },
            "analysis": {
              "filter": { "articles": { "type": "stop", "stopwords": ["a", "the"], "ignore_case": true } },
              "analyzer": { "titles": { "type": "custom", "tokenizer": "standard", "filter": ["lowercase", "articles"] } }
            }
          },
          "mappings": {
            "dynamic": true,
            "date_detection": true,
            "_source": { "enabled": true },
            "dynamic_templates": [{ "labels": { "match": "label_*", "match_mapping_type": "string", "mapping": { "type": "keyword" } } }],
            "properties": {
              "title": {
                "type": "text", "analyzer": "titles", "norms": true, "index_options": "positions", "copy_to": "everything",
                "fields": { "raw": { "type": "keyword", "ignore_above": 256 } }
              },
              "everything": { "type": "text", "analyzer": "standard" },
              "code": { "type": "keyword", "index": true, "doc_values": true, "store": false },
              "price": { "type": "double", "coerce": true, "null_value": 0 },
              "published": { "type": "date", "format": "yyyy-MM-dd||epoch_millis" },
              "updated": { "type": "date", "format": "strict_date_optional_time||epoch_millis" },
              "author": { "type": "object", "dynamic": "strict", "properties": { "name": { "type": "text" } } },
              "stock.count": { "type": "integer" },
              "offers": { "type": "nested", "properties": { "seller": { "type": "keyword" } } },
              "payload": { "type": "object", "enabled": false }
            }
          }
        }
        """;

    private readonly JsonNode _file = JsonNode.Parse(Definition)!;
    private PlainClient _client = null!;

    /// <summary>Elastic's images and simulated nodes have <c>_reindex</c>, but the test images do not.</summary>
    private bool _hasReindex;

    private JsonNode Fields => _file["mappings"]!["properties"]!;

    public static EndToEndTest Named(string name) => new(
        name, "a declared index is created, changed, reported when it is unusable, and restored",
        lab => new DeclaredIndexEndToEnd(lab).RunAsync());

    private async Task<EndToEndResult> RunAsync()
    {
        lab.Copy.Write(FilePath, Definition);
        await lab.MustAsync("Deploy");
        using var client = _client = await PlainClient.OpenAsync(lab, 0);
        _hasReindex = (await client.TrySendAsync("POST", "/_reindex", "{}")).Text.Contains("action_request_validation_exception");

        await FillAsync();
        await AssertNothingToDoAsync();
        await RestoreOverAnUnwrittenIndexAsync();
        await ChangeInPlaceAsync();
        await ChangeATypeAsync();
        await FollowAdviceAsync("PUT", "/_block/write", "index.blocks.write", adviceText: "/_settings");
        await FollowAdviceAsync("POST", "/_close", "is closed", adviceText: "/_open");
        await lab.MustAsync("Snapshot");
        await FollowAdviceAsync("DELETE", "", "index shop is missing", adviceText: "--restore-indices shop");
        await SaveStrayWritesAsync();
        await AssertNothingToDoAsync();
        await RestoreASingleDocumentAsync();
        return new($"{lab.Settings.ElasticsearchVersion}; the rebuild {(_hasReindex ? "succeeded" : "lacked _reindex, and was undone")}");
    }

    /// <summary>The documents add fields that the file does not declare, also inside a declared object.</summary>
    private async Task FillAsync()
    {
        Assert.Equal("shop-1", await HolderAsync());
        for (var id = 1; id <= Count; id++)
        {
            await _client.SendAsync("PUT", $"/shop/_doc/{id}", $$"""
                { "title": "The Book {{id}}", "code": "{{id}}", "published": "2020-01-31", "label_color": "red", "pages": {{id}},
                  "stock": { "count": 1, "shelf": "top" }, "offers": [{ "seller": "ann" }, { "seller": "bob" }] }
                """);
        }
    }

    /// <summary>Deleting the file makes Quorum forget the index, so that Deploy creates its name again, as in a new cluster.</summary>
    private async Task RestoreOverAnUnwrittenIndexAsync()
    {
        await lab.MustAsync("Snapshot");
        File.Delete(lab.PathOf(FilePath));
        await lab.MustAsync("Deploy");
        await _client.SendAsync("DELETE", "/shop-1");
        lab.Copy.Write(FilePath, Definition);
        await lab.MustAsync("Deploy");
        Assert.Equal(("shop-1", 0), (await HolderAsync(), await CountAsync()));
        await lab.MustAsync("Snapshot");

        await lab.MustAsync("RestoreData");

        await AssertUsableAsync(Count);
    }

    private async Task ChangeInPlaceAsync()
    {
        var (settings, mappings) = (_file["settings"]!.AsObject(), _file["mappings"]!.AsObject());
        settings["max_result_window"] = 20000;
        mappings["_meta"] = new JsonObject { ["owner"] = "search team" };
        mappings["runtime"] = new JsonObject { ["edition"] = new JsonObject { ["type"] = "keyword" } };
        Fields["title"]!["search_analyzer"] = "standard";
        Fields["author"]!["properties"]!["born"] = new JsonObject { ["type"] = "date" };
        Assert.Equal(["20000", "search team", "keyword", "standard", "date"], await DeployInPlaceAsync());

        settings.Remove("max_result_window");
        mappings.Remove("_meta");
        mappings.Remove("runtime");
        Fields["title"]!.AsObject().Remove("search_analyzer");
        Assert.Equal(["", "", "", "", "date"], await DeployInPlaceAsync());
    }

    /// <returns>The live values of what <see cref="ChangeInPlaceAsync"/> changes.</returns>
    private async Task<string[]> DeployInPlaceAsync()
    {
        lab.Copy.Write(FilePath, $"{_file}");
        Assert.Contains("update index shop: shop-1, in place", (await lab.MustAsync("Plan")).Output);
        await lab.MustAsync("Deploy");
        await AssertNothingToDoAsync();

        var index = (await _client.GetAsync("/shop"))["shop-1"]!;
        var mappings = index["mappings"]!;
        return
        [
            $"{index["settings"]!["index"]!["max_result_window"]}",
            $"{mappings["_meta"]?["owner"]}",
            $"{mappings["runtime"]?["edition"]?["type"]}",
            $"{mappings["properties"]!["title"]!["search_analyzer"]}",
            $"{mappings["properties"]!["author"]!["properties"]!["born"]?["type"]}",
        ];
    }

    private async Task ChangeATypeAsync()
    {
        var before = $"{_file}";
        Fields["code"]!["type"] = "long";
        lab.Copy.Write(FilePath, $"{_file}");
        var plan = await lab.MustAsync("Plan");
        Assert.Contains("type of field code: keyword → long", plan.Output);
        Assert.Contains("writes are rejected during the copy", plan.Output);

        var refused = await MustFailAsync("Deploy", "--allow reindex-shop-");
        Assert.Equal(["shop-1"], (await _client.IndexStatesAsync(Alias)).Keys);

        var consent = PrintedAdvice.AllCommands(refused.Output).First(command => command.Contains("--allow"));
        var rebuild = await lab.RunAsync(consent);
        Assert.True(rebuild.Succeeded == _hasReindex, rebuild.Output);
        Assert.Equal(_hasReindex ? "shop-2" : "shop-1", await HolderAsync());
        if (_hasReindex) await lab.RunPrintedAsync(rebuild, "DELETE");
        else
        {
            Assert.Contains("its rebuild was undone, and shop-1 is as it was: POST /_reindex", rebuild.Output);
            lab.Copy.Write(FilePath, before);
        }

        Assert.Single(await _client.IndexStatesAsync(Alias));
        await AssertUsableAsync(Count);
    }

    /// <summary>Breaks the index with a request, and repairs it with the command that Status prints.</summary>
    private async Task FollowAdviceAsync(string method, string action, string finding, string adviceText)
    {
        await _client.SendAsync(method, $"/{await HolderAsync()}{action}");
        await MustFailAsync("Smoke", finding);
        var status = await lab.RunAsync("Status");
        Assert.Contains(finding, status.Output);
        if (method == "DELETE")
        {
            await MustFailAsync("Deploy", finding);
            Assert.Empty(await _client.IndexStatesAsync(Alias));
        }

        await lab.RunPrintedAsync(status, adviceText);

        await AssertUsableAsync(Count);
    }

    private async Task SaveStrayWritesAsync()
    {
        const string stray = """{ "code": "99" }""";
        var index = await HolderAsync();
        await _client.SendAsync("DELETE", $"/{index}");
        await _client.SendAsync("PUT", "/shop/_doc/stray", stray);
        var status = await lab.RunAsync("Status");
        Assert.Contains("a write has created a plain index in its place", status.Output);

        var restore = await lab.RunAsync(PrintedAdvice.AllCommands(status.Output).First(command => command[0] == "RestoreData"));

        Assert.False(restore.Succeeded, restore.Output);
        await lab.RunPrintedAsync(restore, "/_block/write");
        await lab.RunPrintedAsync(restore, "/_refresh");
        if (_hasReindex) await lab.RunPrintedAsync(restore, "/_reindex");
        else await _client.SendAsync("PUT", $"/{index}/_doc/stray", stray);
        await lab.RunPrintedAsync(restore, "/_aliases");
        Assert.Equal(index, await HolderAsync());
        await AssertUsableAsync(Count + 1);
    }

    /// <summary>A snapshot does not count documents. An index with one small document and many empty shards must not seem empty.</summary>
    private async Task RestoreASingleDocumentAsync()
    {
        lab.Copy.Write("cluster/indices/notes.json", """{ "settings": { "number_of_shards": 12 } }""");
        await lab.MustAsync("Deploy");
        await _client.SendAsync("PUT", "/notes/_doc/1", "{}");
        await lab.MustAsync("Snapshot");
        await _client.SendAsync("DELETE", "/notes-1");
        await lab.MustAsync("Snapshot");

        await lab.MustAsync("RestoreData --restore-indices notes");

        Assert.Equal("notes-1", $"{(await _client.GetAsync("/notes/_doc/1"))["_index"]}");
    }

    private async Task AssertNothingToDoAsync()
    {
        Assert.DoesNotContain("index shop", (await lab.MustAsync("Plan")).Output);
        Assert.All((await lab.MustDeployAsync()).Outcomes, outcome => Assert.Equal(StageResult.Unchanged, outcome.Result));
    }

    private async Task AssertUsableAsync(int count)
    {
        await _client.UntilGreenAsync();
        Assert.Equal(count, await CountAsync());
        await _client.SendAsync("PUT", "/shop/_doc/probe", "{}");
        await _client.SendAsync("DELETE", "/shop/_doc/probe");
        Assert.DoesNotContain("index shop", (await lab.MustAsync("Status")).Output);
    }

    private async Task<LabRun> MustFailAsync(string command, string text)
    {
        var run = await lab.RunAsync(command);
        Assert.True(!run.Succeeded && run.Output.Contains(text), $"{command} did not fail with \"{text}\":\n{run.Output}");
        return run;
    }

    private async Task<string> HolderAsync() => Assert.Single((await _client.GetAsync("/shop")).AsObject()).Key;

    private async Task<int> CountAsync()
    {
        await _client.SendAsync("POST", "/shop/_refresh");
        return (int)(await _client.GetAsync("/shop/_count"))["count"]!;
    }
}
