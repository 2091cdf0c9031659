using Quorum.Rollout;
using Quorum.Rollout.Cases;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Rules;

namespace Quorum.Tests.Rollout;

public sealed class SlotStopGuardTests
{
    private static readonly Goal Goal = Make.Goal(3, 1);
    private static readonly Observation Stable = Make.Calm(Goal);
    private static readonly SlotSet A1 = SlotSet.Of(0);

    [Fact]
    public void Snapshot_WithAnUnsavedPrimary_HoldsARollButNotARollback()
    {
        var duringSnapshot = Stable.Cluster with { SnapshotsInFlight = 1, Unsaved = new HashSet<(string, int)> { ("logs", 0) } };

        Assert.True(WorkRules.InterruptsSnapshot(duringSnapshot, A1));
        Assert.False(WorkRules.InterruptsSnapshot(duringSnapshot with { SnapshotsInFlight = 0 }, A1));
        Assert.NotNull(WorkRules.NoSnapshotRunning(View(duringSnapshot), A1));
        Assert.Null(
            WorkRules.NoSnapshotRunning(new(Stable with { Cluster = duringSnapshot }, Goal, Policy.Default with { TakesBack = true }), A1));
    }

    [Fact]
    public void Wildcard_DoesNotMatchAMissingAttribute() => Assert.False(AllocationFilter.Matches("*", ""));

    [Theory]
    [InlineData(RollDirection.Forward, true, true, true, true)]
    [InlineData(RollDirection.Back, true, true, true, false)]
    [InlineData(RollDirection.Forward, false, true, true, false)]
    [InlineData(RollDirection.Forward, true, false, true, false)]
    [InlineData(RollDirection.Forward, true, true, false, false)]
    internal void FailingSlot_HaltsAtOnceOnlyIfItIsNewAndEcsGaveUp(
        RollDirection direction, bool isNew, bool isReady, bool gaveUp, bool halts)
    {
        var goal = Make.Goal(3, 1, revision: 1);
        var failing = Stable.Ecs.Slots[2] with { Task = null, LiveTasks = 0, FailedTasks = 10, InstanceReady = isReady };
        var observed = Stable with
        {
            Ecs = Stable.Ecs.With(2, _ => gaveUp ? failing with { Rollout = RolloutState.Failed } : failing),
            Record = Stable.Record with { Direction = direction, Previous = isNew ? [] : Stable.Record.Previous },
        };

        var decision = FailedSlots.NeedAWayOut(new(observed, goal, Policy.Default));

        Assert.Equal(halts, decision?.Why?.Name == "new-slot-failed");
    }

    [Fact]
    public void Shrink_ThatAwaitsAnUpgrade_DoesNotHoldThatUpgrade()
    {
        var goal = Make.Goal(3, 1, version: "8.18.0");
        var stable = Make.Calm(goal);
        var pin = AllocationFilter.Of(["index.routing.allocation.require._id=n1"]);
        var replica = new CopyView(ClusterSnapshot.Nowhere, false, CopyState.Unassigned, false);
        var shardWithoutReplica = new ShardView("logs", 1, [new(1, true, CopyState.Started, true), replica]) { Filter = pin };
        var cluster = stable.Cluster with
        {
            Health = HealthStatus.Yellow,
            Nodes = stable.Cluster.Nodes.SetItem(0, stable.Cluster.Nodes[0]! with { Version = goal.Slots[0].Version }),
            Shards = [Make.Shard("logs", 0, 0, 2) with { Filter = pin }, shardWithoutReplica],
        };
        var idle = new RollView(stable with { Cluster = cluster }, goal, Policy.Default);
        var shrinking = new RollView(stable with { Cluster = cluster with { Shrinking = ["logs"] } }, goal, Policy.Default);

        Assert.NotNull(ClusterRules.Green(idle, SlotSet.Of(1)));
        Assert.NotNull(PlacementRules.FindConstrained(idle, goal.All));
        Assert.Null(ClusterRules.Green(shrinking, SlotSet.Of(1)));
        Assert.Null(PlacementRules.FindConstrained(shrinking, goal.All));
    }

    [Fact]
    public void Index_WithoutRoom_IsFoundAfterAnIndexThatHasRoom()
    {
        var movable = Make.Shard("books", 0, 0, 1) with { Filter = AllocationFilter.Of(["index.routing.allocation.exclude._id=n0"]) };
        var pinned = Make.Shard("logs", 0, 0, 1) with { Filter = AllocationFilter.Of(["index.routing.allocation.require._id=n1"]) };

        Assert.Equal("logs", PlacementRules.FindConstrained(View(Stable.Cluster with { Shards = [movable, pinned] }), A1)?.Index);
    }

    [Fact]
    public void Slot_WithoutClients_IsNotDrainedEarly()
    {
        var goalWithMaster = Make.Goal(3, 1, roles: name => name == "es-b1" ? SlotRoles.Master : SlotRoles.All);
        var goal = new Goal("q", goalWithMaster.Slots.Select(slot => slot with { IsBalanced = false }));
        var observed = Make.Calm(goal, memory: memory => memory with { LastActionAt = Make.Now.AddMinutes(-1) });

        Assert.Null(EarlyDrain.TryBegin(new(observed, goal, Policy.Default with { BalancerDrain = TimeSpan.FromSeconds(20) })));
    }

    [Fact]
    public void Zone_ThatASnapshotSplits_IsNotDrainedEarly()
    {
        var goal = Make.Goal(3, 2);
        var observed = Make.Calm(goal, memory: memory => memory with { LastActionAt = Make.Now.AddMinutes(-1) });
        var policy = Policy.Default with { BalancerDrain = TimeSpan.FromSeconds(20) };
        var duringSnapshot = observed.Cluster with
        {
            SnapshotsInFlight = 1,
            Shards = [Make.Shard("logs", 0, 2, 0), Make.Shard("logs", 1, 4, 0)],
            Unsaved = new HashSet<(string, int)> { ("logs", 0), ("logs", 1) },
        };

        Assert.NotNull(EarlyDrain.TryBegin(new(observed, goal, policy)));
        Assert.Null(EarlyDrain.TryBegin(new(observed with { Cluster = duringSnapshot }, goal, policy)));
    }

    private static RollView View(ClusterSnapshot cluster) => new(Stable with { Cluster = cluster }, Goal, Policy.Default);
}
