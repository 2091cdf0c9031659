using Quorum.Foundation;
using Quorum.Roll;
using Quorum.Rollout;
using Quorum.Tests.Rollout;

namespace Quorum.Tests.Roll;

public sealed class WipeDecisionTests
{
    private static readonly Goal Current = Make.Goal(3, 1);
    private static readonly WipeDecision Wipe = new(Current, 0);

    private static readonly Observation Out = Make.Calm(Current, cluster: seen => seen with
    {
        Joined = SlotSet.Of(1) | SlotSet.Of(2),
        Shards = [Make.Shard("logs", 0, 0, 1), Make.Shard("mounted", 0, 0) with { IsMounted = true }],
    });

    [Fact]
    public void Slot_OutWithEveryShardElsewhere_MayBeWiped() => Assert.Null(Record.Exception(() => Wipe.RequireSafe(Out, "another")));

    [Fact]
    public void Slot_ThatMayHoldData_IsRefusedWithTheReason()
    {
        Refused("could not be queried", Out with { Cluster = ClusterSnapshot.Unreachable(Make.Now, "silence", 3) });
        Refused("do not belong to the deployed cluster", Out with { Cluster = Out.Cluster with { ClusterUuid = "another" } });
        Refused("working member", Out with { Cluster = Out.Cluster with { Joined = Current.All } });
        Refused("working member", Out, follows: "uuid-1");
        Refused("only copy of [one][0]", Out with { Cluster = Out.Cluster with { Shards = [Make.Shard("one", 0, 0)] } });
        Refused("needs an ECS service", Out with { Ecs = Out.Ecs.With(0, slot => slot with { Exists = false }) });
        Refused("exactly one ready instance", Out with { Ecs = Out.Ecs.With(0, slot => slot with { ReadyInstance = null }) });

        static void Refused(string why, Observation seen, string? follows = null) =>
            Assert.Contains(why, Assert.Throws<StageException>(() => Wipe.RequireSafe(seen, follows)).Message);
    }

    [Theory]
    [InlineData(RollEnd.Halted, "8.17.2", 1, "8.17.2")]
    [InlineData(RollEnd.Halted, "8.18.0", 2, "8.18.0")]
    [InlineData(RollEnd.Completed, "8.17.2", 2, "8.18.0")]
    public void Goal_AfterARoll_IsThePreviousRevisionOnlyWhileNoNodeIsNewer(RollEnd end, string newest, int revision, string version)
    {
        var tried = Out.Ecs.With(0, slot => slot with { TaskDefinition = Make.Arn("es-a1", 2), Version = new(8, 18, 0) })
            .With(1, slot => slot with { Version = new(8, 17, 1) }).With(2, slot => slot with { Exists = false });
        var nodes = Out.Cluster.Nodes.SetItem(1, Out.Cluster.Nodes[1]! with { Version = ElasticsearchVersion.Parse(newest) });
        var seen = Out with { Ecs = tried, Cluster = Out.Cluster with { Nodes = nodes } };

        var goal = new WipeDecision(Make.Goal(3, 1, revision: 9), 0).GoalOf(seen, Out.Record with { End = end });

        Assert.Equal(
            [$"{Make.Arn("es-a1", revision)} {version}", $"{Make.Arn("es-b1", 9)} 8.17.1"],
            goal.Slots.Select(slot => $"{slot.Target} {slot.Version}"));
    }
}
