using Quorum.Rollout;
using Quorum.Rollout.Cases;
using Quorum.Rollout.Observing;

namespace Quorum.Tests.Rollout;

public sealed class BalancerReturnGuardTests
{
    private static readonly Goal Goal = Make.Goal(3, 1);
    private static readonly Observation Stable = Make.Calm(Goal);

    [Fact]
    public void DrainedSlot_WhileTheClusterCannotBeRead_IsNotPutBack()
    {
        var observed = Stable with
        {
            Cluster = ClusterSnapshot.Unreachable(Make.Now, "no response", 3),
            Memory = Stable.Memory with { DrainedEarly = SlotSet.Of(1), PreparedAt = Make.Now },
        };

        Assert.Null(EarlyDrain.IsAbandoned(new(observed, Goal, Policy.Default)));
    }

    [Theory]
    [InlineData(29, true)]
    [InlineData(30, false)]
    public void Restart_AfterOtherSlotsWerePutBack_WaitsThirtySeconds(int seconds, bool waits)
    {
        var observed = Stable with { Memory = Stable.Memory with { PutBackAt = Make.Now.AddSeconds(-seconds) } };

        var decision = EarlyDrain.DelayRestart(new(observed, Goal, Policy.Default), SlotSet.Of(2));

        Assert.Equal(waits ? DecisionKind.Wait : null, decision?.Kind);
    }
}
