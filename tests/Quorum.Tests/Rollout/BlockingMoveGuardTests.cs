using Quorum.Rollout;
using Quorum.Rollout.Cases;
using Quorum.Rollout.Observing;

namespace Quorum.Tests.Rollout;

/// <summary>A node sends and receives at most two copies at once.</summary>
public sealed class BlockingMoveGuardTests
{
    private const int Sender = 0, Restarted = 2, Other = 4;

    private static readonly Goal Goal = Make.Goal(3, 2);
    private static readonly CopyView UnassignedCopy = new(ClusterSnapshot.Nowhere, false, CopyState.Unassigned, false);
    private static readonly ShardView Waiting = WaitingShard(Sender);
    private static readonly ShardView[] MovesOfTheSender = [Moving("a", Sender, 3), Moving("b", Sender, 5)];
    private static readonly Observation BeforeAStop = Make.Calm(Goal, memory: memory => memory with { LastActionAt = default });

    private static readonly Observation AfterARestart = BeforeAStop with
    {
        Ecs = BeforeAStop.Ecs.With(Restarted, service => service with { TaskDefinition = Goal.Slots[Restarted].Target }),
        Record = BeforeAStop.Record.Open(SlotSet.Of(Restarted)),
    };

    [Fact]
    public void Shard_IsAwaitedOnlyIfItLacksAReplicaOfAStartedPrimary()
    {
        var withoutPrimary = new ShardView("red", 0, [new(Sender, true, CopyState.Initializing, true), UnassignedCopy]);
        var cluster = BeforeAStop.Cluster with { Shards = [Make.Shard("complete", 0, 0, 2), withoutPrimary, Waiting] };

        var awaited = BlockingMoves.AwaitedShards(new(BeforeAStop with { Cluster = cluster }, Goal, Policy.Default));

        Assert.Same(Waiting, Assert.Single(awaited));
    }

    [Theory]
    [InlineData(30, false, 0, true)]
    [InlineData(29, false, 0, false)]
    [InlineData(30, true, 0, false)]
    [InlineData(30, false, 1, false)]
    public void Moves_AreCancelledOnce_AfterTheCopyHadTimeToStart(int seconds, bool hasCancelled, int fetches, bool areCancelled)
    {
        var observed = BeforeAStop with
        {
            Cluster = BeforeAStop.Cluster with { InFlightFetches = fetches },
            Memory = BeforeAStop.Memory with { LastActionAt = Make.Now.AddSeconds(-seconds), HasCancelled = hasCancelled },
        };

        Assert.Equal(areCancelled, BlockingIndices(observed, [Waiting, .. MovesOfTheSender]).Count > 0);
    }

    [Fact]
    public void Moves_BlockOnlyAReceiverThatIsNeededAndAtItsLimit()
    {
        Assert.Equal(["a", "b"], BlockingIndices(BeforeAStop, [Waiting, Moving("a", 1, Restarted), Moving("b", 5, Restarted)]));
        Assert.Empty(BlockingIndices(BeforeAStop, [Waiting, Moving("a", 1, Restarted)]));
        Assert.Empty(BlockingIndices(BeforeAStop, [Waiting, Moving("a", 1, Other), Moving("b", 3, Other)]));
    }

    [Fact]
    public void Moves_WhileTheRestartedSlotRecoversACopy_Continue()
    {
        Assert.Empty(BlockingIndices(AfterARestart, [Waiting, .. MovesOfTheSender, Recovering("c", Restarted)]));
        Assert.Equal(["a", "b"], BlockingIndices(AfterARestart, [Waiting, .. MovesOfTheSender, Recovering("c", Other)]));
    }

    [Fact]
    public void Move_ThatOutlastedItsSource_IsCancelledOnlyWhileItIsAReplica()
    {
        var observed = AfterARestart with { Memory = AfterARestart.Memory with { Outlasting = [new("a", 0, Other)] } };
        var primary = new ShardView("a", 0, [new(Other, true, CopyState.Initializing, true)]);

        Assert.Equal(["a"], BlockingIndices(observed, [Recovering("a", Other)]));
        Assert.Empty(BlockingIndices(observed, [Recovering("b", Other)]));
        Assert.Empty(BlockingIndices(observed, [primary]));
    }

    [Fact]
    public void Moves_FromAForeignNode_CountForNoSlot()
    {
        // As a bit of a slot set, the foreign node's negative index would wrap around to this slot.
        const int slot = SlotSet.MaxSlots + ClusterSnapshot.Foreign;
        var goal = Make.Goal(2, SlotSet.MaxSlots / 2);
        var observed = Make.Calm(goal) with { Memory = BeforeAStop.Memory };
        ShardView[] foreignMoves = [Moving("a", ClusterSnapshot.Foreign, 3), Moving("b", ClusterSnapshot.Foreign, 5)];

        Assert.Empty(BlockingIndices(observed, [WaitingShard(slot), Moving("c", slot, Other), .. foreignMoves], goal));
    }

    private static ShardView WaitingShard(int primary) => new("waiting", 0, [new(primary, true, CopyState.Started, true), UnassignedCopy]);

    private static ShardView Moving(string index, int source, int target) =>
        new(index, 0, [new(source, true, CopyState.Relocating, true) { Target = target }]);

    private static ShardView Recovering(string index, int slot) =>
        new(index, 0, [new(1, true, CopyState.Started, true), new(slot, false, CopyState.Initializing, false)]);

    /// <summary>Every recovery needs an hour, and only the restarted slot would take the missing replica.</summary>
    private static List<string> BlockingIndices(Observation observed, ShardView[] shards, Goal? goal = null)
    {
        var cluster = observed.Cluster with
        {
            Nodes = [.. observed.Cluster.Nodes.Select(node => node! with { CopyRate = 1 })],
            Shards = [.. shards],
            Relocating = shards.Count(shard => shard.IsMoving),
        };
        var names = shards.SelectMany(shard => cluster.Nodes.Select(node => Recoveries.NameOf(shard.Index, shard.Number, node!.Name)));
        var throttledOn = new Dictionary<string, SlotSet> { [$"{Waiting}"] = SlotSet.Of(Restarted) };
        var recoveries = new Recoveries(names.ToDictionary(name => name, _ => 3600L), throttledOn);
        var view = new RollView(observed with { Cluster = cluster }, goal ?? Goal, Policy.Default);
        return [.. BlockingMoves.LongRelocations(view, recoveries).Select(move => move.Index)];
    }
}
