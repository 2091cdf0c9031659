using System.Text.Json.Nodes;
using static Quorum.LocalCloud.Tests.Elasticsearch.SingleNode;

namespace Quorum.LocalCloud.Tests.Elasticsearch;

/// <summary>Tests <c>_reindex</c> and its tasks.</summary>
public sealed class ReindexTests(SingleNode node) : IClassFixture<SingleNode>
{
    private const int DocumentCount = 20;
    private const string ListTasks = "GET /_tasks?actions=*reindex&detailed=true&group_by=none";

    [Fact]
    public async Task Copy_OfAnIndex_HasItsRefreshedDocumentsWithVersionRoutingAndVisibleSource()
    {
        var source = await node.CreateAsync("""{"_source":{"excludes":["secret"]}}""", """{"refresh_interval":-1}""");
        var target = await node.CreateAsync(settings: """{"refresh_interval":-1,"number_of_shards":3}""");
        await node.MustAsync($"PUT /{source}/_doc/1?routing=r&version=7&version_type=external&refresh", """{"a":1,"secret":2}""");
        await node.MustAsync($"PUT /{source}/_doc/unrefreshed", "{}");

        var task = await StartAsync(source, target);
        await node.MustAsync($"DELETE /{source}/_doc/1?routing=r&refresh");
        await ResultAsync(task);

        var hit = Assert.Single((await node.MustAsync($"POST /{target}/_search", """{"version":true}"""))["hits"]!["hits"]!.AsArray());
        AssertJson($$$"""{"_index":"{{{target}}}","_id":"1","_version":7,"_score":1,"_routing":"r","_source":{"a":1}}""", hit);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Copy_ThatTheClientWaitsFor_ReadsAnAliasAndCreatesItsTarget()
    {
        var (source, alias, target) = (await FilledIndexAsync(), node.NewName(), node.NewName());
        await node.MustAsync("POST /_aliases", $$$"""{"actions":[{"add":{"index":"{{{source}}}","alias":"{{{alias}}}"}}]}""");

        var response = await node.MustAsync(
            "POST /_reindex?refresh", $$$"""{"source":{"index":"{{{alias}}}"},"dest":{"index":"{{{target}}}"}}""");

        Assert.Equal(DocumentCount, (int)response["created"]!);
        Assert.Equal(4, (int)response["batches"]!);
        Assert.Equal(DocumentCount, await node.CountAsync(target));
    }

    [Theory]
    [InlineData("""{"dynamic":"strict"}""", null, 400, "strict_dynamic_mapping_exception")]
    [InlineData("{}", "_block/write", 403, "cluster_block_exception")]
    [InlineData("{}", "_doc/1", 409, "version_conflict_engine_exception")]
    public async Task Copy_ThatTheTargetRejects_EndsAfterThatBatchWithFailures(string mappings, string? put, int status, string type)
    {
        var (source, target) = (await FilledIndexAsync(), await node.CreateAsync(mappings));
        if (put is not null) await node.MustAsync($"PUT /{target}/{put}", "{}");

        var answer = await node.SendAsync("POST /_reindex", Body(source, target));

        Assert.Equal(status, answer.Status);
        Assert.Equal(type, $"{answer.Json!["failures"]![0]!["cause"]!["type"]}");
        Assert.Equal(1, (int)answer.Json["batches"]!);
    }

    [Fact]
    public async Task Task_WithAnUnusableSource_HasTheErrorInItsResult()
    {
        var (withoutSource, target) = (await node.CreateAsync("""{"_source":{"enabled":false}}"""), await node.CreateAsync());
        await node.MustAsync($"PUT /{withoutSource}/_doc/1?refresh", "{}");

        foreach (var (source, phrase) in new[] { (withoutSource, "didn't store _source"), ("none", "no such index"), (target, "reading") })
            Assert.Contains(phrase, $"{(await ResultAsync(await StartAsync(source, target)))["error"]!["reason"]}");
    }

    [Theory]
    [InlineData("", """{"source":{"index":"a"},"dest":{"index":"b"},"script":{}}""", "(script)")]
    [InlineData("", """{"source":{"index":"a","remote":{}},"dest":{"index":"b"}}""", "(source.remote)")]
    [InlineData("", """{"source":{"index":"a"},"dest":{"index":"b","pipeline":"p"}}""", "(running a pipeline)")]
    [InlineData("?requests_per_second=1", "{}", "(the parameter requests_per_second)")]
    [InlineData("?slices=0", """{"source":{"index":"a"},"dest":{"index":"b"}}""", "[slices] must be")]
    [InlineData("", """{"source":{"index":"a"}}""", "index must be specified")]
    public async Task Request_InvalidOrNotModelled_IsRefusedByName(string query, string body, string phrase)
    {
        var answer = await node.SendAsync($"POST /_reindex{query}", body);

        Assert.Equal(400, answer.Status);
        Assert.Contains(phrase, answer.Text);
    }

    [Fact]
    public async Task Task_WithSlices_ListsItsChildrenAndCanBeCancelledOnce()
    {
        var (source, target) = (await FilledIndexAsync(shards: 2), await node.CreateAsync());
        var task = await StartLongCopyAsync(source, target);

        var listed = (await node.MustAsync(ListTasks))["tasks"]!.AsArray();
        Assert.Equal(["", task, task], listed.Select(each => $"{each!["parent_task_id"]}"));
        Assert.All(listed, each => Assert.Equal($"reindex from [{source}] to [{target}]", $"{each!["description"]}"));
        Assert.Equal([0, DocumentCount], (int[])[TotalOf(listed[0]), TotalOf(listed[1]) + TotalOf(listed[2])]);

        await node.MustAsync($"POST /_tasks/{task}/_cancel");

        Assert.Equal("by user request", $"{(await ResultAsync(task))["response"]!["canceled"]}");
        Assert.Empty((await node.MustAsync(ListTasks))["tasks"]!.AsArray());
        var again = await node.MustAsync($"POST /_tasks/{task}/_cancel?wait_for_completion=true");
        Assert.Equal("resource_not_found_exception", $"{again["node_failures"]![0]!["caused_by"]!["type"]}");

        static int TotalOf(JsonNode? task) => (int)task!["status"]!["total"]!;
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Task_WhoseTargetIsDeleted_CreatesItAgain()
    {
        var (source, target) = (await FilledIndexAsync(), await node.CreateAsync());
        var task = await StartLongCopyAsync(source, target);

        await node.MustAsync($"DELETE /{target}");

        Assert.Empty((await ResultAsync(task))["response"]!["failures"]!.AsArray());
        Assert.Equal(DocumentCount, await node.CountAsync(target));
    }

    [Fact]
    public async Task Task_WhoseSourceIsDeleted_Fails()
    {
        var source = await FilledIndexAsync();
        var task = await StartLongCopyAsync(source, await node.CreateAsync());

        await node.MustAsync($"DELETE /{source}");

        Assert.Equal("search_phase_execution_exception", $"{(await ResultAsync(task))["error"]!["type"]}");
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Task_WhoseNodeRestarts_IsLost()
    {
        var task = await StartLongCopyAsync(await FilledIndexAsync(), await node.CreateAsync());

        await node.Cluster.KillAsync("es-a1");
        await node.Cluster.StartAllAsync();

        var answer = await node.SendAsync($"GET /_tasks/{task}");
        Assert.Equal(404, answer.Status);
        Assert.Contains("isn't running and hasn't stored its results", answer.Text);
    }

    private async Task<string> FilledIndexAsync(int shards = 1)
    {
        var index = await node.CreateAsync(settings: $$"""{"number_of_shards":{{shards}}}""");
        var lines = Enumerable.Range(1, DocumentCount).Select(id => $$$"""{"index":{"_id":"{{{id}}}"}}""" + "\n{\"a\":1}\n");
        await node.MustAsync($"POST /{index}/_bulk?refresh", string.Concat(lines));
        return index;
    }

    private static string Body(string source, string target) =>
        $$$"""{"source":{"index":"{{{source}}}"},"dest":{"index":"{{{target}}}","version_type":"external","pipeline":"_none"}}""";

    private async Task<string> StartAsync(string source, string target) =>
        $"{(await node.MustAsync("POST /_reindex?wait_for_completion=false&refresh=true&slices=auto", Body(source, target)))["task"]}";

    /// <summary>The writes wait for a replica that one node cannot have, so the task still runs however slow the test is.</summary>
    private async Task<string> StartLongCopyAsync(string source, string target)
    {
        await node.MustAsync($"PUT /{target}/_settings", """{"write.wait_for_active_shards":"all"}""");
        return await StartAsync(source, target);
    }

    private async Task<JsonNode> ResultAsync(string task) =>
        await NodeClient.UntilAsync(() => node.MustAsync($"GET /_tasks/{task}"), result => (bool)result["completed"]!);
}
