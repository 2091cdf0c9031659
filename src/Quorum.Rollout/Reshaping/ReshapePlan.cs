using System.Collections.Immutable;
using static Quorum.Foundation.Words;

namespace Quorum.Rollout.Reshaping;

/// <param name="Copies">What moves off the slots in this step, as they are filled now.</param>
public sealed record ReshapeStep(ReshapeKind Kind, IReadOnlyList<string> Slots, int Copies, long Bytes, string Text);

/// <summary>The way from the cluster as it is to the cluster as declared. The new slots need not exist yet.</summary>
public sealed record ReshapePlan(ImmutableArray<Finding> Refusals, ImmutableArray<ReshapeStep> Steps)
{
    public bool IsEmpty => Steps.IsEmpty && Refusals.IsEmpty;

    /// <param name="ecs">Read with <see cref="Shape.Goal"/>, like <paramref name="cluster"/>.</param>
    /// <param name="last">What the last drain took.</param>
    public static ReshapePlan Of(Shape shape, EcsSnapshot ecs, ClusterSnapshot cluster, Policy policy, DrainPace last = default)
    {
        if (ecs.Unread is { } unread) return new([HaltReason.EcsUnreadable(unread)], []);
        var view = new ReshapeView(shape, policy, cluster.At, ecs, cluster, null, new RollMemory { StartedAt = cluster.At });
        var isBlind = cluster.Unread is not null && !(view.Changing | view.ToStop).IsEmpty;
        return new(
            isBlind ? [HaltReason.ClusterUnreadable(cluster.Unread!)] : Reshaping.Refusals.Of(view),
            [.. Way(view).Where(step => !step.Slots.IsEmpty).Select(step => Describe(view, step, last))]);
    }

    private static IEnumerable<ReshapeDecision> Way(ReshapeView view)
    {
        // What an interrupted run began for a shape that is no longer declared.
        yield return new(ReshapeKind.EndDrain, (view.Marks.Filtered | view.Marks.Recorded) - view.Changing - view.Shape.Leaving);
        yield return new(ReshapeKind.ClearVotingExclusions, view.Marks.Excluded - view.Changing - view.Shape.Leaving);
        yield return new(ReshapeKind.Roll, view.New);
        foreach (var slot in view.InOrder(view.Changing).Select(SlotSet.Of))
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

    private static ReshapeStep Describe(ReshapeView view, ReshapeDecision step, DrainPace last)
    {
        var (copies, bytes) = step.Kind == ReshapeKind.Drain ? view.LoadOf(step.Slots) : default;
        var load = copies > 0 ? $": {Count(copies, "copy", "copies")}, {Size(bytes)}" : "";
        var time = copies > 0 && last.IsKnown ? $" (last time {Size(last.Bytes)} took {Span(last.Took)})" : "";
        var text = step.Kind switch
        {
            ReshapeKind.EndDrain => $"end the drain of {view.Goal.Names(step.Slots)}, which an interrupted run began",
            ReshapeKind.ClearVotingExclusions => $"let {view.Goal.Names(step.Slots)} vote again",
            _ => step.Explain(view.Shape) + load + time,
        };
        return new(step.Kind, view.Goal.NamesOf(step.Slots), copies, bytes, text);
    }
}
