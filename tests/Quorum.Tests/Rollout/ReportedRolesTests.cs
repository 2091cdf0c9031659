using Quorum.Rollout;
using Quorum.Rollout.Observing;

namespace Quorum.Tests.Rollout;

/// <summary>Tests what a roll does when the first restarted master-eligible slot rejoins with different roles than planned.</summary>
public sealed class ReportedRolesTests
{
    private const SlotRoles DataOnly = SlotRoles.Hot | SlotRoles.Content;
    private static readonly Goal Goal = Make.Goal(3, 1);
    private static readonly SlotSet B1 = SlotSet.Of(1);

    [Theory]
    [InlineData(DataOnly, "a data node that is not master-eligible")]
    [InlineData(SlotRoles.None, "a node without data that is not master-eligible")]
    [InlineData(SlotRoles.Master, "a node without data that is master-eligible")]
    [InlineData(SlotRoles.All | SlotRoles.VotingOnly, "a data node that is voting-only")]
    internal void Slot_BackWithOtherRoles_HaltsThere(SlotRoles roles, string phrase)
    {
        var decision = Decider.Decide(RejoinedAs(roles), Goal, Make.Quick);
        Assert.Equal((DecisionKind.Halt, B1, "planned-roles"), (decision.Kind, decision.Slots, decision.Why?.Name));
        Assert.Equal($"es-b1 came back as {phrase}, but should be a data node that is master-eligible", decision.Why!.Text);
    }

    [Fact]
    public void Slot_BackWithFewerTiers_Continues() =>
        Assert.Equal(DecisionKind.CloseSet, Decider.Decide(RejoinedAs(SlotRoles.Master | DataOnly), Goal, Make.Quick).Kind);

    [Fact]
    public void Slot_BackWithOtherRolesInARollback_IsNotComparedWithThePlan()
    {
        var observed = RejoinedAs(DataOnly);
        var rejoined = observed with { Record = observed.Record with { Direction = RollDirection.Back } };
        Assert.Equal(DecisionKind.CloseSet, Decider.Decide(rejoined, Goal, Make.Quick).Kind);
    }

    // A node that lost the master role stays in the voting configuration, but cannot vote. Stopping either of the other two voters would
    // leave the cluster without a master.
    [Fact]
    public void NextRoll_AVoterLostItsRole_BeginsWithThatSlot()
    {
        var decision = Decider.Decide(Make.Calm(Goal, cluster: cluster => WithRoles(cluster, DataOnly)), Goal, Make.Quick);
        Assert.Equal((DecisionKind.OpenSet, B1), (decision.Kind, decision.Slots));
    }

    private static ClusterSnapshot WithRoles(ClusterSnapshot cluster, SlotRoles roles) =>
        cluster with { ElectedMaster = 2, Nodes = cluster.Nodes.SetItem(1, cluster.Nodes[1]! with { Roles = roles }) };

    private static Observation RejoinedAs(SlotRoles roles)
    {
        var target = Goal.Slots[1].Target!;
        return Make.Calm(
            Goal,
            cluster: cluster => WithRoles(cluster, roles),
            ecs: ecs => ecs.With(1, slot => slot with { TaskDefinition = target, Task = slot.Task! with { TaskDefinition = target } }),
            record: record => record.Open(B1));
    }
}
