using Quorum.Foundation;
using Quorum.Operations.Roll;
using Quorum.Rollout;
using Quorum.Rollout.Observing;
using Quorum.Tests.Rollout;

namespace Quorum.Tests.Operations.Roll;

public sealed class WipeDecisionTests
{
    private static readonly Goal CurrentGoal = Make.Goal(3, 1);
    private static readonly WipeDecision Wipe = new(CurrentGoal, 0);

    private static readonly Observation SlotOutsideCluster = Make.Calm(CurrentGoal, cluster: observed => observed with
    {
        Joined = SlotSet.Of(1) | SlotSet.Of(2),
        Shards = [Make.Shard("logs", 0, 0, 1), Make.Shard("mounted", 0, 0) with { IsMounted = true }],
    });

    [Fact]
    public void Slot_OutWithEveryShardElsewhere_MayBeWiped() =>
        Assert.Null(Record.Exception(() => Wipe.RequireSafe(SlotOutsideCluster, "another")));

    [Fact]
    public void Slot_ThatMayHoldData_IsRefusedWithTheReason()
    {
        AssertRefused("could not be queried", SlotOutsideCluster with { Cluster = ClusterSnapshot.Unreachable(Make.Now, "silence", 3) });
        AssertRefused(
            "do not belong to the deployed cluster",
            SlotOutsideCluster with { Cluster = SlotOutsideCluster.Cluster with { ClusterUuid = "another" } });
        AssertRefused("working member", SlotOutsideCluster with { Cluster = SlotOutsideCluster.Cluster with { Joined = CurrentGoal.All } });
        AssertRefused("working member", SlotOutsideCluster, nodeClusterUuid: "uuid-1");
        AssertRefused(
            "only copy of [one][0]",
            SlotOutsideCluster with { Cluster = SlotOutsideCluster.Cluster with { Shards = [Make.Shard("one", 0, 0)] } });
        AssertRefused(
            "needs an ECS service", SlotOutsideCluster with { Ecs = SlotOutsideCluster.Ecs.With(0, slot => slot with { Exists = false }) });
        AssertRefused(
            "exactly one ready instance",
            SlotOutsideCluster with { Ecs = SlotOutsideCluster.Ecs.With(0, slot => slot with { ReadyInstance = null }) });

        static void AssertRefused(string why, Observation observed, string? nodeClusterUuid = null) =>
            Assert.Contains(why, Assert.Throws<StageException>(() => Wipe.RequireSafe(observed, nodeClusterUuid)).Message);
    }

    [Theory]
    [InlineData(RollEnd.Halted, "8.17.2", 1, "8.17.2")]
    [InlineData(RollEnd.Halted, "8.18.0", 2, "8.18.0")]
    [InlineData(RollEnd.Completed, "8.17.2", 2, "8.18.0")]
    internal void Goal_AfterARoll_IsThePreviousRevisionOnlyWhileNoNodeIsNewer(
        RollEnd end, string newestVersion, int revision, string version)
    {
        var partlyUpgraded = SlotOutsideCluster.Ecs
            .With(0, slot => slot with { TaskDefinition = Make.Arn("es-a1", 2), Version = new(8, 18, 0) })
            .With(1, slot => slot with { Version = new(8, 17, 1) })
            .With(2, slot => slot with { Exists = false });
        var nodes = SlotOutsideCluster.Cluster.Nodes.SetItem(
            1, SlotOutsideCluster.Cluster.Nodes[1]! with { Version = ElasticsearchVersion.Parse(newestVersion) });
        var observed = SlotOutsideCluster with { Ecs = partlyUpgraded, Cluster = SlotOutsideCluster.Cluster with { Nodes = nodes } };

        var goal = new WipeDecision(Make.Goal(3, 1, revision: 9), 0).GoalOf(observed, SlotOutsideCluster.Record with { End = end });

        Assert.Equal(
            [$"{Make.Arn("es-a1", revision)} {version}", $"{Make.Arn("es-b1", 9)} 8.17.1"],
            goal.Slots.Select(slot => $"{slot.Target} {slot.Version}"));
    }
}
