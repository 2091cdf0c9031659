namespace Quorum.LocalCloud.Tests.Elasticsearch;

public sealed class DrainingTests
{
    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Removal_OfTheOnlyNode_StallsAndReportsWhy()
    {
        await using var cluster = new SimulatedCluster(["es-a1"]) { Config = "node.attr.disk: fast" };
        await cluster.StartAllAsync();
        foreach (var setting in new[] { "auto_expand_replicas", "routing.allocation.include._tier_preference" })
            Assert.Equal(400, (await cluster.PutAsync("es-a1", "books", $$$"""{"settings":{"{{{setting}}}":"2-1"}}""")).Status);
        await cluster.PutAsync(
            "es-a1", "books", """{"settings":{"auto_expand_replicas":"0-1","routing.allocation.require.disk":"fast"}}""");
        await cluster.GreenAsync("es-a1");
        var (shutdownPath, before) = ($"_nodes/{(await cluster.NodeIdsAsync())[0]}/shutdown", await StateUuidAsync());

        await cluster.PutAsync("es-a1", shutdownPath, """{"type":"remove","reason":"test"}""");

        Assert.Equal(
            """{"status":"STALLED","shard_migrations_remaining":1,"explanation":"shard [0] [primary] of index [books] cannot move"}""",
            (await cluster.GetAsync("es-a1", shutdownPath)).Json!["nodes"]![0]!["shard_migration"]!.ToJsonString());
        var explained = await cluster.SendAsync(
            "es-a1", "POST", "_cluster/allocation/explain?filter_path=can_*", """{"index":"books","shard":0,"primary":true}""");
        Assert.Equal("""{"can_remain_on_current_node":"no","can_move_to_other_node":"no"}""", explained.Text);
        Assert.Equal("disk fast\nzone a\n", (await cluster.GetAsync("es-a1", "_cat/nodeattrs?h=attr,value")).Text);
        Assert.NotEqual(before, await StateUuidAsync());

        async Task<string> StateUuidAsync() => $"{(await cluster.GetAsync("es-a1", "_cluster/state/version")).Json!["state_uuid"]}";
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Removal_ThenAWriteAndACrash_LeavesTheDocumentsOnTheOtherNodeOnly()
    {
        string[] names = ["es-a1", "es-b1"];
        string folder, drainedNode;
        await using (var first = await new SimulatedCluster(names) { KeepFolder = true }.StartAllAsync())
        {
            folder = first.Folder;
            await first.PutAsync("es-a1", "books", """{"settings":{"number_of_replicas":0}}""");
            await first.PutAsync("es-a1", "books/_doc/1", "{}");
            drainedNode = (await first.GetAsync("es-a1", "_cat/shards?h=node")).Text.Trim();
            await first.PutAsync(
                "es-a1", $"_nodes/{first.Runtime.Node(drainedNode)!.Id}/shutdown", """{"type":"remove","reason":"test"}""");
            await first.GetAsync("es-a1", "_cluster/health?wait_for_no_relocating_shards=true");
            await first.PutAsync("es-a1", "books/_doc/2", "{}");
        }

        await using var second = await new SimulatedCluster(names, folder) { Bootstrap = false }.StartAllAsync();
        await second.GreenAsync("es-a1");
        Assert.Equal(2, (int)(await second.GetAsync("es-a1", "books/_count")).Json!["count"]!);
        Assert.Empty(Directory.GetFiles(Path.Combine(folder, "volumes", drainedNode), "*.log", SearchOption.AllDirectories));
    }
}
