using Quorum.Rollout;
using Quorum.Rollout.Cases;
using Quorum.Rollout.Observing;

namespace Quorum.Tests.Rollout;

public sealed class EarlyDrainGuardTests
{
    private static readonly Goal Goal = Make.Goal(3, 1);
    private static readonly SlotSet B1 = SlotSet.Of(1);
    private static readonly Policy DrainPolicy = Policy.Default with { BalancerDrain = TimeSpan.FromSeconds(20) };
    private static readonly Observation Stable = Make.Calm(Goal);
    private static readonly Observation Drained = Stable with { Memory = Stable.Memory with { DrainedEarly = B1, PreparedAt = Make.Now } };

    [Theory]
    [InlineData(30, false, 0, true)]
    [InlineData(29, false, 0, false)]
    [InlineData(30, true, 0, false)]
    [InlineData(30, false, 100, false)]
    public void Drain_BeginsOnceAfterThirtySeconds_UnlessARuleObjects(int seconds, bool hasDrained, int pendingTasks, bool beginsDrain)
    {
        var observed = Stable with
        {
            Cluster = Stable.Cluster with { PendingTasks = pendingTasks },
            Memory = Stable.Memory with { LastActionAt = Make.Now.AddSeconds(-seconds), HasDrainedEarly = hasDrained },
        };

        Assert.Equal(beginsDrain, EarlyDrain.TryBegin(new(observed, Goal, DrainPolicy)) is not null);
        Assert.Null(EarlyDrain.TryBegin(new(observed, Goal, DrainPolicy with { TakesBack = true })));
    }

    [Theory]
    [InlineData(180, false)]
    [InlineData(181, true)]
    public void Drain_AfterThreeMinutes_IsAbandoned(int seconds, bool isAbandoned)
    {
        var memory = Drained.Memory with { PreparedAt = Make.Now.AddSeconds(-seconds) };

        Assert.Equal(isAbandoned, IsAbandoned(Drained with { Memory = memory }));
    }

    [Fact]
    public void Drain_WhenAnythingElseHappens_IsAbandoned()
    {
        var otherSlotRecord = new ShutdownRecord("n0", 0, "restart", RollRecord.ReasonPrefix + Stable.Record.RollId);

        Assert.True(IsAbandoned(Drained with { Cluster = Stable.Cluster with { Joined = SlotSet.Of(0, 1) } }));
        Assert.True(IsAbandoned(Drained with { Cluster = Stable.Cluster with { ShutdownRecords = [otherSlotRecord] } }));
        Assert.True(IsAbandoned(Drained with { Record = Stable.Record with { Direction = RollDirection.Back } }));
        Assert.True(IsAbandoned(Drained with { Record = Stable.Record with { ChangesRoles = true } }));
        Assert.Equal(DecisionKind.PutBack, EarlyDrain.DelayRestart(new(Drained, Goal, DrainPolicy), SlotSet.Of(2))?.Kind);
    }

    private static bool IsAbandoned(Observation observed) => EarlyDrain.IsAbandoned(new(observed, Goal, DrainPolicy)) is not null;
}
