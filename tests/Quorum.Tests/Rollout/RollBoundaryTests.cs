using Quorum.Rollout;
using Quorum.Rollout.Cases;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Reshaping;
using Quorum.Rollout.Rules;

namespace Quorum.Tests.Rollout;

/// <summary>Each test has a case that a safety rule allows, and very similar cases that the rule must block.</summary>
public sealed class RollBoundaryTests
{
    private static readonly Goal Goal = Make.Goal(3, 2);
    private static readonly SlotSet A1 = SlotSet.Of(0), ZoneA = SlotSet.Of(0, 1);
    private static readonly Observation Stable = Make.Calm(Goal);
    private static readonly Observation Yellow = Stable with { Cluster = Stable.Cluster with { Health = HealthStatus.Yellow } };

    [Fact]
    public void Yellow_AfterAFailedAllocation_LetsOnlyThatOutdatedSlotRestart()
    {
        var failed = Make.Shard("logs", 0, 2) with { Failure = new(A1, "no such file") };
        var observed = Yellow with { Cluster = Yellow.Cluster with { Shards = [failed] } };

        Assert.Null(ClusterRules.Green(View(observed), A1));
        Assert.NotNull(ClusterRules.Green(View(observed), ZoneA));
        Assert.NotNull(ClusterRules.Green(new(observed, Make.Goal(3, 2, revision: 1), Policy.Default), A1));
    }

    [Fact]
    public void Yellow_WhileASlotRunsWithoutItsData_LetsOnlyThatSlotRestart()
    {
        var view = View(Yellow with { Record = Yellow.Record with { Nodes = ["former"] } });

        Assert.Null(ClusterRules.Green(view, A1));
        Assert.NotNull(ClusterRules.Green(view, ZoneA));
    }

    [Fact]
    public void Yellow_ForAnHour_LetsOnlyARollbackContinue()
    {
        var stuck = Yellow with { Memory = Yellow.Memory with { StuckSince = Make.Now.AddHours(-1) } };

        Assert.Null(ClusterRules.Green(View(stuck, Policy.Default with { TakesBack = true }), A1));
        Assert.NotNull(ClusterRules.Green(View(stuck), A1));
    }

    [Fact]
    public void Copy_OutsideTheSetThatDoesNotServe_IsNotMistakenForAMove()
    {
        var shard = new ShardView("logs", 0, [new(0, true, CopyState.Started, true), new(2, false, CopyState.Initializing, false)]);
        var view = View(Stable with { Cluster = Stable.Cluster with { Shards = [shard] } });

        Assert.False(CopyRules.CopyOutsideSet(view, A1)!.IsPassing);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(-1, true)]
    public void Stop_OfASetWithOneRunningNode_NeedsTimeForACompleteRestart(int spareSeconds, bool isRefused)
    {
        var policy = Policy.Default with { StopsAt = Make.Now.AddSeconds(spareSeconds) + Policy.Default.RestartTime };
        var view = View(Stable with { Cluster = Stable.Cluster with { Joined = Goal.All - A1 } }, policy);

        Assert.Equal(isRefused, TimeLeft.Check(view, new(DecisionKind.Stop, ZoneA)) is not null);
    }

    [Fact]
    public void DrainedShard_AfterAFailedPoll_MayStillHaveFilesOnItsPreviousSlot()
    {
        var moving = new ShardView("logs", 0, [new(2, true, CopyState.Relocating, true) { Target = 4 }]);
        var files = new LeftoverShardFiles(A1);
        files.Track(Stable.Cluster);

        files.Track(ClusterSnapshot.Unreachable(Make.Now, "no answer", 6));

        Assert.NotEmpty(files.Track(Stable.Cluster with { Shards = [moving] }));
    }

    private static RollView View(Observation observed, Policy? policy = null) => new(observed, Goal, policy ?? Policy.Default);
}
