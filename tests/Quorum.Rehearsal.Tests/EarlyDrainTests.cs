using Quorum.Rehearsal.Running;
using Quorum.Rollout;

namespace Quorum.Rehearsal.Tests;

/// <summary>Tests that a roll takes the next set of slots out of the load balancer while the previous set is still recovering.</summary>
public sealed class EarlyDrainTests
{
    private static readonly Policy Balanced = ModelRoll.Quick with { BalancerDrain = TimeSpan.FromSeconds(65) };

    [Theory]
    [InlineData(130, true, 0)]
    [InlineData(600, false, 2)]
    public void NextSet_DuringARecovery_LeavesTheBalancerForThreeMinutesAtMost(int recoverySeconds, bool savesAWait, int putBack)
    {
        var roll = Recovering(recoverySeconds);
        List<Decision> decisions = [];

        roll.Run(roll.World.Goal(2), Balanced, new() { Events = new OnDecision(decisions.Add) });

        Assert.Equal(2, decisions.Count(each => each.Kind == DecisionKind.DrainEarly));
        Assert.Equal(putBack, decisions.Count(each => each.Kind == DecisionKind.PutBack));
        Assert.Equal(savesAWait, decisions.Count(each => each.For == WaitFor.Balancer) < roll.Stopped.Count());
        roll.AssertEachStoppedOnce();
    }

    [Fact]
    public void NextSet_WhenANodeOfAnotherZoneCrashes_IsPutBack()
    {
        var roll = Recovering(seconds: 130);
        List<Decision> decisions = [];
        var crashes = new OnDecision(decision =>
        {
            var isFirstDrain = decision.Kind == DecisionKind.DrainEarly && !decisions.Exists(each => each.Kind == decision.Kind);
            if (isFirstDrain) roll.World.Search.KillNode(roll.World.Search.Node(roll.Stopped.First())!);
            decisions.Add(decision);
        });

        roll.Run(roll.World.Goal(2), Balanced, new() { Events = crashes });

        var afterwards = decisions.SkipWhile(each => each.Kind != DecisionKind.DrainEarly).Skip(1);
        Assert.Equal(DecisionKind.PutBack, afterwards.First(each => each.Kind != DecisionKind.Wait).Kind);
        roll.AssertEachStoppedOnce();
    }

    [Theory]
    [InlineData(DecisionKind.DrainEarly, WaitFor.Nothing)]
    [InlineData(DecisionKind.Wait, WaitFor.Balancer)]
    public void Roll_CancelledWhileSlotsLeaveTheBalancer_PutsThemBack(DecisionKind kind, WaitFor wait)
    {
        var roll = Recovering(seconds: 130);

        Assert.Throws<RollCancelledException>(() => roll.Run(roll.World.Goal(2), Balanced, prepare: CancelThere));

        roll.AssertClean();

        void CancelThere(SimRunner runner) => runner.Hooks = new()
        {
            Events = new OnDecision(decision =>
            {
                if (decision.Kind == kind && decision.For == wait) runner.Cancel();
            }),
        };
    }

    private static ModelRoll Recovering(int seconds) =>
        new(ModelRoll.Cluster(perZone: 1) with { HasBalancer = true, RecoverySeconds = seconds, AtRest = true });
}
