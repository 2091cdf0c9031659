namespace Quorum.LocalCloud.Tests.Elasticsearch;

public sealed class DrainingTests
{
    [Fact]
    public async Task Removal_OfTheOnlyNode_StallsAndSaysWhy()
    {
        await using var cluster = new SimulatedCluster(["es-a1"]) { Config = "node.attr.disk: fast" };
        await cluster.StartAllAsync();
        foreach (var setting in new[] { "auto_expand_replicas", "routing.allocation.include._tier_preference" })
            Assert.Equal(400, (await cluster.PutAsync("es-a1", "books", $$$"""{"settings":{"{{{setting}}}":"2-1"}}""")).Status);
        await cluster.PutAsync(
            "es-a1", "books", """{"settings":{"auto_expand_replicas":"0-1","routing.allocation.require.disk":"fast"}}""");
        await cluster.GreenAsync("es-a1");
        var (record, before) = ($"_nodes/{(await cluster.NodeIdsAsync())[0]}/shutdown", await StateAsync());

        await cluster.PutAsync("es-a1", record, """{"type":"remove","reason":"test"}""");

        Assert.Equal(
            """{"status":"STALLED","shard_migrations_remaining":1,"explanation":"shard [0] [primary] of index [books] cannot move"}""",
            (await cluster.GetAsync("es-a1", record)).Json!["nodes"]![0]!["shard_migration"]!.ToJsonString());
        var explained = await cluster.SendAsync(
            "es-a1", "POST", "_cluster/allocation/explain?filter_path=can_*", """{"index":"books","shard":0,"primary":true}""");
        Assert.Equal("""{"can_remain_on_current_node":"no","can_move_to_other_node":"no"}""", explained.Text);
        Assert.Equal("disk fast\nzone a\n", (await cluster.GetAsync("es-a1", "_cat/nodeattrs?h=attr,value")).Text);
        Assert.NotEqual(before, await StateAsync());

        async Task<string> StateAsync() => $"{(await cluster.GetAsync("es-a1", "_cluster/state/version")).Json!["state_uuid"]}";
    }
}
