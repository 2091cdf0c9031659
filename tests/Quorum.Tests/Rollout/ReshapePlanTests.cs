using Quorum.Rollout;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Reshaping;
using Quorum.Rollout.Rules;

namespace Quorum.Tests.Rollout;

public sealed class ReshapePlanTests
{
    private static readonly Dictionary<string, (ReshapeFixture Cluster, string? Refusal)> Changes = new()
    {
        ["the data just fits"] = (new ReshapeFixture("*1:md *2:d>").Shard("a1 b1 c1", 45).Shard("a2 b2 c2", 40), null),
        ["the data does not fit"] = (
            new ReshapeFixture("*1:md *2:d>").Shard("a1 b1 c1", 45).Shard("a2 b2 c2", 41),
            "tier data_content holds 258 GiB, but only 255 GiB would fit "
                + "after the change (capacity below the low watermark: 85 GiB in a, 85 GiB in b, 85 GiB in c)"),
        ["the room is in other zones"] = (
            new ReshapeFixture("*1:md a2:d> b2:d c2:d").Shard("a1 b1 c1", 50).Shard("a2 b2 c2", 50),
            "holds 300 GiB, but only 285 GiB would fit"),
        ["the room is in another tier"] = (
            new ReshapeFixture("*1:mh *2:h> *3:w").Shard("a1 b1 c1", 50).Shard("a2 b2 c2", 50, SlotRoles.Hot),
            "tier data_content/data_hot holds 300 GiB"),
        ["new slots bring the room"] = (new ReshapeFixture("*1:md *2:d> *3:>d").Shard("a1 b1 c1", 50).Shard("a2 b2 c2", 50), null),
        ["a full tier loses nothing"] = (new ReshapeFixture("*1:mh *2:h> *3:w").Shard("a3 b3 c3", 90, SlotRoles.Warm), null),
        ["a shard fits no disk"] = (new ReshapeFixture("*1:md *2:d>").Shard("a2 b2", 90), "[logs][0] is 90 GiB, but no disk"),
        ["one zone is left"] = (
            new ReshapeFixture("*0:m a1:d a2:d b1:d>").Shard("a1 b1"),
            "would have nodes in 1 zone, so zone awareness would allocate only 1"),
        ["too many replicas"] = (
            new ReshapeFixture("*1:md *2:d>").Shard("a1 b1 c1 a2"),
            "each shard of logs has 4 copies, but tier data_content would have only 3 nodes"),
        ["replicas follow the nodes"] = (new ReshapeFixture("*1:md *2:d>").Shard("a1 b1 c1 a2 b2 c2", 80, minCopies: 1), null),
        ["people have closed the rest"] = (
            new ReshapeFixture("*1:md *2:d>").Shard("a2 c2").WithExcludedNames("a1,b*"),
            "would have only 1 node"),
        ["an index must stay on the leaving slots"] = (
            WithIndexFilter("include._name=*2"),
            "some shard copies of logs would have no node to move to: index.routing.allocation.include._name=*2 leaves"),
        ["an index may only be in one zone that stays"] = (
            WithIndexFilter("exclude._name=b1,c1"), "leaves room for only 1 of each shard's 2 copies"),
        ["an index's filter leaves two zones"] = (WithIndexFilter("exclude._name=c1"), null),
        ["one copy for each node"] = (WithShardLimit(1), "total_shards_per_node=1 leaves room for only 3 of 4 copies"),
        ["two copies for each node"] = (WithShardLimit(2), null),
        ["the cluster limits the copies of a node"] = (
            WithShardLimit(null).With(observed => observed with { Settings = Make.Persistent(DisablingSettings.ShardLimit, "1") }),
            "has 4 shard copies, but cluster.routing.allocation.total_shards"),
        ["an index loses its tier"] = (
            new ReshapeFixture("*1:mh *2:w>").Shard("a2 b2", 3, SlotRoles.Warm),
            "tier data_warm would lose its last node, but still holds 6 GiB of logs"),
        ["an empty warm tier goes"] = (new ReshapeFixture("*1:mh *2:w>").Shard("a1 b1"), null),
        ["data nodes take a tier over"] = (new ReshapeFixture("*1:>md *2:mw>").Shard("a2 b2", 3, SlotRoles.Warm), null),
        ["no place on the way"] = (
            new ReshapeFixture("*1:md>mh *2:w").Shard("a1 b1 c1").Shard("a1 b2", 1, SlotRoles.Warm),
            "a1 must be drained to change its roles"),
        ["two groups swap their tiers"] = (new ReshapeFixture("*0:m *1:h>w *2:w>h").Shard("a1 b1").Shard("a2 b2", 1, SlotRoles.Warm), null),
        ["two masters are left"] = (new("a1:md b1:md c1:md>d"), "without c1, only 2 masters would be left"),
        ["two masters are accepted"] = (new("a1:md b1:md c1:md>d") { Policy = new() { SkipRules = ["ha-cluster"] } }, null),
        ["a new version, and slots leave"] = (new("*1:md *2:d>", "8.18.1"), "from 8.17.2 to 8.18.1 and remove slots"),
        ["a new version, and slots come"] = (new("*1:md *2:>d", "8.18.1"), null),
        ["a new version, and roles change"] = (new("*0:m *1:md>d", "8.18.1"), "from 8.17.2 to 8.18.1 and remove slots or change"),
        ["a new version, and the leaving slot is down"] = (new ReshapeFixture("*1:md a2:d>", "8.18.1").Down("a2"), null),
        ["the version is not known"] = (new("*1:md *2:d>", ""), null),
        ["there never was a hot tier"] = (new("*1:mw *2:w>"), null),
        ["the only master stays"] = (new("a1:md a2:d>"), null),
        ["roles change without a drain"] = (new ReshapeFixture("*1:md>mh").Shard("a1 b1 c1"), null),
        ["a place on the way, but none at the end"] = (
            new ReshapeFixture("*0:m a1:d>m *2:d *3:d>").Shard("a1 b2 c2", 45).Shard("a3 b3 c3", 41), "but only 255 GiB would fit"),
        ["nothing could be read"] =
            (new ReshapeFixture("*1:md *2:d>").With(observed => observed with { Unread = "503" }), "cannot be read: 503"),
    };

    private static ReshapeFixture WithIndexFilter(string rule) => new ReshapeFixture("*1:md *2:d>").Shard("a2 b2").With(observed =>
        observed with { Shards = [observed.Shards[0] with { Filter = AllocationFilter.Of([$"index.routing.allocation.{rule}"]) }] });

    private static ReshapeFixture WithShardLimit(int? max) => new ReshapeFixture("*1:md *2:d>").Shard("a1 b2").Shard("a2 c1")
        .With(observed => observed with { Shards = [.. observed.Shards.Select(shard => shard with { MostPerNode = max })] });

    public static TheoryData<string> Names => [.. Changes.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void Plan_OfAChange_IsRefusedAsTheTableSays(string change)
    {
        var (cluster, expected) = Changes[change];

        var refusals = cluster.Plan().Refusals;

        if (expected is null) Assert.Empty(refusals);
        else Assert.Contains(expected, Assert.Single(refusals).Text);
    }

    [Theory]
    [InlineData("*1:md *2:d>", "same-cluster")]
    [InlineData("*1:md *2:>d", null)]
    public void Nodes_OfAnotherCluster_RefuseOnlyAChangeThatTakesSomethingAway(string slots, string? refusal)
    {
        var cluster = new ReshapeFixture(slots).With(observed => observed with { ClusterUuid = "another" });

        Assert.Equal(refusal, Refusals.Of(cluster.View).SingleOrDefault()?.Name);
    }

    [Fact]
    public void Plan_SeveralProblems_ReportsAllAtOnce()
    {
        var cluster = new ReshapeFixture("*1:mh> a2:mw b2:w>", "8.18.1")
            .Shard("a1 b1")
            .Shard("a2 b2", 90, SlotRoles.Warm)
            .WithVotingExclusion("old");

        Assert.Equal(
            ["exclusion-of-others", "version-and-shape", "ha-cluster", "tier-vanishes", "tier-last-node", "too-many-replicas", "no-room"],
            cluster.Plan().Refusals.Select(refusal => refusal.Name));
    }

    [Fact]
    public void Plan_SlotsComeChangeAndGo_ListsTheStepsWithWhatMoves()
    {
        var cluster = new ReshapeFixture("*0:>m a1:md>d b1:md> c1:md a2:d>").Shard("a2 b1", 3).Shard("a1 b1", 2);

        Assert.Equal(
            [
                "start a0, b0, c0",
                "take a1 out of the voting configuration",
                "restart a1 with its new roles",
                "drain a2, b1: 3 shard copies, 8 GiB (last time 20 GiB took 9 min)",
                "stop a2",
                "take b1 out of the voting configuration",
                "stop b1",
                "remove a2, b1",
            ],
            cluster.Plan(new DrainPace(20L << 30, TimeSpan.FromMinutes(9))).Steps.Select(step => step.Text));
    }

    [Fact]
    public void Plan_ThatRemovesTheHotTier_OnlyAdvisesKeepingIt()
    {
        var refusals = new ReshapeFixture("*1:mw *2:h>").Shard("a2 b2", 1, SlotRoles.Hot).Plan().Refusals;

        Assert.Equal("keep a node group with the role data_hot", refusals.Single(refusal => refusal.Name == "tier-vanishes").WayOut);
    }

    [Fact]
    public void Plan_OnlyIngestChanges_IsEmpty() =>
        Assert.True(new ReshapeFixture("*1:md>mdi").Plan() is { Steps.IsEmpty: true, Refusals.IsEmpty: true });
}
