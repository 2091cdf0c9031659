using Quorum.Rehearsal.Running;
using Quorum.Rollout;
using Quorum.Rollout.Driving;

namespace Quorum.Rehearsal.Tests;

/// <summary>Tests that a roll takes the next set of slots out of the load balancer while the previous set is still recovering.</summary>
public sealed class EarlyDrainTests
{
    private static readonly Policy DrainPolicy = ModelRoll.Quick with { BalancerDrain = TimeSpan.FromSeconds(65) };

    [Theory]
    [InlineData(130, true, 0)]
    [InlineData(600, false, 2)]
    public void NextSet_DuringARecovery_LeavesTheBalancerForThreeMinutesAtMost(
        int recoverySeconds, bool skipsBalancerWait, int putBackCount)
    {
        var roll = RollWithRecovery(recoverySeconds);
        List<Decision> decisions = [];

        roll.Run(roll.World.Goal(2), DrainPolicy, new() { Events = new OnDecision(decisions.Add) });

        Assert.Equal(2, decisions.Count(each => each.Kind == DecisionKind.DrainEarly));
        Assert.Equal(putBackCount, decisions.Count(each => each.Kind == DecisionKind.PutBack));
        Assert.Equal(skipsBalancerWait, decisions.Count(each => each.For == WaitFor.Balancer) < roll.Stopped.Count());
        roll.AssertEachStoppedOnce();
    }

    [Fact]
    public void NextSet_WhenANodeOfAnotherZoneCrashes_IsPutBack()
    {
        var roll = RollWithRecovery(seconds: 130);
        List<Decision> decisions = [];
        var crashOnFirstDrain = new OnDecision(decision =>
        {
            var isFirstDrain = decision.Kind == DecisionKind.DrainEarly && !decisions.Exists(each => each.Kind == decision.Kind);
            if (isFirstDrain) roll.World.Search.KillNode(roll.World.Search.Node(roll.Stopped.First())!);
            decisions.Add(decision);
        });

        roll.Run(roll.World.Goal(2), DrainPolicy, new() { Events = crashOnFirstDrain });

        var laterDecisions = decisions.SkipWhile(each => each.Kind != DecisionKind.DrainEarly).Skip(1);
        Assert.Equal(DecisionKind.PutBack, laterDecisions.First(each => each.Kind != DecisionKind.Wait).Kind);
        roll.AssertEachStoppedOnce();
    }

    [Theory]
    [InlineData(DecisionKind.DrainEarly, WaitFor.Nothing)]
    [InlineData(DecisionKind.Wait, WaitFor.Balancer)]
    internal void Roll_CancelledWhileSlotsLeaveTheBalancer_PutsThemBack(DecisionKind kind, WaitFor wait)
    {
        var roll = RollWithRecovery(seconds: 130);

        Assert.Throws<RollCancelledException>(() => roll.Run(roll.World.Goal(2), DrainPolicy, prepare: CancelAtDecision));

        roll.AssertClean();

        void CancelAtDecision(SimRunner runner) => runner.Hooks = new()
        {
            Events = new OnDecision(decision =>
            {
                if (decision.Kind == kind && decision.For == wait) runner.Cancel();
            }),
        };
    }

    private static ModelRoll RollWithRecovery(int seconds) =>
        new(ModelRoll.Cluster(perZone: 1) with { HasBalancer = true, RecoverySeconds = seconds, AtRest = true });
}
