using System.Collections.Immutable;
using Quorum.Rollout.Observing;
using static Quorum.Foundation.Words;

namespace Quorum.Rollout.Reshaping;

/// <param name="Copies">The number of shard copies that this step moves off the slots, based on what they hold now.</param>
internal sealed record ReshapeStep(ReshapeKind Kind, IReadOnlyList<string> Slots, int Copies, long Bytes, string Text)
{
    /// <summary>
    /// The estimated duration of a drain and the recovery rate of its slowest node. Null for short drains and for other steps.
    /// </summary>
    internal (double Seconds, long CopyRate)? Estimate { get; init; }
}

/// <summary>Lists the steps from the present cluster to the declared one. The new slots need not exist yet.</summary>
internal sealed record ReshapePlan(ImmutableArray<Finding> Refusals, ImmutableArray<ReshapeStep> Steps)
{
    /// <summary>Returns the steps that add, change and remove slots, and any reasons to refuse the change.</summary>
    /// <param name="ecs">The state of every slot's ECS service, including the slots being removed.</param>
    /// <param name="cluster">The state of Elasticsearch, for the same slots.</param>
    /// <param name="last">The size and duration of the previous drain, which the plan shows for comparison.</param>
    public static ReshapePlan Of(
        Shape shape, EcsSnapshot ecs, ClusterSnapshot cluster, Policy policy, DrainPace last = default)
    {
        if (ecs.Unread is { } readError) return new([HaltReason.EcsUnreadable(readError)], []);

        var memory = new RollMemory { StartedAt = cluster.At };
        var view = new ReshapeView(shape, policy, cluster.At, ecs, cluster, bootstrapMarker: null, memory);

        var isStateUnknown = cluster.Unread is not null && !(view.ChangingRoles | view.ToStop).IsEmpty;
        var refusals = isStateUnknown ? [HaltReason.ClusterUnreadable(cluster.Unread!)] : Reshaping.Refusals.Of(view);
        var steps = PlannedDecisions(view).Where(step => !step.Slots.IsEmpty).Select(step => Describe(view, step, last));
        return new(refusals, [.. steps]);
    }

    private static IEnumerable<ReshapeDecision> PlannedDecisions(ReshapeView view)
    {
        // Undo any drain or voting exclusion that an interrupted run began and that the current configuration no longer needs.
        var departing = view.ChangingRoles | view.Shape.Leaving;
        yield return new(ReshapeKind.EndDrain, (view.Marks.ExcludedByFilter | view.Marks.WithShutdownRecord) - departing);
        yield return new(ReshapeKind.ClearVotingExclusions, view.Marks.ExcludedFromVoting - departing);

        yield return new(ReshapeKind.Roll, view.NewSlots);
        foreach (var slot in view.InOrder(view.ChangingRoles).Select(SlotSet.Of))
        {
            yield return new(ReshapeKind.Drain, slot.Where(view.MustBeEmptied));
            yield return new(ReshapeKind.LeaveVoting, slot & view.LosingVote);
            yield return new(ReshapeKind.ChangeRoles, slot);
        }

        yield return new(ReshapeKind.Drain, view.ToStop);
        yield return new(ReshapeKind.Stop, view.ToStop - view.LosingVote);
        foreach (var slot in view.InOrder(view.ToStop & view.LosingVote).Select(SlotSet.Of))
        {
            yield return new(ReshapeKind.LeaveVoting, slot);
            yield return new(ReshapeKind.Stop, slot);
        }

        yield return new(ReshapeKind.Remove, view.Shape.Leaving);
    }

    private static ReshapeStep Describe(ReshapeView view, ReshapeDecision step, DrainPace lastDrain)
    {
        var (copies, bytes) = step.Kind == ReshapeKind.Drain ? view.ShardLoadOf(step.Slots) : default;
        var loadText = copies > 0 ? $": {Count(copies, "shard copy", "shard copies")}, {Size(bytes)}" : "";
        var estimate = copies > 0 ? EstimateOf(view, step.Slots) : null;
        var timeText = estimate is var (seconds, rate) ? $", about {RoundedSeconds(seconds)} at {Size(rate)}/s" : "";
        if (copies > 0 && lastDrain.IsKnown) timeText += $" (last time {Size(lastDrain.Bytes)} took {RoundedDuration(lastDrain.Took)})";

        var text = step.Kind switch
        {
            ReshapeKind.EndDrain =>
                $"cancel the drain of {view.Goal.Names(step.Slots)}: "
                    + $"an interrupted run began to move shards away, which is no longer needed",
            ReshapeKind.ClearVotingExclusions => $"let {view.Goal.Names(step.Slots)} vote again",
            _ => step.Explain(view.Shape) + loadText + timeText,
        };
        return new(step.Kind, view.Goal.NamesOf(step.Slots), copies, bytes, text) { Estimate = estimate };
    }

    private static (double Seconds, long CopyRate)? EstimateOf(ReshapeView view, SlotSet slots) =>
        DrainTime.SecondsOf(view, slots) is { } seconds
            ? (seconds, slots.AsEnumerable().Min(slot => view.Cluster.Nodes[slot]!.CopyRate!.Value))
            : null;
}
