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
    /// Returns the slots to roll and the task definition that each must run. Slots change roles one at a time, so those that still await
    /// their turn keep their current task definition. Stopped slots that are being removed are omitted, so that the roll does not wait for
    /// them.
    /// </summary>
    /// <param name="last">The last roll's saved progress. It is needed only if a slot whose roles are changing is down.</param>
    public static Goal GoalOf(ReshapeView view, ReshapeDecision decision, RollRecord? last)
    {
        if (!view.Reshapes) return view.Shape.Declared;

        var running = view.Slots.ClusterRead
            ? view.Cluster.Joined
            : view.ToStop.Where(slot => view.Slots.Ecs.Slots[slot].Task is { Health: TaskHealth.Healthy });
        var members = view.Shape.Staying | (view.ToStop & running) | decision.Slots;
        if (decision.Kind == ReshapeKind.Revive) return GoalWith(view, members - view.Slots.Missing, held: members);

        var waitingForRoles = view.Changing - decision.Slots - ChangingImmediately(view, last);
        return GoalWith(view, members, held: view.Shape.Leaving | waitingForRoles);
    }

    /// <summary>
    /// Blocks stopping a slot that has received shards again or is back in the voting configuration. That can happen if somebody removes
    /// Quorum's allocation filter or voting exclusion while the roll is waiting.
    /// </summary>
    public static Finding? AgainstStop(ReshapeView view, Goal goal, Observation now, SlotSet set)
    {
        foreach (var slot in view.Changing)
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
    /// Checks that the previous roll stopped its nodes gracefully, before another roll begins. A roll checks each stop only just before the
    /// next stop, so it never checks its own last stop.
    /// </summary>
    public static Finding? BadStopIn(RollResult roll) =>
        AllRules.GracefulStop.Check(new RollView(roll.Last, roll.Goal, roll.Policy), SlotSet.Empty);

    public static RollWorld WithoutMarks(RollWorld world, Shape shape) =>
        world with { Elasticsearch = new Unmarked(world.Elasticsearch, shape.Goal.NamesOf(shape.Leaving)) };

    /// <summary>Returns the slots that get their new roles immediately. Normally, slots change roles one at a time.</summary>
    /// <remarks>If the cluster has never formed, no slot needs to wait. In a running cluster, only a slot that fails to start changes
    /// immediately. Even that slot must wait if the cluster needs its vote, or if it may hold shards that its new roles do not
    /// allow.</remarks>
    private static SlotSet ChangingImmediately(ReshapeView view, RollRecord? last)
    {
        if (!view.Slots.ClusterRead) return view.Slots.Bootstrapped is null ? view.Changing : SlotSet.Empty;

        var cluster = view.Cluster;
        var hasVoters = (cluster.Voters & cluster.Joined).Count >= ReshapeRules.LeastVoters;
        var neverGotItsRoles = NeverGotTheirRoles(view, last);
        return (view.Changing - cluster.Joined)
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
    /// An Elasticsearch client that omits from its results the allocation filters, shutdown records and voting exclusions that Quorum set
    /// to remove or change slots. A roll would otherwise halt because of these settings.
    /// </summary>
    private sealed class Unmarked(IElasticsearchPort port, IReadOnlyList<string> leaving) : IElasticsearchPort
    {
        public async ValueTask<ClusterSnapshot> ReadAsync(Goal goal, EcsSnapshot ecs, CancellationToken cancellation)
        {
            var cluster = await port.ReadAsync(goal, ecs, cancellation);
            return new Marks(cluster, goal).Hidden(leaving);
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
    }
}
