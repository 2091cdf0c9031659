using Quorum.Rollout;
using Quorum.Rollout.Observing;

namespace Quorum.Tests.Rollout;

/// <summary>What a roll does about copies that cannot come back.</summary>
public sealed class PlacementRuleTests
{
    private const string Rule = "copies-return";

    // The slots are es-a1 0, es-a2 1, es-b1 2, es-b2 3, es-c1 4 and es-c2 5. Only es-a2 is warm.
    private static readonly Goal Goal = Make.Goal(3, 2, roles: name => name switch
    {
        "es-a2" => SlotRoles.Warm,
        [.., '1'] => SlotRoles.Master | SlotRoles.Hot,
        _ => SlotRoles.Hot,
    });

    private static readonly ShardView OnA1AndC2 = Make.Shard("logs", 0, 0, 5);

    [Theory]
    [InlineData("require._name=es-a1", "allows es-a1, with places for 1 of each shard's 2 copies")]
    [InlineData("require._id=n0", "allows es-a1,")]
    [InlineData("require._name=nobody", "allows no slot,")]
    [InlineData("include._name=es-a*", "allows es-a1, es-a2, with places for 1")]
    [InlineData("require.zone=us-east-1a", "with places for 1")]
    [InlineData("exclude._name=es-b*,es-c*", "with places for 1")]
    [InlineData("include._name=es-a1,es-c2", null)]
    [InlineData("exclude._name=es-c2", null)]
    public void Roll_IndexWithAFilter_HaltsBeforeAnyStopOnlyWithoutPlaces(string filter, string? why)
    {
        var setting = $"index.routing.allocation.{filter}";

        var decision = Decide([OnA1AndC2 with { Filter = AllocationFilter.Of([setting]) }]);

        AssertHalts(decision, why, setting.Split('=')[0]);
    }

    [Fact]
    public void Roll_TierWithOneNode_Halts() => AssertHalts(
        Decide([Make.Shard("logs", 0, 1, 5) with { Tiers = [SlotRoles.Cold, SlotRoles.Warm, SlotRoles.Hot] }]),
        "allows es-a2,",
        "index.routing.allocation.include._tier_preference");

    [Fact]
    public void Roll_PreferredTierHasNoNode_GoesOnInTheNext() =>
        AssertHalts(Decide([OnA1AndC2 with { Tiers = [SlotRoles.Cold, SlotRoles.Hot] }]), why: null, "");

    [Theory]
    [InlineData(4, "leaves places for 6 of 8 copies")]
    [InlineData(3, null)]
    public void Roll_IndexOverItsLimitPerNode_HaltsOnlyWithoutPlaces(int shards, string? why) => AssertHalts(
        Decide([.. Shards(shards).Select(shard => shard with { MostPerNode = 1 })]),
        why,
        "index.routing.allocation.total_shards_per_node");

    [Theory]
    [InlineData(4, "leaves places for 6 of 8 copies")]
    [InlineData(3, null)]
    public void Roll_NodesOverTheClustersLimit_HaltsOnlyWithoutPlaces(int shards, string? why) =>
        AssertHalts(Decide(Shards(shards), mostPerNode: 1), why, "cluster.routing.allocation.total_shards_per_node");

    [Theory]
    [InlineData(true, 0, DecisionKind.Halt, "shard-lost")]
    [InlineData(true, 1, DecisionKind.Wait, "green")]
    [InlineData(false, 0, DecisionKind.Wait, "green")]
    public void Roll_RedWithEverySlotIn_HaltsOnlyForALostShard(
        bool hadData, int fetches, DecisionKind kind, string rule)
    {
        CopyView nowhere = new(ClusterSnapshot.Nowhere, Primary: true, CopyState.Unassigned, InSync: false);
        var shard = new ShardView("notes", 0, [nowhere, nowhere with { Primary = false }]) { AwaitsItsData = hadData };
        var seen = Make.Calm(Goal, cluster: cluster => cluster with
        {
            Health = HealthStatus.Red,
            InFlightFetches = fetches,
            Shards = [shard],
        });

        var first = Decider.Decide(seen, Goal, Policy.Default);
        var waited = seen.Memory with { Waiting = first.Key, WaitingSince = Make.Now.AddMinutes(-1) };
        var later = Decider.Decide(seen with { Memory = waited }, Goal, Policy.Default);

        Assert.Equal(DecisionKind.Wait, first.Kind);
        Assert.Equal((kind, rule), (later.Kind, later.Why?.Name));
    }

    private static ShardView[] Shards(int count) =>
        [.. Enumerable.Range(0, count).Select(number => Make.Shard("logs", number, 0, 5))];

    private static Decision Decide(ShardView[] shards, int? mostPerNode = null)
    {
        var seen = Make.Calm(Goal, cluster: calm => calm with { Shards = [.. shards], MostPerNode = mostPerNode });
        return Decider.Decide(seen, Goal, Policy.Default);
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
