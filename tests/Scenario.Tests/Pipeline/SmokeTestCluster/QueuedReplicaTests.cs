using Quorum.LocalCloud.Elasticsearch;
using Quorum.Models.Elasticsearch;

namespace Quorum.Scenarios.Pipeline.SmokeTestCluster;

/// <summary>
/// Scenarios in which two long shard moves use up a node's concurrent recoveries, so new primaries on that node must wait for replicas.
/// </summary>
public sealed class QueuedReplicaTests : LabScenario
{
    private ClusterModel Model => Lab.World.Get<SimulatedNodes>().Model;

    [Theory]
    [InlineData(3, 1, true)]
    [InlineData(120, 1, true)]
    [InlineData(3, 3, false)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Smoke_WhileNewReplicasWait_PassesOnlyIfEachHasANode(int shards, int replicas, bool passes)
    {
        Lab.World.Do(() => Model.CreateIndex(Model.Cluster!.Master!, "large", shards: 9, replicas: 1, bytesPerShard: 1L << 30));
        await Lab.UntilAsync(Lab.IsGreenAndComplete);
        await Lab.MustAsync("Snapshot");
        Lab.World.Do(MoveTwoFromOneNode);

        await Lab.SendAsync("PUT", "/fresh", $$"""{"settings":{"number_of_shards":{{shards}},"number_of_replicas":{{replicas}} } }""");
        await Lab.Clock.Delay(TimeSpan.FromSeconds(10), Lab.Cancellation);
        var smoke = await Lab.RunAsync("Smoke --write-probe false");

        Assert.Contains("UNASSIGNED", await Lab.SendAsync("GET", "/_cat/shards/fresh"));
        Assert.True(smoke.Succeeded == passes, smoke.Output);
    }

    private void MoveTwoFromOneNode()
    {
        var state = Model.Cluster!;
        foreach (var node in state.Nodes) node.Volume.BytesPerSecond = 1 << 20;

        var shards = state.Indices.Single(index => index.Name == "large").Shards;
        foreach (var shard in shards.GroupBy(each => each.Primary.Node).MaxBy(shardsOfNode => shardsOfNode.Count())!.Take(2))
        {
            var targetNode = state.Nodes.Single(node => shard.Copies.TrueForAll(copy => copy.Node != node));
            Assert.Equal(UpdateOutcome.Done, Model.Move(state.Master!, shard.Primary, targetNode));
        }
    }
}
