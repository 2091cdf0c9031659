using Quorum.Rollout;
using Quorum.Rollout.Reshaping;

namespace Quorum.Tests.Rollout;

/// <summary>
/// Tests which slots a roll includes while the cluster is being reshaped. A slot in parentheses keeps its task definition revision.
/// </summary>
public sealed class ReshapeRollTests
{
    private static readonly ReshapeFixture RemovesSlot = new("*1:md a2:d> a3:>d"),
        GainsMasterRole = new("*1:md a2:d>md"),
        LosesDataRole = new("*1:md a2:md>m");
    private static readonly ReshapeFixture LosesMasterRole = new("a1:md b1:md c1:md>d a2:>md");

    private static readonly Dictionary<string, (ReshapeFixture Cluster, ReshapeKind Kind, string Slot, string Goal)> Rolls = new()
    {
        ["nothing to reshape"] = (new("*1:md a2:>d"), ReshapeKind.Revive, "a1", "a1 a2 b1 c1"),
        ["a leaving slot runs"] = (RemovesSlot, ReshapeKind.Roll, "a3", "a1 (a2) a3 b1 c1"),
        ["a leaving slot is down"] = (RemovesSlot.Down("a2"), ReshapeKind.Roll, "a3", "a1 a3 b1 c1"),
        ["unread, and it runs"] = (RemovesSlot.Unreadable(), ReshapeKind.Roll, "a3", "a1 (a2) a3 b1 c1"),
        ["unread, and it is down"] = (RemovesSlot.Down("a2").Unreadable(), ReshapeKind.Roll, "a3", "a1 a3 b1 c1"),
        ["it is started again as it was"] = (RemovesSlot.Stopped("a2"), ReshapeKind.Revive, "a2", "(a1) (a2) (b1) (c1)"),
        ["new roles wait for their turn"] = (GainsMasterRole, ReshapeKind.Roll, "a1", "a1 (a2) b1 c1"),
        ["it is their turn"] = (GainsMasterRole, ReshapeKind.ChangeRoles, "a2", "a1 a2 b1 c1"),
        ["there never was a cluster"] =
            (GainsMasterRole.Unreadable() with { BootstrappedUuid = null }, ReshapeKind.Roll, "a1", "a1 a2 b1 c1"),
        ["the cluster is unread"] = (GainsMasterRole.Failed("a2").Unreadable(), ReshapeKind.Roll, "a1", "a1 (a2) b1 c1"),
        ["the slot is just down"] = (GainsMasterRole.Down("a2"), ReshapeKind.Roll, "a1", "a1 (a2) b1 c1"),
        ["ECS has given up on it"] = (GainsMasterRole.Failed("a2"), ReshapeKind.Roll, "a1", "a1 a2 b1 c1"),
        ["it crashes while a voter is down"] = (GainsMasterRole.Crashing("a2").Down("b1"), ReshapeKind.Roll, "a1", "a1 a2 b1 c1"),
        ["its volume may hold shards"] = (LosesDataRole.Failed("a2"), ReshapeKind.Roll, "a1", "a1 (a2) b1 c1"),
        ["its vote is needed"] = (LosesMasterRole.Failed("c1"), ReshapeKind.Roll, "a2", "a1 a2 b1 (c1)"),
        ["three vote without it"] = (new ReshapeFixture("*1:md a2:md>d").Failed("a2"), ReshapeKind.Roll, "a1", "a1 a2 b1 c1"),
    };

    public static TheoryData<string> Names => [.. Rolls.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void Goal_OfARollInAReshaping_IsWhatTheTableSays(string roll)
    {
        var (cluster, kind, slot, expected) = Rolls[roll];

        var goal = InnerRoll.GoalOf(cluster.View, new(kind, cluster.Slots(slot)), lastRecord: null);

        Assert.Equal(expected, string.Join(' ', goal.Slots.Select(each => each.Target is null ? $"({each.Name})" : each.Name)));
    }

    [Fact]
    public void Cluster_AsARollSeesIt_HasOnlyOtherPeoplesMarks()
    {
        var marks = RemovesSlot.WithShutdownRecord("a2")
            .WithExcludedNames("a2,a2.by-quorum")
            .WithVotingExclusion("a2,a2.by-quorum,old")
            .View.Marks;

        var observed = marks.ClusterWithoutMarks([]);

        Assert.Equal(
            (0, 0, "old"), (observed.ShutdownRecords.Length, observed.StuckSettings.Length, Assert.Single(observed.VotingExclusions)));
    }

    [Theory]
    [InlineData("a1:md>mh a2:w", SlotRoles.Warm)]
    [InlineData("a1:h", SlotRoles.Hot)]
    [InlineData("a1:m", SlotRoles.Warm)]
    internal void Tier_OfAShardThatPrefersWarmToHot_IsTheFirstWithANode(string slots, SlotRoles tier) =>
        Assert.Equal(tier, new ReshapeFixture(slots).View.Declared.TierOf(new("logs", 0, []) { Tiers = [SlotRoles.Warm, SlotRoles.Hot] }));
}
