using Quorum.Rollout;
using Quorum.Rollout.Cases;
using Quorum.Rollout.Observing;

namespace Quorum.Tests.Rollout;

public sealed class LastCopyGuardTests
{
    private const int StoppingSlot = 0, StoppingSlot2 = 1, RunningSlot = 2, RunningSlot2 = 4;

    private static readonly Goal Goal = Make.Goal(3, 2);
    private static readonly Observation TwoSlotsStopping =
        Make.Calm(Goal, ecs: ecs => ecs.With(StoppingSlot, Stop).With(StoppingSlot2, Stop));

    [Theory]
    [InlineData(RunningSlot, StoppingSlot, true, true)]
    [InlineData(RunningSlot, StoppingSlot, false, false)]
    [InlineData(RunningSlot, null, true, false)]
    [InlineData(StoppingSlot2, StoppingSlot, true, false)]
    public void Move_IsCancelledOnlyIfItTakesAPrimaryIntoTheStop(int source, int? target, bool isPrimary, bool isCancelled) =>
        Assert.Equal(isCancelled, IsCancelled(TwoSlotsStopping, Moving(source, target) with { Primary = isPrimary }));

    [Fact]
    public void Move_ThatLeavesACopyOutsideTheStop_Continues()
    {
        Assert.False(IsCancelled(TwoSlotsStopping, Moving(RunningSlot, StoppingSlot), new(RunningSlot2, false, CopyState.Started, true)));
        Assert.False(IsCancelled(TwoSlotsStopping, Moving(RunningSlot, RunningSlot2) with { InSync = false }));
    }

    [Theory]
    [InlineData(999, false)]
    [InlineData(1000, true)]
    public void Move_IsCancelledAgainAfterASecond(int milliseconds, bool isCancelled)
    {
        var memory = TwoSlotsStopping.Memory with { HasCancelled = true, LastActionAt = Make.Now.AddMilliseconds(-milliseconds) };

        Assert.Equal(isCancelled, IsCancelled(TwoSlotsStopping with { Memory = memory }, Moving(RunningSlot, StoppingSlot)));
    }

    [Fact]
    public void Moves_AreWatchedUntilTheNodesAreKnownToHaveLeft()
    {
        Assert.True(NeedMonitoring(TwoSlotsStopping.Cluster));
        Assert.True(NeedMonitoring(ClusterSnapshot.Unreachable(Make.Now, "no response", 6)));
        Assert.False(NeedMonitoring(TwoSlotsStopping.Cluster with { Joined = Goal.All - SlotSet.Of(StoppingSlot, StoppingSlot2) }));

        static bool NeedMonitoring(ClusterSnapshot cluster) =>
            MovesDuringAStop.NeedMonitoring(new(TwoSlotsStopping with { Cluster = cluster }, Goal, Policy.Default));
    }

    private static SlotService Stop(SlotService service) => service with { Desired = 0 };

    private static CopyView Moving(int source, int? target) => new(source, true, CopyState.Relocating, true) { Target = target };

    private static bool IsCancelled(Observation observed, params CopyView[] copies)
    {
        var cluster = observed.Cluster with { Shards = [new("logs", 0, [.. copies])] };
        return MovesDuringAStop.FindLastCopyRelocations(new(observed with { Cluster = cluster }, Goal, Policy.Default)).Any();
    }
}
