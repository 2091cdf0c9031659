using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Running;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Rollout;
using Quorum.Rollout.Observing;
using Quorum.Scenarios.Operations.Restore;

namespace Quorum.Scenarios.Features.Logins;

/// <summary>The node that Quorum queries first has the data of another cluster. The other two nodes form the real cluster.</summary>
[FromNothing]
public sealed class OutsiderTests : LabScenario
{
    private const string ForeignSlot = "es-a1", Index = "books";

    [Theory]
    [InlineData("off", false, "its data belongs to cluster another")]
    [InlineData("off", true, "its data belongs to cluster another")]
    [InlineData("on", false, "it responds with 401")]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Outsider_QueriedFirst_IsTheOnlySlotThatIsOutAndCanBeWiped(string security, bool electsItself, string cause)
    {
        Lab.Copy.Configure(("ClusterSecurity", security));
        File.AppendAllText(Lab.ConfigPath, "\ndiscovery.initial_state_timeout: 2s\n");
        await Lab.MustAsync("Deploy");
        var uuid = (await Lab.StatusAsync()).ClusterUuid;
        await FillAsync();
        await WriteForeignClusterStateAsync(electsItself);
        await Lab.OnClusterAsync(UntilItRespondsAsync);

        var status = await Lab.UntilAsync(seen => seen.Health == HealthStatus.Green);

        var members = status.Zones.SelectMany(zone => zone.Slots).Where(slot => slot.InCluster);
        Assert.Equal(["es-b1", "es-c1"], members.Select(slot => slot.Name));
        Assert.Equal(uuid, status.ClusterUuid);
        Assert.Matches($"^{ForeignSlot} runs, but has not joined.*{cause}", Assert.Single(status.Remarks));
        await Lab.OnClusterAsync(CheckClusterViewsAsync);
        Assert.Contains("es-c1", (await Lab.MustAsync("Curl /_nodes/_all/http")).Output, StringComparison.Ordinal);
        var refused = await Lab.FailureOfAsync($"WipeSlot --slot-to-wipe {status.Master} --dry-run");
        Assert.Contains("it is a working member", refused.Summary, StringComparison.Ordinal);

        await Lab.WipeAsync(ForeignSlot);

        await Lab.MustAsync("Smoke");
        Assert.Equal(1, await Lab.OnClusterAsync(async (_, cluster) =>
            await (await cluster.ClientAsync(ClusterUse.Admin, default)).CountAsync(Index, default)));
    }

    /// <summary>Checks the cluster as seen by a roll and a restore. Each uses a new client that has not contacted any node yet.</summary>
    private static async Task<bool> CheckClusterViewsAsync(StageContext context, ProvisionedCluster cluster)
    {
        var nextGoal = new Goal(cluster.PresentGoal.ClusterName, cluster.PresentGoal.Slots.Select(slot => slot with { Target = "next" }));
        var (observed, policy) = (await cluster.ObserveAsync(default), RollPolicies.For(context.Settings));
        var later = observed with { At = observed.At + policy.JoinBudget };
        Assert.Equal(ForeignSlot, nextGoal.Names(new RollView(later, nextGoal, policy).OutOfCluster));

        var target = await RestoreSite.ReadAsync(await cluster.ClientAsync(ClusterUse.Admin, default), default);
        Assert.Equal(["es-b1", "es-c1"], target.Nodes.Select(node => node.Name));
        Assert.Null(await cluster.WhyAwayAsync(default));
        return true;
    }

    /// <summary>Waits for the node to respond. A node without a master opens its port only after discovery.initial_state_timeout.</summary>
    private async Task<bool> UntilItRespondsAsync(StageContext context, ProvisionedCluster cluster)
    {
        var foreignNode = (await cluster.ClientAsync(ClusterUse.Smoke, default)).Only((await cluster.NodesAsync(default))[0]);
        while (await Record.ExceptionAsync(() => foreignNode.RootAsync(default)) is ElasticsearchException { Status: null })
            await Lab.PauseAsync();
        return true;
    }

    private Task<bool> FillAsync() => Lab.OnClusterAsync(async (_, cluster) =>
    {
        var client = await cluster.ClientAsync(ClusterUse.Admin, default);
        await client.CreateIndexAsync(Index, shards: 1, replicas: 1, default);
        await client.WaitAsync("wait_for_status=green", TimeSpan.FromMinutes(1), default);
        await client.CreateDocumentAsync(Index, "1", "{}", default);
        await client.RefreshAsync(Index, default);
        return true;
    });

    private async Task WriteForeignClusterStateAsync(bool electsItself)
    {
        var id = await Lab.OnClusterAsync(async (_, cluster) => (await cluster.ObserveAsync(default)).Cluster.Nodes[0]!.Id);
        await Lab.MustAsync("LocalDown");
        var volumes = Path.Combine(Lab.Settings.LocalFolder, "volumes");
        var (file, node) = Directory.GetFiles(volumes, "node.json", SearchOption.AllDirectories)
            .Select(path => (Path: path, Node: JsonNode.Parse(File.ReadAllText(path))!))
            .Single(volume => $"{volume.Node["NodeId"]}" == id);
        node["ClusterUuid"] = "another";
        node["Voters"] = new JsonArray(electsItself ? id : "somebody");
        File.WriteAllText(file, node.ToJsonString());
        File.Delete(Path.Combine(Path.GetDirectoryName(file)!, "cluster.json"));
        await Lab.MustAsync("LocalUp");
    }
}
