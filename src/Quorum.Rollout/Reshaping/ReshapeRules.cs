using Quorum.Foundation;
using Quorum.Rollout.Rules;
using static Quorum.Foundation.Words;
using static Quorum.Rollout.Rules.RuleAdvice;

namespace Quorum.Rollout.Reshaping;

/// <summary>Checks the preconditions for excluding a slot from voting, changing its roles, stopping it or removing it.</summary>
internal static class ReshapeRules
{
    public const int MinVoters = 3;

    /// <summary>
    /// The safety rules for removing a slot or changing its roles, in the order in which they are checked. Rules that are defined in this
    /// class, such as <c>only-copy</c>, cannot be turned off with <c>--skip-rules</c>.
    /// </summary>
    private static readonly Func<ReshapeView, SlotSet, Finding?>[] RulesInOrder =
    [
        RollRule("same-cluster"),
        Rule("declared-slots-up", policy => policy.JoinBudget, DeclaredSlotsAreUp),
        Rule("only-copy", policy => policy.ShortBudget, ShardsHaveOtherCopies),
        Rule("record-of-others", policy => policy.ShortBudget, NoForeignShutdownRecord),
        RollRule("green"),
        Rule("files-left", policy => policy.RecoveryBudget, NoLeftoverShardFiles),
        RollRule("pending-tasks"),
        Rule("three-voters", policy => policy.ShortBudget, EnoughVoters),
        RollRule("no-snapshot-running"),
        RollRule("no-ilm-shrink"),
    ];

    public static Finding? Check(ReshapeView view, SlotSet slots) =>
        RulesInOrder.Select(rule => rule(view, slots)).FirstOrDefault(finding => finding is not null);

    public static Func<ReshapeView, SlotSet, Finding?> RollRule(string name)
    {
        var rule = AllRules.InOrder.Single(each => each.Name == name);
        return (view, slots) => rule.Check(view.RollView, slots);
    }

    private static Func<ReshapeView, SlotSet, Finding?> Rule(
        string name, Func<Policy, TimeSpan> timeout, Func<ReshapeView, SlotSet, Obstacle?> find)
    {
        return (view, slots) =>
        {
            var obstacle = find(view, slots);
            if (obstacle is null) return null;

            return new(name, obstacle.Text, obstacle.WayOut) { Patience = timeout(view.Policy), AwaitsWork = obstacle.IsPassing };
        };
    }

    private static Obstacle? DeclaredSlotsAreUp(ReshapeView view, SlotSet slots)
    {
        var upSlots = view.RollView.Up | (view.RollView.Outdated - view.RollView.Away);
        var down = view.Shape.Staying - upSlots;
        if (down.IsEmpty) return null;

        return new(
            $"these slots are in your configuration, but their nodes are not in the cluster: {view.Goal.Names(down)}",
            $"check each slot's task and last exit code with {Advice.Status}; then run again");
    }

    /// <summary>
    /// Blocks the removal of slots until every shard has a started copy elsewhere. Even a shard with no known copy blocks the removal,
    /// because its data may be on a stopped slot that is about to be removed.
    /// </summary>
    private static Obstacle? ShardsHaveOtherCopies(ReshapeView view, SlotSet slots)
    {
        var leaving = slots & view.Shape.Leaving;
        if (leaving.IsEmpty) return null;

        var shard = view.Cluster.Shards.FirstOrDefault(each => !each.HasStartedOutside(leaving));
        if (shard is null) return null;

        return new(
            $"shard {shard} has no started copy on a slot that stays in the cluster, "
                + $"so its only copy may be on {view.Goal.Names(leaving)}, which this deployment would remove",
            $"start the slot that has the copy, or restore or delete index {shard.Index}; then run again. "
                + $"See {ExplainAllocation(shard, primary: true)}");
    }

    /// <summary>
    /// Blocks the removal of a slot if somebody else has registered its node with Elasticsearch's node shutdown API. That person may still
    /// be working on the node.
    /// </summary>
    private static Obstacle? NoForeignShutdownRecord(ReshapeView view, SlotSet slots)
    {
        var running = slots & view.Shape.Leaving & view.Cluster.Joined;
        var foreignRecord = view.Cluster.ShutdownRecords
            .FirstOrDefault(record => running.Contains(record.Slot) && !RemovalMarks.IsOurs(record));
        if (foreignRecord is null) return null;

        return new(
            $"{view.RollView.NameOf(foreignRecord.Slot)} has a shutdown record that somebody else created: \"{foreignRecord.Reason}\"",
            $"if nobody needs the record, delete it: DELETE /_nodes/{foreignRecord.NodeId}/shutdown; then run again");
    }

    private static Obstacle? NoLeftoverShardFiles(ReshapeView view, SlotSet slots)
    {
        var slot = (slots & view.Current.SlotsWithAnyRole(SlotRoles.AnyData)).Where(view.WithLeftoverFiles.ContainsKey).First;
        if (slot < 0) return null;

        var filesText =
            $"its files may still be on {view.RollView.NameOf(slot)}. That slot can give up its data role only when they are gone";
        return new($"shard {view.WithLeftoverFiles[slot]} is moving, so {filesText}", WatchRecoveriesHint)
        {
            IsPassing = true,
        };
    }

    /// <summary>
    /// Checks that enough nodes vote now, and that enough master-eligible nodes remain after the given slots leave. The remaining nodes
    /// need not all vote yet. For example, only three of four master-eligible nodes vote, and the fourth takes over when one leaves.
    /// </summary>
    private static Obstacle? EnoughVoters(ReshapeView view, SlotSet slots)
    {
        if (!slots.Overlaps(view.LosingVote | view.Shape.Leaving)) return null;

        var cluster = view.Cluster;
        var min = Math.Min(MinVoters, TopologyRules.WholeConfiguration(view.Declared.SlotsWithAnyRole(SlotRoles.Master)));
        var masters = cluster.Joined.Where(slot => (cluster.Nodes[slot]!.Roles & SlotRoles.Master) != 0);
        var voterCount = (cluster.Voters & masters).Count;
        var remainingMasters = (masters - slots).Count;
        if (voterCount >= min && remainingMasters >= min) return null;

        return new(
            $"taking a node out requires at least {Count(min, "voting node")} now, "
                + $"and {Count(min, "master-eligible node")} afterwards. "
                + $"The cluster has {Count(voterCount, "voting node")}, and would have {Count(remainingMasters, "master-eligible node")} "
                + $"without {view.Goal.Names(slots)}",
            $"bring back any master-eligible node that is missing; {ReshapeReason.ListVotersAdvice}");
    }
}
