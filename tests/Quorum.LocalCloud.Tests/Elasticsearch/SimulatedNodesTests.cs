using System.Net.Sockets;

namespace Quorum.LocalCloud.Tests.Elasticsearch;

public sealed class SimulatedNodesTests
{
    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task RestartedWorld_OnTheSameVolumes_HasEveryAcknowledgedDocument()
    {
        string folder;
        await using (var first = await new SimulatedCluster().StartAllAsync())
        {
            folder = first.Folder;
            first.KeepFolder = true;
            Assert.Equal(
                200,
                (await first.PutAsync("es-a1", "books", """{"settings":{"number_of_shards":2,"number_of_replicas":2}}""")).Status);
            await first.GreenAsync("es-a1");
            for (var n = 0; n < 20; n++) Assert.Equal(201, (await first.PutAsync("es-b1", $"books/_doc/{n}", $$"""{"n":{{n}}}""")).Status);
            Assert.Equal(200, (await first.SendAsync("es-c1", "DELETE", "books/_doc/7")).Status);
            Assert.Equal(
                200,
                (
                    await first.PutAsync("es-a1", "_cluster/settings", """{"persistent":{"cluster.routing.allocation.enable":"all"}}""")
                ).Status);
            Assert.Equal(
                200,
                (await first.PutAsync("es-a1", "_snapshot/backup", """{"type":"fs","settings":{"location":"/snapshots"}}""")).Status);
            Assert.Equal(200, (await first.PutAsync("es-a1", "_snapshot/backup/first?wait_for_completion=true", "{}")).Status);
        }

        // The first world was ended without stopping its nodes: what is in the folders is what kill -9 leaves.
        await using var second = await new SimulatedCluster(folder: folder) { Bootstrap = false }.StartAllAsync();
        await second.GreenAsync("es-a1");
        Assert.Equal("8.17.2", (await second.GetAsync("es-b1", "_snapshot/backup/first")).Json!["snapshots"]![0]!["version"]!.ToString());
        Assert.Contains("\"all\"", (await second.GetAsync("es-b1", "_cluster/settings")).Text, StringComparison.Ordinal);
        foreach (var node in await second.NodeIdsAsync())
            for (var n = 0; n < 20; n++)
                Assert.Equal(n == 7 ? 404 : 200, (await second.GetAsync("es-a1", $"books/_doc/{n}?preference=_only_nodes:{node}")).Status);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task EmptyVolumes_WithoutBootstrap_HaveNothing()
    {
        await using var cluster = new SimulatedCluster(
            options: SimulatedCluster.Timings with
            {
                InitialStateTimeout = TimeSpan.FromSeconds(1),
            })
        {
            Bootstrap = false,
        };
        await cluster.StartAsync("es-a1");
        var root = await NodeClient.UntilAsync(() => cluster.GetAsync("es-a1", ""), r => r.Status == 200);
        Assert.Equal("_na_", root.Json!["cluster_uuid"]!.ToString());
        var health = await cluster.GetAsync("es-a1", "_cluster/health?timeout=100ms&master_timeout=100ms");
        Assert.Equal(503, health.Status);
        Assert.Equal("master_not_discovered_exception", health.Json!["error"]!["type"]!.ToString());
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task StoppedNode_RefusesConnections_AndEndsWith143()
    {
        await using var cluster = await new SimulatedCluster().StartAllAsync();
        await cluster.StopAsync("es-c1");

        Assert.Equal(143, await cluster.ExitAsync("es-c1"));
        await NodeClient.UntilAsync(
            async () =>
            {
                try
                {
                    await cluster.GetAsync("es-c1", "");
                    return false;
                }
                catch (HttpRequestException e)
                {
                    return e.InnerException is SocketException { SocketErrorCode: SocketError.ConnectionRefused };
                }
            },
            refused => refused);
    }

    [Theory]
    [InlineData(
        "cluster.nmae: wrong",
        "unknown setting [cluster.nmae] please check that any required plugins are installed, or check the breaking changes "
            + "documentation for removed settings")]
    [InlineData(
        "nonsense.setting: 1",
        "unknown setting [nonsense.setting] please check that any required plugins are installed, or check the breaking changes "
            + "documentation for removed settings")]
    [InlineData("node.roles: [ master, dtaa ]", "unknown role [dtaa]")]
    [InlineData("path.logs: ${NOT_THERE}", "Could not resolve placeholder 'NOT_THERE'")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task ConfigurationWithAnError_EndsWithOneAndSaysWhy(string config, string reason)
    {
        await using var cluster = new SimulatedCluster { Config = config };
        await cluster.StartAsync("es-a1");

        Assert.Equal(1, await cluster.ExitAsync("es-a1"));
        Assert.Equal([reason], cluster.Reasons);
    }

    [Theory]
    [InlineData("8.17.2", "indices.not_in_this_version")]
    [InlineData("8.19.26", "indices.recovery.max_byte_per_sec")]
    [InlineData("8.19.26", "bootstrap.system_call_filter")]
    [InlineData("8.19.26", "no.such.setting")]
    [InlineData("7.17.29", "http.shutdown_grace_period")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Setting_UnknownToTheVersion_EndsTheNode(string version, string name)
    {
        await using var cluster = new SimulatedCluster { Config = $"indexing_pressure.memory.limit: 15%\n{name}: 1" };
        await cluster.StartAsync("es-a1", version: version);

        Assert.Equal(1, await cluster.ExitAsync("es-a1"));
        Assert.StartsWith($"unknown setting [{name}]", Assert.Single(cluster.Reasons));
    }

    [Fact]
    public async Task GoodConfiguration_Starts()
    {
        await using var cluster = new SimulatedCluster
        {
            Config =
                "cluster:\n  routing.allocation.node_concurrent_recoveries: 4\nxpack.security.enabled: false\npath.logs: ${LOGS:/tmp}\n",
        };
        await cluster.StartAllAsync();
        var settings = (await cluster.GetAsync("es-a1", "_nodes/_local/settings?flat_settings=true")).Json!["nodes"]!
            .AsObject()
            .Single()
            .Value!["settings"]!;
        Assert.Equal("4", settings["cluster.routing.allocation.node_concurrent_recoveries"]!.ToString());
        Assert.Equal("/tmp", settings["path.logs"]!.ToString());
    }
}
