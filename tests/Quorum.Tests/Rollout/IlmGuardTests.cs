using Quorum.Rollout;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Rules;

namespace Quorum.Tests.Rollout;

public sealed class IlmGuardTests
{
    private static readonly Goal Goal = Make.Goal(3, 1);
    private static readonly Observation Stable = Make.Calm(Goal);
    private static readonly AllocationFilter? PinnedToB1 = AllocationFilter.Of(["index.routing.allocation.require._id=n1"]);

    [Theory]
    [InlineData("shrink", "shrink", true)]
    [InlineData("forcemerge", "forcemerge", false)]
    [InlineData("shrink", "complete", false)]
    [InlineData("shrink", "ERROR", false)]
    [InlineData("shrink", "check-not-write-index", false)]
    [InlineData("shrink", "wait-for-shard-history-leases", false)]
    [InlineData("shrink", "check-ts-end-time-passed", false)]
    [InlineData("shrink", "check-target-shards-count", false)]
    public void Shrink_CountsOnlyWhileItWorks(string action, string step, bool isShrinking) =>
        Assert.Equal(isShrinking, IlmWork.IsShrinking(action, step));

    [Theory]
    [InlineData("logs", true)]
    [InlineData("shrink-ab12-logs", true)]
    [InlineData("shrink-ab12-blogs", false)]
    [InlineData("old-logs", false)]
    public void Index_IsPartOfAShrinkOnlyAsItsSourceOrTarget(string index, bool isPart) =>
        Assert.Equal(isPart, IlmWork.IsPartOfAShrink(Stable.Cluster with { Shrinking = ["books", "logs"] }, index));

    [Theory]
    [InlineData("downsample-1h-logs", true)]
    [InlineData("fm-clone-ab12-logs", true)]
    [InlineData("shrink-ab12-logs", false)]
    [InlineData("downsample-1h-logs-2", false)]
    public void Index_WithoutAReplica_IsAwaitedOnlyWhileIlmBuildsIt(string index, bool isAwaited)
    {
        var view = View(Stable.Cluster with { Shards = [Make.Shard("logs", 0, 0, 1), Make.Shard(index, 0, 2)] });

        Assert.Equal(isAwaited, CopyRules.ZeroReplicas(view, SlotSet.Of(2))!.IsPassing);
    }

    [Fact]
    public void Shrink_HoldsOnlyTheSlotsOfItsIndex()
    {
        var source = Make.Shard("logs", 0, 0, 1) with { Filter = PinnedToB1 };
        var cluster = Stable.Cluster with { Shrinking = ["logs"], Shards = [Make.Shard("books", 0, 1, 2), source] };

        Assert.Equal(("logs", 1), Assert.Single(IlmWork.Shrinks(cluster)));
        Assert.NotNull(WorkRules.NoShrink(View(cluster), SlotSet.Of(0)));
        Assert.Null(WorkRules.NoShrink(View(cluster), SlotSet.Of(2)));
    }

    [Theory]
    [InlineData(0, 2, true)]
    [InlineData(0, 1, false)]
    [InlineData(2, 0, false)]
    [InlineData(ClusterSnapshot.Nowhere, 2, false)]
    public void Shrink_AwaitsAnUpgradeOnlyIfAShardCannotReachItsOlderNode(int primary, int replica, bool awaitsUpgrade)
    {
        var first = Make.Shard("logs", 0, 2, 0) with { Filter = PinnedToB1 };

        Assert.Equal(awaitsUpgrade, AwaitsAnUpgrade(first, Make.Shard("logs", 1, primary, replica)));
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    public void Shrink_AwaitsAnUpgradeOnlyIfItsTargetHasNoNodeForAReplica(int primary, bool awaitsUpgrade)
    {
        const string target = "shrink-ab12-logs";
        var replica = new CopyView(ClusterSnapshot.Nowhere, false, CopyState.Unassigned, false);
        var waiting = new ShardView(target, 1, [new(primary, true, CopyState.Started, true), replica]);

        Assert.Equal(awaitsUpgrade, AwaitsAnUpgrade(Make.Shard("logs", 0, 1, 2), Make.Shard(target, 0, 0), waiting));
    }

    /// <summary>Only the first slot has the new version.</summary>
    private static bool AwaitsAnUpgrade(params ShardView[] shards)
    {
        var upgraded = Stable.Cluster.Nodes[0]! with { Version = ElasticsearchVersion.Parse("8.18.0") };
        var cluster = Stable.Cluster with { Nodes = Stable.Cluster.Nodes.SetItem(0, upgraded), Shrinking = ["logs"], Shards = [.. shards] };
        return View(cluster).AwaitedByShrinks.ContainsKey("logs");
    }

    private static RollView View(ClusterSnapshot cluster) => new(Stable with { Cluster = cluster }, Goal, Policy.Default);
}
