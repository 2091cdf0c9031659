using Quorum.Rollout;
using Quorum.Rollout.Observing;

namespace Quorum.Tests.Rollout;

public sealed class ShrinkTargetTests
{
    [Theory]
    [InlineData("shrink-ab12-logs", true)]
    [InlineData("shrink-ab12-blogs", false)]
    [InlineData("books", false)]
    public void Replica_ThatNeedsAnUpgradedNode_FreesOnlyItsOwnShrink(string index, bool awaitsUpgrade)
    {
        var goal = Make.Goal(3, 1);
        var stable = Make.Calm(goal);
        var upgraded = stable.Cluster.Nodes[0]! with { Version = ElasticsearchVersion.Parse("8.18.0") };
        var replica = new CopyView(ClusterSnapshot.Nowhere, false, CopyState.Unassigned, false);
        var cluster = stable.Cluster with
        {
            Nodes = stable.Cluster.Nodes.SetItem(0, upgraded),
            Shrinking = ["logs"],
            Shards = [Make.Shard("logs", 0, 1, 2), new(index, 0, [new(0, true, CopyState.Started, true), replica])],
        };

        var view = new RollView(stable with { Cluster = cluster }, goal, Policy.Default);

        Assert.Equal(awaitsUpgrade, view.AwaitedByShrinks.ContainsKey("logs"));
    }
}
