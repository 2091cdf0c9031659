using Quorum.Rollout;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Rules;

namespace Quorum.Tests.Rollout;

/// <summary>Tests how a roll handles shard copies that would stay unassigned after a restart.</summary>
public sealed class PlacementRuleTests
{
    private const string Rule = "copies-return";

    // The slot numbers are es-a1 = 0, es-a2 = 1, es-b1 = 2, es-b2 = 3, es-c1 = 4 and es-c2 = 5. Only es-a2 is in the warm tier.
    private static readonly Goal Goal = Make.Goal(3, 2, roles: name => name switch
    {
        "es-a2" => SlotRoles.Warm,
        [.., '1'] => SlotRoles.Master | SlotRoles.Hot,
        _ => SlotRoles.Hot,
    });

    private static readonly ShardView ShardOnA1AndC2 = Make.Shard("logs", 0, 0, 5);

    private static readonly AllocationFilter? OnlyA1 = AllocationFilter.Of(["index.routing.allocation.require._name=es-a1"]);

    [Theory]
    [InlineData("require._name=es-a1", "restricts the index to es-a1, so only 1 of each shard's 2 copies")]
    [InlineData("require._id=n0", "restricts the index to es-a1,")]
    [InlineData("require._name=nobody", "restricts the index to no slot,")]
    [InlineData("include._name=es-a*", "restricts the index to es-a1, es-a2, so only 1")]
    [InlineData("require.zone=us-east-1a", "so only 1")]
    [InlineData("exclude._name=es-b*,es-c*", "so only 1")]
    [InlineData("include._name=es-a1,es-c2", null)]
    [InlineData("exclude._name=es-c2", null)]
    public void Roll_IndexWithAFilter_HaltsBeforeAnyStopOnlyWithoutPlaces(string filter, string? why)
    {
        var setting = $"index.routing.allocation.{filter}";

        var decision = Decide([ShardOnA1AndC2 with { Filter = AllocationFilter.Of([setting]) }]);

        AssertHalts(decision, why, setting.Split('=')[0]);
    }

    [Fact]
    public void Roll_TierWithOneNode_Halts() => AssertHalts(
        Decide([Make.Shard("logs", 0, 1, 5) with { Tiers = [SlotRoles.Cold, SlotRoles.Warm, SlotRoles.Hot] }]),
        "restricts the index to es-a2,",
        "index.routing.allocation.include._tier_preference");

    [Fact]
    public void Roll_PreferredTierHasNoNode_ContinuesInTheNext() =>
        AssertHalts(Decide([ShardOnA1AndC2 with { Tiers = [SlotRoles.Cold, SlotRoles.Hot] }]), why: null, "");

    [Theory]
    [InlineData(4, "leaves room for only 6 of 8 copies")]
    [InlineData(3, null)]
    public void Roll_IndexOverItsLimitPerNode_HaltsOnlyWithoutPlaces(int shards, string? why) => AssertHalts(
        Decide([.. Shards(shards).Select(shard => shard with { MostPerNode = 1 })]),
        why,
        "index.routing.allocation.total_shards_per_node");

    [Theory]
    [InlineData(4, "leaves room for only 6 of 8 copies")]
    [InlineData(3, null)]
    public void Roll_NodesOverTheClustersLimit_HaltsOnlyWithoutPlaces(int shards, string? why) =>
        AssertHalts(Decide(Shards(shards), maxPerNode: 1), why, "cluster.routing.allocation.total_shards_per_node");

    /// <summary>Measures allocated bytes instead of time, so that the result does not depend on the machine's speed.</summary>
    [Fact]
    public void Rule_WithTenTimesTheSlots_DoesNotReadTheShardsForEachSlot()
    {
        var shards = Enumerable.Range(0, 5000).Select(number => Make.Shard("logs", number, 0, 2) with { Tiers = [SlotRoles.Hot] });

        Assert.InRange(AllocatedBytes(slotsPerZone: 10), 1, 2 * AllocatedBytes(slotsPerZone: 1));

        long AllocatedBytes(int slotsPerZone)
        {
            var goal = Make.Goal(3, slotsPerZone);
            var view = new RollView(Make.Calm(goal, cluster: stable => stable with { Shards = [.. shards] }), goal, Policy.Default);
            var before = GC.GetAllocatedBytesForCurrentThread();
            Assert.Null(view.CannotReturn);
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    [Fact]
    public void Roll_NodeOverTheClustersLimit_NamesAnIndexOfThatNode() => AssertHalts(
        Decide([Make.Shard("others", 0, 2, 4), .. Shards(4)], maxPerNode: 1),
        "copies of logs would stay unassigned",
        "cluster.routing.allocation.total_shards_per_node");

    [Theory]
    [InlineData(new[] { 5 })]
    [InlineData(new[] { 0, 1, 2, 3, 4, 5, ClusterSnapshot.Nowhere })]
    public void Filter_OfASolePrimaryOrOfMoreCopiesThanSlots_DoesNotBlock(int[] slots)
    {
        var matchesNoNode = AllocationFilter.Of(["index.routing.allocation.require._name=nobody"]);

        Assert.Null(View(Make.Shard("logs", 0, slots) with { Filter = matchesNoNode }).CannotReturn);
    }

    [Fact]
    public void Filter_WhileASlotNeedsItsRestartToTakeACopy_DoesNotBlock()
    {
        var shard = ShardOnA1AndC2 with { Filter = OnlyA1, Failure = new(SlotSet.Of(3), "no such file") };

        Assert.Null(
            View(shard, observed => observed with { Cluster = observed.Cluster with { Health = HealthStatus.Yellow } }).CannotReturn);
    }

    [Theory]
    [InlineData(0, null)]
    [InlineData(5, "logs")]
    public void Filter_ThatBarsOneOfTwoCopies_BlocksOnlyThatCopysSlot(int restartingSlot, string? index) =>
        Assert.Equal(
            index,
            PlacementRules.FindConstrained(View(ShardOnA1AndC2 with { Filter = OnlyA1 }), SlotSet.Of(restartingSlot))?.Index);

    [Fact]
    public void Roll_FilterOfAShrinkThatIsUnderWay_IsWaitedFor()
    {
        var observed = Make.Calm(Goal, cluster: stable =>
            stable with { Shards = [ShardOnA1AndC2 with { Filter = OnlyA1 }], Shrinking = ["logs"] });

        var decision = Decider.Decide(observed, Goal, Policy.Default);

        Assert.Equal((DecisionKind.Wait, Rule), (decision.Kind, decision.Why?.Name));
    }

    [Fact]
    public void Roll_CopyMovesFromANodeAtItsLimit_IsCountedAtItsTarget()
    {
        var leaving = new CopyView(0, Primary: true, CopyState.Relocating, InSync: true) { Target = 2 };
        ShardView[] shards =
            [new("logs", 0, [leaving, ShardOnA1AndC2.Copies[1]]), Make.Shard("logs", 1, 0, 4), Make.Shard("logs", 2, 1, 3)];

        // The index has more shard copies than the slots can hold, but no slot exceeds total_shards_per_node after the move.
        shards = [.. shards, Make.Shard("logs", 3, ClusterSnapshot.Foreign, ClusterSnapshot.Foreign)];

        AssertHalts(Decide([.. shards.Select(shard => shard with { MostPerNode = 1 })]), why: null, "");
    }

    [Fact]
    public void Filter_InARollback_DoesNotBlock() =>
        Assert.Null(View(
            ShardOnA1AndC2 with { Filter = OnlyA1 },
            observed => observed with { Record = observed.Record.TurnBack("failed") }).CannotReturn);

    [Theory]
    [InlineData("", Rule)]
    [InlineData("the rule is switched off", null)]
    [InlineData("the roll has turned back", null)]
    [InlineData("it is a rollback", null)]
    [InlineData("a slot is away", null)]
    [InlineData("a shrink will end it", null)]
    [InlineData("something else is awaited", null)]
    [InlineData("the index has all its copies", null)]
    public void WaitForGreen_ReplicaThatAFilterBars_IsHopelessUnlessSomethingMayChange(string situation, string? haltReason)
    {
        CopyView unassigned = new(ClusterSnapshot.Nowhere, Primary: false, CopyState.Unassigned, InSync: false);
        var shard = situation == "the index has all its copies"
            ? ShardOnA1AndC2
            : new ShardView("logs", 0, [ShardOnA1AndC2.Copies[0], unassigned]);
        var view = View(
            shard with { Filter = OnlyA1 },
            observed => observed with
            {
                Record = situation == "the roll has turned back" ? observed.Record.TurnBack("failed") : observed.Record,
                Cluster = observed.Cluster with
                {
                    Joined = situation == "a slot is away" ? Goal.All - SlotSet.Of(3) : Goal.All,
                    Shrinking = situation == "a shrink will end it" ? ["logs"] : [],
                },
            },
            Policy.Default with
            {
                SkipRules = situation == "the rule is switched off" ? [Rule] : [],
                TakesBack = situation == "it is a rollback",
            });
        var awaited = new Finding(situation == "something else is awaited" ? "no-snapshot-running" : "green", "", "");

        Assert.Equal(haltReason, StuckClusterCheck.FindHaltReason(awaited, view)?.Name);
    }

    [Theory]
    [InlineData(true, 0, DecisionKind.Halt, "shard-lost")]
    [InlineData(true, 1, DecisionKind.Wait, "green")]
    [InlineData(false, 0, DecisionKind.Wait, "green")]
    internal void Roll_RedWithEverySlotIn_HaltsOnlyForALostShard(
        bool hadData, int fetches, DecisionKind kind, string rule)
    {
        CopyView unassigned = new(ClusterSnapshot.Nowhere, Primary: true, CopyState.Unassigned, InSync: false);
        var shard = new ShardView("notes", 0, [unassigned, unassigned with { Primary = false }]) { AwaitsItsData = hadData };
        var observed = Make.Calm(Goal, cluster: cluster => cluster with
        {
            Health = HealthStatus.Red,
            InFlightFetches = fetches,
            Shards = [shard],
        });

        var first = Decider.Decide(observed, Goal, Policy.Default);
        var memoryAfterWait = observed.Memory with { Waiting = first.Key, WaitingSince = Make.Now.AddMinutes(-1) };
        var later = Decider.Decide(observed with { Memory = memoryAfterWait }, Goal, Policy.Default);

        Assert.Equal(DecisionKind.Wait, first.Kind);
        Assert.Equal((kind, rule), (later.Kind, later.Why?.Name));
    }

    [Fact]
    public void Roll_WithOneCopyMoreThanALimitHasPlacesFor_Halts()
    {
        ShardView[] hot = [.. Shards(3).Select(shard => shard with { Tiers = [SlotRoles.Hot] })];
        const string why = "leaves room for only 5 of 6 copies", limit = "routing.allocation.total_shards_per_node";

        AssertHalts(Decide([.. hot.Select(shard => shard with { MostPerNode = 1 })]), why, $"index.{limit}");
        AssertHalts(Decide(hot, maxPerNode: 1), why, $"cluster.{limit}");
    }

    [Fact]
    public void Index_WithOnlyOneShardOnTheRestartingSlot_CannotReturn()
    {
        var (first, second) = (ShardOnA1AndC2 with { Filter = OnlyA1 }, Make.Shard("logs", 1, 0, 2) with { Filter = OnlyA1 });
        var view = View(first, observed => observed with { Cluster = observed.Cluster with { Shards = [first, second] } });

        Assert.NotNull(PlacementRules.FindConstrained(view, SlotSet.Of(5)));
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    [InlineData(2, false)]
    public void Slot_ForAShard_NeedsBothItsTierAndItsFilter(int slot, bool mayHold)
    {
        var inZoneA = AllocationFilter.Of(["index.routing.allocation.include._name=es-a*"]);
        var shard = ShardOnA1AndC2 with { Tiers = [SlotRoles.Hot], Filter = inZoneA };

        Assert.Equal(mayHold, PlacementRules.MayHold(View(shard), shard, slot));
    }

    private static ShardView[] Shards(int count) =>
        [.. Enumerable.Range(0, count).Select(number => Make.Shard("logs", number, 0, 5))];

    private static RollView View(ShardView shard, Func<Observation, Observation>? change = null, Policy? policy = null)
    {
        var observed = Make.Calm(Goal, cluster: stable => stable with { Shards = [shard] });
        return new(change?.Invoke(observed) ?? observed, Goal, policy ?? Policy.Default);
    }

    private static Decision Decide(ShardView[] shards, int? maxPerNode = null)
    {
        var limit = Make.Persistent(DisablingSettings.ShardLimit, $"{maxPerNode ?? -1}");
        var observed = Make.Calm(Goal, cluster: stable => stable with { Shards = [.. shards], Settings = limit });
        return Decider.Decide(observed, Goal, Policy.Default);
    }

    private static void AssertHalts(Decision decision, string? why, string setting)
    {
        if (why is null)
        {
            Assert.Equal(DecisionKind.OpenSet, decision.Kind);
            return;
        }

        Assert.Equal((DecisionKind.Halt, Rule), (decision.Kind, decision.Why?.Name));
        Assert.Contains(why, decision.Why!.Text, StringComparison.Ordinal);
        Assert.Contains($"\"{setting}\":null", decision.Why.WayOut, StringComparison.Ordinal);
    }
}
