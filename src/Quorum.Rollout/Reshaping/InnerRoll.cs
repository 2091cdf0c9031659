using Quorum.Rollout.Driving;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Rules;

namespace Quorum.Rollout.Reshaping;

/// <summary>
/// Prepares the rolls that run while slots are added, removed or given new roles. Every node start or restart in such a change runs as a
/// roll, with the usual safety rules and rollback.
/// </summary>
internal static class InnerRoll
{
    /// <summary>
    /// Returns the task definition that each slot must run after the next roll. Slots change their node roles one at a time, so a slot that
    /// awaits its turn keeps its current task definition.
    /// </summary>
    /// <param name="lastRecord">The previous roll's saved progress. It shows whether a slot went down while changing its roles.</param>
    public static Goal GoalOf(ReshapeView view, ReshapeDecision decision, RollRecord? lastRecord)
    {
        if (!view.NeedsReshaping) return view.Shape.Declared;

        var running = view.RollView.ClusterRead
            ? view.Cluster.Joined
            : view.ToStop.Where(slot => view.RollView.Ecs.Slots[slot].Task is { Health: TaskHealth.Healthy });
        var members = view.Shape.Staying | (view.ToStop & running) | decision.Slots;
        if (decision.Kind == ReshapeKind.Revive) return GoalWith(view, members - view.RollView.Missing, unchangedSlots: members);

        var waitingForRoles = view.ChangingRoles - decision.Slots - SlotsToChangeAtOnce(view, lastRecord);
        return GoalWith(view, members, unchangedSlots: view.Shape.Leaving | waitingForRoles);
    }

    /// <summary>
    /// Checks that a slot is still ready to lose its data or master role, just before it stops. Quorum has already drained the slot or
    /// excluded it from voting, but somebody may have undone that.
    /// </summary>
    public static Finding? CheckStop(ReshapeView view, Goal goal, Observation observation, SlotSet set)
    {
        foreach (var slot in view.ChangingRoles)
        {
            var name = view.RollView.NameOf(slot);
            var rollSlot = goal.IndexOf(name);
            if (!(set & observation.Cluster.Joined).Contains(rollSlot)) continue;

            var isVoter = view.LosingVote.Contains(slot) && observation.Cluster.Voters.Contains(rollSlot);
            if (isVoter) return ReshapeReason.InUseAgain(name, isVoter: true);

            var holdsCopies = view.MustBeEmptied(slot)
                && observation.Cluster.Shards.Any(shard => shard.Touches(SlotSet.Of(rollSlot)));
            if (holdsCopies) return ReshapeReason.InUseAgain(name, isVoter: false);
        }

        return null;
    }

    /// <summary>
    /// Returns a reason to halt if a node did not shut down cleanly during the given roll. A change of node roles runs several rolls in a
    /// row, and calls this method between them.
    /// </summary>
    public static Finding? FindUncleanStop(RollResult roll) =>
        AllRules.GracefulStop.Check(new RollView(roll.Last, roll.Goal, roll.Policy), SlotSet.Empty);

    public static RollWorld HideRemovalMarks(RollWorld world, Shape shape) =>
        world with { Elasticsearch = new MarkHidingClient(world.Elasticsearch, shape.Goal.NamesOf(shape.Leaving)) };

    /// <summary>
    /// Returns the slots that get their new node roles at once, instead of one at a time. In a cluster that never formed, all do.
    /// Otherwise, only slots that fail to start anyway do, provided that the change endangers neither data nor the master quorum.
    /// </summary>
    private static SlotSet SlotsToChangeAtOnce(ReshapeView view, RollRecord? lastRecord)
    {
        if (!view.RollView.ClusterRead) return view.RollView.Bootstrapped is null ? view.ChangingRoles : SlotSet.Empty;

        var cluster = view.Cluster;
        var hasEnoughVoters = (cluster.Voters & cluster.Joined).Count >= ReshapeRules.MinVoters;
        var unfinishedSlots = WithUnfinishedRoleChange(view, lastRecord);
        return (view.ChangingRoles - cluster.Joined)
            .Where(slot => FailsToStart(view, slot))
            .Where(slot => hasEnoughVoters || !view.LosingVote.Contains(slot))
            .Where(slot => unfinishedSlots.Contains(slot) || !view.MustBeEmptied(slot));
    }

    private static SlotSet WithUnfinishedRoleChange(ReshapeView view, RollRecord? lastRecord)
    {
        if (lastRecord is not { ChangesRoles: true }) return SlotSet.Empty;

        var services = view.RollView.Ecs.Slots;
        return lastRecord.OpenSet.Where(slot => lastRecord.PreviousOf(slot)?.TaskDefinition != services[slot].TaskDefinition);
    }

    private static bool FailsToStart(ReshapeView view, int slot)
    {
        var service = view.RollView.Ecs.Slots[slot];
        return service.Rollout == RolloutState.Failed || service.FailedTasks >= view.Policy.MaxFailedTasks;
    }

    /// <param name="unchangedSlots">The slots that keep their current task definition.</param>
    private static Goal GoalWith(ReshapeView view, SlotSet members, SlotSet unchangedSlots)
    {
        var slots = members.AsEnumerable()
            .Select(slot => unchangedSlots.Contains(slot) ? WithCurrentRevision(view, slot) : view.Goal.Slots[slot]);
        return new Goal(view.Goal.ClusterName, slots);
    }

    private static RollSlot WithCurrentRevision(ReshapeView view, int slot)
    {
        var planned = view.Goal.Slots[slot];
        var version = view.RollView.Ecs.Slots[slot].Version;
        return new(planned.Name, planned.Zone, view.Current[slot], Target: null, Digest: "", version);
    }

    /// <summary>
    /// An Elasticsearch client for the rolls that run during a change of slots or node roles. It hides Quorum's own allocation filters,
    /// shutdown records and voting exclusions. A roll would mistake them for somebody else's maintenance, and halt.
    /// </summary>
    private sealed class MarkHidingClient(IElasticsearchPort port, IReadOnlyList<string> leaving) : IElasticsearchPort
    {
        public async ValueTask<ClusterSnapshot> ReadAsync(Goal goal, EcsSnapshot ecs, CancellationToken cancellation)
        {
            var cluster = await port.ReadAsync(goal, ecs, cancellation);
            return new RemovalMarks(cluster, goal).ClusterWithoutMarks(leaving);
        }

        ValueTask<ClusterSnapshot> IElasticsearchPort.ReadSuppressionAsync(
            Goal goal, ClusterSnapshot unread, bool withAllocation, CancellationToken cancellation) =>
            port.ReadSuppressionAsync(goal, unread, withAllocation, cancellation);

        public ValueTask<string?> ClusterOfAsync(Goal goal, int slot, CancellationToken cancellation) =>
            port.ClusterOfAsync(goal, slot, cancellation);

        public ValueTask PutRestartRecordAsync(
            string nodeId, string reason, TimeSpan allocationDelay, CancellationToken cancellation) =>
            port.PutRestartRecordAsync(nodeId, reason, allocationDelay, cancellation);

        public ValueTask DeleteShutdownRecordAsync(string nodeId, CancellationToken cancellation) =>
            port.DeleteShutdownRecordAsync(nodeId, cancellation);

        public ValueTask PutSettingsAsync(IReadOnlyDictionary<string, string?> values, CancellationToken cancellation) =>
            port.PutSettingsAsync(values, cancellation);

        public ValueTask FlushAsync(CancellationToken cancellation) => port.FlushAsync(cancellation);

        public ValueTask RetryFailedCopiesAsync(CancellationToken cancellation) =>
            port.RetryFailedCopiesAsync(cancellation);

        public ValueTask CancelArrivalAsync(string index, int shard, string nodeId, CancellationToken cancellation) =>
            port.CancelArrivalAsync(index, shard, nodeId, cancellation);

        public ValueTask<IReadOnlyDictionary<string, WorkDone>> WorkDoneAsync(CancellationToken cancellation) =>
            port.WorkDoneAsync(cancellation);

        ValueTask<Dictionary<string, WorkDone>> IElasticsearchPort.RecoveriesAsync(CancellationToken cancellation) =>
            port.RecoveriesAsync(cancellation);

        ValueTask<NodeDecision[]> IElasticsearchPort.ExplainAsync(string index, int shard, bool primary, CancellationToken cancellation) =>
            port.ExplainAsync(index, shard, primary, cancellation);
    }
}
