using Quorum.Rollout;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Rules;

namespace Quorum.Tests.Rollout;

/// <summary>A roll gives up on a missing shard copy only if no node and no restart that is still to come can help it.</summary>
public sealed class StuckClusterGuardTests
{
    private static readonly Goal Goal = Make.Goal(3, 2);
    private static readonly Finding NotGreen = new(AllRules.Green.Name, "a copy is unassigned", "wait");

    private static readonly ShardView WithoutReplica =
        new("logs", 9, [new(0, true, CopyState.Started, true), new(-1, false, CopyState.Unassigned, false)]);

    private static readonly Observation Yellow =
        Make.Calm(Goal, cluster: cluster => cluster with { Health = HealthStatus.Yellow, Shards = cluster.Shards.Add(WithoutReplica) });

    [Fact]
    public void MissingCopy_WhileANodeIsAwayOrARollbackIsUnfinished_IsNotJudged()
    {
        var nodeIsAway = Yellow with { Cluster = Yellow.Cluster with { Joined = Goal.All - SlotSet.Of(3) } };

        Assert.Equal([WithoutReplica], StuckClusterCheck.AwaitedShards(new(Yellow, Goal, Make.Quick)));
        Assert.Empty(StuckClusterCheck.AwaitedShards(new(nodeIsAway, Goal, Make.Quick)));
        Assert.Empty(StuckClusterCheck.AwaitedShards(new(Yellow, Goal, Make.Quick with { TakesBack = true })));
    }

    [Theory]
    [InlineData(true, false, true)]
    [InlineData(false, false, false)]
    [InlineData(true, true, false)]
    public void DisabledAllocation_OnlyWithAMissingCopy_HaltsUnlessTheRuleIsSkipped(bool lacksACopy, bool isSkipped, bool halts)
    {
        var observed = lacksACopy ? Yellow : Make.Calm(Goal);
        observed = observed with { Cluster = observed.Cluster with { Settings = Make.Allocation("none") } };
        var policy = Make.Quick with { SkipRules = isSkipped ? [ClusterRules.NoLeftoversName] : [] };

        var reason = StuckClusterCheck.FindHaltReason(NotGreen, new(observed, Goal, policy));

        Assert.Equal(halts ? ClusterRules.NoLeftoversName : null, reason?.Name);
    }
}
