using Quorum.Rollout.Driving;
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
    /// <param name="last">The previous roll's saved progress. It shows whether a slot went down while changing its roles.</param>
    public static Goal GoalOf(ReshapeView view, ReshapeDecision decision, RollRecord? last)
    {
        if (!view.NeedsReshaping) return view.Shape.Declared;

        var running = view.Slots.ClusterRead
            ? view.Cluster.Joined
            : view.ToStop.Where(slot => view.Slots.Ecs.Slots[slot].Task is { Health: TaskHealth.Healthy });
        var members = view.Shape.Staying | (view.ToStop & running) | decision.Slots;
        if (decision.Kind == ReshapeKind.Revive) return GoalWith(view, members - view.Slots.Missing, held: members);

        var waitingForRoles = view.ChangingRoles - decision.Slots - ChangingImmediately(view, last);
        return GoalWith(view, members, held: view.Shape.Leaving | waitingForRoles);
    }

    /// <summary>
    /// Checks that a slot is still ready to lose its data or master role, just before it stops. Quorum has already drained the slot or
    /// excluded it from voting, but somebody may have undone that.
    /// </summary>
    public static Finding? CheckStop(ReshapeView view, Goal goal, Observation now, SlotSet set)
    {
        foreach (var slot in view.ChangingRoles)
        {
            var name = view.Slots.NameOf(slot);
            var inRoll = goal.IndexOf(name);
            if (!(set & now.Cluster.Joined).Contains(inRoll)) continue;

            var votes = view.LosingVote.Contains(slot) && now.Cluster.Voters.Contains(inRoll);
            if (votes) return ReshapeReason.InUseAgain(name, votes: true);

            var holdsCopies = view.MustBeEmptied(slot)
                && now.Cluster.Shards.Any(shard => shard.Touches(SlotSet.Of(inRoll)));
            if (holdsCopies) return ReshapeReason.InUseAgain(name, votes: false);
        }

        return null;
    }

    /// <summary>
    /// Returns a reason to halt if a node did not shut down cleanly during the given roll. A change of node roles runs several rolls in a
    /// row, and calls this method between them.
    /// </summary>
    public static Finding? BadStopIn(RollResult roll) =>
        AllRules.GracefulStop.Check(new RollView(roll.Last, roll.Goal, roll.Policy), SlotSet.Empty);

    public static RollWorld WithoutMarks(RollWorld world, Shape shape) =>
        world with { Elasticsearch = new MarkHidingClient(world.Elasticsearch, shape.Goal.NamesOf(shape.Leaving)) };

    /// <summary>
    /// Returns the slots that get their new node roles at once, instead of one at a time. In a cluster that never formed, all do.
    /// Otherwise, only slots that fail to start anyway do, provided that the change endangers neither data nor the master quorum.
    /// </summary>
    private static SlotSet ChangingImmediately(ReshapeView view, RollRecord? last)
    {
        if (!view.Slots.ClusterRead) return view.Slots.Bootstrapped is null ? view.ChangingRoles : SlotSet.Empty;

        var cluster = view.Cluster;
        var hasVoters = (cluster.Voters & cluster.Joined).Count >= ReshapeRules.MinVoters;
        var neverGotItsRoles = NeverGotTheirRoles(view, last);
        return (view.ChangingRoles - cluster.Joined)
            .Where(slot => FailsToStart(view, slot))
            .Where(slot => hasVoters || !view.LosingVote.Contains(slot))
            .Where(slot => neverGotItsRoles.Contains(slot) || !view.MustBeEmptied(slot));
    }

    private static SlotSet NeverGotTheirRoles(ReshapeView view, RollRecord? last)
    {
        if (last is not { ChangesRoles: true }) return SlotSet.Empty;

        var services = view.Slots.Ecs.Slots;
        return last.OpenSet.Where(slot => last.PreviousOf(slot)?.TaskDefinition != services[slot].TaskDefinition);
    }

    private static bool FailsToStart(ReshapeView view, int slot)
    {
        var service = view.Slots.Ecs.Slots[slot];
        return service.Rollout == RolloutState.Failed || service.FailedTasks >= view.Policy.MaxFailedTasks;
    }

    /// <param name="held">The slots that keep their current task definition.</param>
    private static Goal GoalWith(ReshapeView view, SlotSet members, SlotSet held)
    {
        var slots = members.AsEnumerable()
            .Select(slot => held.Contains(slot) ? WithCurrentRevision(view, slot) : view.Goal.Slots[slot]);
        return new Goal(view.Goal.ClusterName, slots);
    }

    private static RollSlot WithCurrentRevision(ReshapeView view, int slot)
    {
        var planned = view.Goal.Slots[slot];
        var version = view.Slots.Ecs.Slots[slot].Version;
        return new(planned.Name, planned.Zone, view.Present[slot], Target: null, Digest: "", version);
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
            return new RemovalMarks(cluster, goal).Hidden(leaving);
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

        public ValueTask SetAllocationPrimariesAsync(bool primaries, CancellationToken cancellation) =>
            port.SetAllocationPrimariesAsync(primaries, cancellation);

        public ValueTask FlushAsync(CancellationToken cancellation) => port.FlushAsync(cancellation);

        public ValueTask RetryFailedCopiesAsync(CancellationToken cancellation) =>
            port.RetryFailedCopiesAsync(cancellation);

        public ValueTask CancelArrivalAsync(string index, int shard, string nodeId, CancellationToken cancellation) =>
            port.CancelArrivalAsync(index, shard, nodeId, cancellation);

        public ValueTask<IReadOnlyDictionary<string, WorkDone>> WorkDoneAsync(CancellationToken cancellation) =>
            port.WorkDoneAsync(cancellation);

        ValueTask<Dictionary<string, WorkDone>> IElasticsearchPort.RecoveriesAsync(CancellationToken cancellation) =>
            port.RecoveriesAsync(cancellation);

        ValueTask<string[]> IElasticsearchPort.ThrottledOnAsync(string index, int shard, CancellationToken cancellation) =>
            port.ThrottledOnAsync(index, shard, cancellation);
    }
}
