using Quorum.Rollout;
using Quorum.Rollout.Reshaping;

namespace Quorum.Tests.Rollout;

/// <summary>A table of situations that occur while a cluster is being reshaped, with the expected decision for each.</summary>
public sealed class ReshapeSituationTests
{
    private const string A1Exclusion = "a1,a1.by-quorum", A2Exclusion = "a2,a2.by-quorum";

    private static readonly Policy EcsAlone = new() { EcsAlone = true };

    private static readonly ReshapeFixture
        Unchanged = new("*1:md a2:d"),
        RemovesA2 = new("*1:md a2:d>"),
        Draining = RemovesA2.WithExcludedNames(A2Exclusion),
        Drained = Draining.WithShutdownRecord("a2"),
        MastersLeave = new ReshapeFixture("*0:m *1:m> *2:d")
            .WithExcludedNames($"{A1Exclusion},b1,b1.by-quorum,c1,c1.by-quorum")
            .WithShutdownRecord("a1 b1 c1"),
        LosesMasterRole = new("*0:m *1:md>d"),
        LosesDataRole = new("*1:md>m *2:d");

    private static readonly Dictionary<string, (ReshapeFixture Cluster, string Decision)> Situations = new()
    {
        ["nothing to reshape"] = (Unchanged with { HasRolled = false }, "Roll"),
        ["nothing is left to do"] = (Unchanged, "Complete"),
        ["new slots come first"] = (new("*1:md *2:d> *3:>d") { HasRolled = false }, "Roll a3, b3, c3"),
        ["a refusal comes before new slots"] = (new("*1:md> a2:>md") { HasRolled = false }, "Halt ha-cluster"),
        ["the cluster cannot be read"] = (RemovesA2.With(observed => observed with { Unread = "503" }), "Wait elasticsearch-unreadable"),

        ["ECS cannot be read"] = (RemovesA2 with { EcsReadError = "throttled" }, "Wait ecs-unreadable"),
        ["a runner has just died"] = (RemovesA2 with { Memory = RemovesA2.Memory with { Resumed = true } }, "Wait settling"),
        ["a runner died long ago"] = (
            RemovesA2 with { Memory = RemovesA2.Memory with { Resumed = true, StartedAt = ReshapeFixture.Now.AddHours(-1) } }, "Drain a2"),
        ["unread, and nothing to reshape"] = (Unchanged.Unreadable() with { HasRolled = false }, "Roll"),
        ["unread after that roll"] = (Unchanged.Unreadable(), "Wait elasticsearch-unreadable"),
        ["unread, as a person said"] = (Unchanged.Unreadable() with { Policy = EcsAlone }, "Complete"),
        ["unread before a reshaping"] = (RemovesA2.Unreadable() with { HasRolled = false }, "Wait elasticsearch-unreadable"),
        ["there never was a cluster"] = (RemovesA2.Stopped("a1").Unreadable() with { HasRolled = false, BootstrappedUuid = null }, "Roll"),
        ["a person says that it is down"] = (RemovesA2.Stopped("a1").Unreadable() with { HasRolled = false, Policy = EcsAlone }, "Roll"),
        ["no slot leaves on their word"] = (RemovesA2.Unreadable() with { Policy = EcsAlone }, "Wait elasticsearch-unreadable"),
        ["a master is stopped"] = (RemovesA2.Stopped("a1").Stopped("a2").Unreadable(), "Revive a1"),
        ["ECS has given up on a master"] = (RemovesA2.Failed("a1").Unreadable(), "Revive a1"),
        ["ECS may not show a start yet"] =
            (RemovesA2.Stopped("a1").Unreadable() with { Memory = Unchanged.Memory }, "Wait elasticsearch-unreadable"),
        ["it was started already"] = (RemovesA2.Stopped("a1").Unreadable() with { HasRevived = true }, "Wait elasticsearch-unreadable"),
        ["a plain roll starts it"] = (Unchanged.Stopped("a1").Unreadable() with { HasRolled = false }, "Roll"),

        ["leaving slots drain together"] = (new("*1:md *2:d>"), "Drain a2, b2, c2"),
        ["copies move"] =
            (Draining.Shard("a2 b1").With(observed => observed with { Relocating = 1 }).AfterWaiting("draining", 60), "Wait a2 draining"),
        ["no copy moves"] = (Draining.Shard("a2 b1").AfterWaiting("drain-stalled", 9), "Wait a2 drain-stalled"),
        ["no copy moves for long"] = (Draining.Shard("a2 b1").AfterWaiting("drain-stalled", 11), "Halt a2 drain-stalled"),
        ["nothing has happened for days"] = (
            Draining.Shard("a2 b1") with { Memory = Draining.Memory with { LastActionAt = ReshapeFixture.Now.AddDays(-9) } },
            "Halt a2 drain-stalled"),
        ["a copy is being built"] = (Draining.Shard("a2 b1").With(observed => observed with { Initializing = 1 }), "Wait a2 draining"),
        ["a snapshot holds a copy"] = (
            Draining.Shard("a2 b1").With(observed => observed with { SnapshotsInFlight = 1 }), "Wait a2 draining"),
        ["a copy is on its way to it"] = (
            Draining.Shard("a1 b1", movesTo: "a2").With(observed => observed with { Relocating = 1 }), "Wait a2 draining"),
        ["a copy moves elsewhere"] = (Drained.Shard("a1 b1", movesTo: "c1").With(observed => observed with { Relocating = 1 }), "Stop a2"),
        ["clients may still come"] = (Drained with { Policy = new() { BalancerDrain = TimeSpan.FromMinutes(1) } }, "Wait a2 balancer"),
        ["a slot that stays is down"] = (Drained.Down("b1"), "Wait a2 declared-slots-up"),
        ["somebody else is at work on it"] = (
            RemovesA2.WithShutdownRecord("a2", "rack").WithExcludedNames(A2Exclusion), "Wait a2 record-of-others"),
        ["somebody is at work on another slot"] = (
            RemovesA2.Down("a2").WithExcludedNames(A2Exclusion).WithShutdownRecord("b1", "rack"), "Stop a2"),
        ["it is empty"] = (Draining.Shard("a1 b1"), "MarkForRemoval a2"),
        ["one of several is empty"] = (new ReshapeFixture("*1:md *2:d>").WithExcludedNames("*2").Shard("a2 b2"), "MarkForRemoval c2"),
        ["it is empty, and has its record"] = (Drained.Shard("a1 b1"), "Stop a2"),
        ["an earlier release drains by a record"] =
            (RemovesA2.WithShutdownRecord("a2").Shard("a2 b1") with { HasRolled = false }, "Drain a2"),
        ["the filter is set, but that record is not deleted yet"] = (Drained.Shard("a2 b1"), "Drain a2"),
        ["it is stopping"] = (Drained.Stopping("a2"), "Wait a2 stopping"),
        ["it has stopped"] = (Drained.Stopped("a2"), "EndDrain"),
        ["its record is gone"] = (RemovesA2.Stopped("a2"), "Remove a2"),
        ["its service is gone"] = (new("*1:md a2:>"), "Complete a2"),

        ["a leaving slot is down"] = (RemovesA2.Down("a2"), "Drain a2"),
        ["down, and its copy is missing"] = (RemovesA2.Down("a2").WithExcludedNames(A2Exclusion).Shard("b1 -"), "Wait a2 green"),
        ["down, and its copy is rebuilt"] = (RemovesA2.Down("a2").WithExcludedNames(A2Exclusion).Shard("b1 a1"), "Stop a2"),
        ["down with an only copy, whatever is skipped"] = (
            RemovesA2.Down("a2").WithExcludedNames(A2Exclusion).Shard("-") with { Policy = new() { SkipRules = ["green", "only-copy"] } },
            "Wait a2 only-copy"),
        ["stopped while a replica is rebuilt"] = (RemovesA2.Stopped("a2").Shard("b1 -"), "Wait a2 green"),
        ["stopped with an only copy"] = (RemovesA2.Stopped("a2").Shard("-"), "Revive a2"),
        ["stopped before its heir holds data"] = (new ReshapeFixture("*1:m>md *2:d>").Stopped("a2").Shard("b2 c2 -"), "Revive a2"),
        ["deleted with an only copy"] = (new ReshapeFixture("*1:md a2:>").Shard("-"), "Wait a2 only-copy"),

        ["masters leave one at a time"] = (MastersLeave, "LeaveVoting a1"),
        ["the elected master leaves last"] = (MastersLeave.WithMaster("a1"), "LeaveVoting b1"),
        ["a master that is down leaves first"] = (MastersLeave.Down("c1"), "LeaveVoting c1"),
        ["a new master has not joined"] = (MastersLeave.Down("c0"), "Wait a1 declared-slots-up"),
        ["it still votes"] = (MastersLeave.WithVotingExclusion(A1Exclusion).WithMaster("a1"), "Wait a1 still-votes"),
        ["too few vote without it"] = (MastersLeave.WithVotingExclusion(A1Exclusion).Voters("a0"), "Wait a1 three-voters"),
        ["three vote without it"] = (MastersLeave.WithVotingExclusion(A1Exclusion).Voters("a0 b0 c0"), "Stop a1"),

        ["a slot gives up its vote"] = (LosesMasterRole.Shard("a1 b1"), "LeaveVoting a1"),
        ["somebody else's exclusion"] =
            (LosesMasterRole.WithVotingExclusion("old") with { HasPassedRefusals = true }, "Wait a1 exclusion-of-others"),
        ["no roles change while a copy is missing"] = (new ReshapeFixture("*1:md>mh").Shard("a1 -"), "Wait a1 green"),
        ["it keeps its copies"] = (LosesMasterRole.Shard("a1 b1").WithVotingExclusion(A1Exclusion).Voters("a0 b0 c0"), "ChangeRoles a1"),
        ["roles are gained first"] = (new("*1:md>d *2:d>md"), "ChangeRoles a2"),
        ["roles change before slots leave"] = (new("*0:m> *1:d>md"), "ChangeRoles a1"),
        ["a slot gives up its data"] = (LosesDataRole.Shard("a1 b1"), "Drain a1"),
        ["it has given up its data"] = (LosesDataRole.Shard("a2 b1").WithExcludedNames(A1Exclusion), "ChangeRoles a1"),
        ["it may have files of a moving shard"] = (
            LosesDataRole.Shard("a2 b2", movesTo: "c2").WithExcludedNames(A1Exclusion), "Wait a1 files-left"),
        ["it keeps its data role while a shard moves"] = (
            LosesMasterRole.Shard("a1 b1", movesTo: "c1").WithVotingExclusion(A1Exclusion).Voters("a0 b0 c0"), "ChangeRoles a1"),
        ["it gives up a tier in use"] = (new ReshapeFixture("*1:md>mh *2:w").Shard("a1 b1", tier: SlotRoles.Warm), "Drain a1"),
        ["it gives up unused tiers"] = (new ReshapeFixture("*1:md>mh").Shard("a1 b1"), "ChangeRoles a1"),

        ["taken back with a record"] = (Unchanged.WithShutdownRecord("a2"), "EndDrain"),
        ["taken back with a filter"] = (Unchanged.WithExcludedNames(A2Exclusion), "EndDrain"),
        ["taken back with an exclusion"] = (Unchanged.WithVotingExclusion(A1Exclusion), "ClearVotingExclusions"),
        ["taken back while it stops"] = (Unchanged.WithShutdownRecord("a2").Stopping("a2"), "Wait a2 stopping"),
        ["a mark has outlived its slot"] = (Unchanged.WithShutdownRecord("a9"), "EndDrain"),
        ["other people's marks"] = (
            Unchanged.WithExcludedNames("a2").WithVotingExclusion("a1").WithShutdownRecord("b1", "rack"), "Complete"),
        ["their exclusion beside ours"] = (Unchanged.WithVotingExclusion($"{A1Exclusion},b1"), "Wait exclusion-of-others"),
    };

    public static TheoryData<string> Names => [.. Situations.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void Decide_InASituation_DoesWhatTheTableSays(string situation)
    {
        var (cluster, expected) = Situations[situation];

        var decision = ReshapeDecider.Decide(cluster.View);

        string[] words = [$"{decision.Kind}", cluster.Shape.Goal.Names(decision.Slots), .. decision.Why.Select(why => why.Name)];
        Assert.Equal(expected, string.Join(' ', words.Where(word => word != "")));
    }

    [Theory]
    [InlineData("a2 b1", "pending-tasks", true)]
    [InlineData("a2 b1", "drain-stalled", false)]
    [InlineData("a2 b1", "draining", false)]
    [InlineData("a2 -", "green", false)]
    [InlineData("a1 a2 b1 c1", "too-many-replicas", false)]
    public void Drain_AfterAHalt_StaysIfItCanFinish(string copies, string reason, bool keepsDrain)
    {
        var cleanup = DecommissionCleanup.NextStepAfterHalt(Draining.Shard(copies).View, [new(reason, "", "")]);

        Assert.Equal(keepsDrain ? null : ReshapeKind.EndDrain, cleanup?.Kind);
    }

    /// <param name="observations">One entry for each poll: the slots that hold the shard's copies,
    /// optionally followed by <c>&gt;</c> and the slot
    /// that the first copy is moving to.</param>
    [Theory]
    [InlineData(true, "a2 b2>c2")]
    [InlineData(true, "a1 b2", "b2 a2>c2")]
    [InlineData(true, "a1 b2>a2", "b2 a2>c2", "b2 a2>c2")]
    [InlineData(false, "a1 b2>a2", "a2 b2")]
    [InlineData(false, "a1 b2>a2", "a2 b2", "a2 b2>c2")]
    public void Files_OfADrainedShard_MayBeLeftUntilItWasSeenAtRest(bool mayHaveLeftovers, params string[] observations)
    {
        var files = new LeftoverShardFiles(LosesDataRole.Slots("a1"));

        var found = observations.Select(observation => observation.Split('>'))
            .Select(observation => files.Track(LosesDataRole.Shard(observation[0], movesTo: observation.ElementAtOrDefault(1)).Cluster))
            .ToList();

        Assert.Equal(mayHaveLeftovers, found[^1].Count > 0);
    }

    [Fact]
    public void Master_WhoseHeirIsNoMasterYet_MayNotLeave()
    {
        var cluster = new ReshapeFixture("a1:md b1:md c1:md> c2:d>md");

        var finding = ReshapeRules.Check(cluster.View, cluster.Slots("c1"));

        Assert.Contains("3 voting nodes, and would have 2 master-eligible nodes without c1", finding?.Text);
    }

    [Fact]
    public void Slot_ThatStaysAndKeepsItsVote_IsNotHeldForVotersOrOnlyCopies()
    {
        var cluster = new ReshapeFixture("*1:md>mh").Voters("a1");

        Assert.Null(ReshapeRules.Check(cluster.View, cluster.Slots("a1")));
        Assert.Equal("green", ReshapeRules.Check(cluster.Shard("-").View, cluster.Slots("a1"))?.Name);
    }

    [Fact]
    public void Drain_WhereNoRecordCanBeCreated_UsesOnlyTheFilter()
    {
        var slot = RemovesA2.Slots("a2");

        Assert.Equal(slot, RemovesA2.View.NeedingShutdownRecord(slot));
        Assert.All(
            [
                RemovesA2.With(observed => observed with { ShutdownRecordsUsable = false }),
                RemovesA2.WithShutdownRecord("a2", "rack"),
                RemovesA2.Down("a2"),
            ],
            cluster => Assert.Equal((SlotSet.Empty, slot), (cluster.View.NeedingShutdownRecord(slot), cluster.View.NeedingFilter(slot))));
    }

    [Theory]
    [InlineData("a1:i", false, 0)]
    [InlineData("a1:i", true, 60)]
    [InlineData("a1:md>m", false, 60)]
    public void Restart_OfASlotDeclaredWithoutData_WaitsForTheBalancerIfItHasClients(string slot, bool isBalanced, int seconds)
    {
        var view = new ReshapeFixture(slot).View;
        var goal = new Goal("q", [view.Goal.Slots[0] with { IsBalanced = isBalanced }]);

        var roll = new RollView(view.RollView.Observation, goal, new Policy { BalancerDrain = TimeSpan.FromSeconds(60) });

        Assert.Equal(seconds, roll.DrainOf(goal.All).TotalSeconds);
    }

    [Fact]
    public void Filter_WithOtherPeoplesNames_KeepsThem()
    {
        var marks = RemovesA2.WithExcludedNames($"old-*, {A2Exclusion},b1").View.Marks;

        Assert.Equal(["old-*", "b1"], marks.ExcludedNamesFor(SlotSet.Empty));
        Assert.Equal("cluster.routing.allocation.exclude._name=old-*,b1", Assert.Single(marks.ClusterWithoutMarks([]).StuckSettings));
    }

    [Fact]
    public void ChangeOfRoles_SlotIsInUseAgainAtItsStop_Halts()
    {
        Assert.Contains("a1 is in the voting configuration again", Check(LosesMasterRole)?.Text);
        Assert.Contains("a1 holds shard copies again", Check(LosesDataRole.Shard("a1 b1"))?.Text);
        Assert.Null(Check(LosesDataRole.Shard("a2 b1")));

        static Finding? Check(ReshapeFixture cluster) =>
            InnerRoll.CheckStop(cluster.View, cluster.Shape.Goal, cluster.View.RollView.Observation, cluster.Slots("a1"));
    }
}
