using Quorum.Rehearsal.Running;
using Quorum.Rehearsal.Scenarios;
using Quorum.Rehearsal.World;
using Quorum.Rollout;

namespace Quorum.Rehearsal.Tests;

/// <summary>
/// What single runs of the driver do and say. That it survives being killed at every call is in <see cref="KillTests"/>, and everything
/// that can go wrong around it in <see cref="RehearsalTests"/>.
/// </summary>
public sealed class RollDriverTests
{
    // es-a1 0, es-a2 1, es-b1 2, es-b2 3, es-c1 4, es-c2 5
    private const int A2 = 1, B2 = 3, C2 = 5;

    private static Goal NewRevision(ModelRoll roll) => roll.World.Goal(SimWorld.NewRevision);

    private static Goal SameRevision(ModelRoll roll) => roll.World.Goal(SimWorld.OldRevision);

    [Fact]
    public void Roll_FirstDeployment_CreatesAllAtOnceAndMarksTheClusterFormed()
    {
        var roll = new ModelRoll(ModelRoll.Cluster(2) with { IsDeployed = false, Indices = [] });
        var goal = SameRevision(roll);
        var result = roll.Run(goal);
        Assert.Equal((RollEnd.Completed, goal.All, goal.All), (result.End, result.Created, roll.Joined));
        Assert.Equal(roll.World.Search.Cluster!.Uuid, roll.World.Store.Bootstrapped);
        Assert.Empty(roll.Stopped);
        roll.AssertClean();
    }

    [Fact]
    public void Roll_ThreeMasters_RollsOneByOneAndTheElectedMasterLast()
    {
        var roll = new ModelRoll(ModelRoll.Cluster(1));
        var (elected, elections) = (roll.ElectedMaster, roll.World.Search.Cluster!.Elections);
        Assert.Equal(RollEnd.Completed, roll.Run(NewRevision(roll)).End);
        Assert.Equal(elected, roll.Stopped.Last());
        Assert.Equal(1, roll.World.Search.Cluster!.Elections - elections);
        Assert.Equal(3, roll.World.Search.Cluster.VotingConfiguration.Count);
        roll.AssertEachStoppedOnce();
    }

    [Fact]
    public void Roll_NewRevisionFailsInTheThirdSet_RollsBackExactlyTheTouchedSlotsInReverse()
    {
        var roll = new ModelRoll(ModelRoll.Cluster(2, ChangeKind.BrokenConfiguration, C2));
        var result = roll.Run(NewRevision(roll));
        Assert.Equal(RollEnd.RolledBack, result.End);
        Assert.Contains("es-c2", result.Reason, StringComparison.Ordinal);
        var stopped = roll.Stopped.ToList();
        var (there, back) = (stopped[..(stopped.Count / 2)], stopped[(stopped.Count / 2)..]);
        Assert.Equal(there.Order(), back.Order());
        Assert.Equal(("es-a2", "es-c2", "es-a2"), (there[0], back[0], back[^1]));
        for (var slot = 0; slot < 6; slot++) Assert.Equal(SimWorld.OldRevision, roll.World.Service(slot)!.Primary.Definition.Revision);
        roll.AssertClean();
    }

    [Fact]
    public void Roll_NewVersionFails_HaltsWithEveryWayOutAndTheFixTakesTheFailedSlotFirst()
    {
        var roll = new ModelRoll(ModelRoll.Cluster(2, ChangeKind.BrokenVersion, B2));
        var halted = roll.Run(NewRevision(roll));
        Assert.Equal((RollEnd.Halted, "version-cannot-go-back"), (halted.End, halted.Decision.Why!.Name));
        foreach (var part in (string[])["(1) either fix forward", "every shard has a started copy outside es-b2", "(4) or restore"])
        {
            Assert.Contains(part, halted.WayOut, StringComparison.Ordinal);
        }
        Assert.Equal(["es-a2", "es-b2"], roll.Stopped);

        Assert.Equal(RollEnd.Completed, roll.Run(roll.World.Goal(SimWorld.FixedRevision)).End);
        Assert.Equal("es-b2", roll.Stopped.ElementAt(2));
        roll.AssertClean();
    }

    [Fact]
    public void Roll_StopEndsWith137_HaltsBeforeTheNextSetAndGoesOnWhenRunAgain()
    {
        var roll = new ModelRoll(ModelRoll.Cluster(2, faults: new Fault(FaultKind.KilledOnStop, 0, 600, A2, 0.1)));
        var goal = NewRevision(roll);
        var halted = roll.Run(goal);
        Assert.Equal((RollEnd.Halted, "graceful-stop", 1), (halted.End, halted.Decision.Why!.Name, halted.Record.SetsDone));
        Assert.Equal(goal.All, roll.Joined);
        Assert.Equal(RollEnd.Completed, roll.Run(goal).End);
        roll.AssertEachStoppedOnce();
    }

    /// <summary>
    /// Any topology, any change, a refresh among them: lost answers alone never make the roll restart or replace anything twice.
    /// </summary>
    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Roll_AnswersAreLost_ArrivesAndBreaksNoPromise()
    {
        var only = new HashSet<FaultKind> { FaultKind.LostAnswers };
        var (struck, refreshed) = (0, 0);
        for (var seed = 1UL; seed <= 120; seed++)
        {
            var result = Rehearse.Run(ScenarioGenerator.Make(seed, small: true, only));
            Assert.False(result.Failed, $"seed {seed}: {result.Failure} {result.Problem} {string.Join("; ", result.Violations)}");
            if (result.Hits[(int)FaultKind.LostAnswers] == 0) continue;
            struck++;
            if (result.Scenario.Change == ChangeKind.NewInstances) refreshed++;
        }
        Assert.True(struck > 40 && refreshed > 3, $"{struck} struck, {refreshed} of them a refresh");
    }
}
