using Quorum.Rollout.Observing;
using static Quorum.Rollout.Reshaping.ReshapeDecider;

namespace Quorum.Rollout.Reshaping;

/// <summary>Decides the steps that come before any slot is drained or excluded from voting.</summary>
internal static class Preparation
{
    public static ReshapeDecision? WaitIfEcsUnreadable(ReshapeView view)
    {
        if (view.RollView.Ecs.Unread is not { } readError) return null;

        return Wait(view, HaltReason.EcsUnreadable(readError), view.Policy.ShortBudget);
    }

    /// <summary>
    /// Waits until ECS, which is eventually consistent, shows the last update by this run or by an earlier run that died.
    /// </summary>
    public static ReshapeDecision? WaitForEcsConsistency(ReshapeView view)
    {
        var memory = view.RollView.Memory;
        var isJustResumed = memory.Resumed && view.RollView.Now - memory.StartedAt < view.Policy.StaleReadWindow;
        var mayBeStale = isJustResumed || view.RollView.ReadTooEarly is not null;
        return mayBeStale ? Wait(view, ReshapeReason.AwaitingEcsUpdate, TimeSpan.MaxValue) : null;
    }

    /// <summary>
    /// Starts slots that the cluster needs and that ECS will not start by itself. Even a slot that is being removed is started if the
    /// cluster may need its vote or its data.
    /// </summary>
    public static ReshapeDecision? StartNeededSlots(ReshapeView view)
    {
        if (!view.NeedsReshaping || view.HasRevived || MayRollWithEcsAlone(view) || !view.RollView.IsEcsBelieved) return null;

        var down = (NeededSlots(view) - view.Cluster.Joined).Where(slot => StaysDown(view, slot));
        return down.IsEmpty ? null : new(ReshapeKind.Revive, down);
    }

    public static ReshapeDecision? HandleUnreadableCluster(ReshapeView view)
    {
        if (view.Cluster.Unread is not { } readError) return null;
        if (!view.HasRolled && (!view.NeedsReshaping || MayRollWithEcsAlone(view))) return RunInitialRoll(view);
        if (!view.NeedsReshaping && view.Policy.EcsAlone) return new(ReshapeKind.Complete);

        return Wait(view, HaltReason.ClusterUnreadable(readError), view.Policy.ShortBudget);
    }

    public static ReshapeDecision? HaltIfRefused(ReshapeView view)
    {
        if (view.HasPassedPreflight) return null;

        var refusals = Refusals.Of(view);
        return refusals.IsEmpty ? null : new(ReshapeKind.Halt) { Why = refusals };
    }

    public static ReshapeDecision? RunInitialRoll(ReshapeView view) =>
        view.HasRolled ? null : new(ReshapeKind.Roll, view.NewSlots);

    private static SlotSet NeededSlots(ReshapeView view)
    {
        if (!view.RollView.ClusterRead) return view.Current.SlotsWithAnyRole(SlotRoles.Master);

        // Stopped slots that await removal may be needed for the unassigned shards. Start them if the cluster is red. Also start them if it
        // is yellow and other slots must change roles, because a role change waits for green.
        var health = view.Cluster.Health;
        var lacksCopies = health == HealthStatus.Red || (health == HealthStatus.Yellow && !view.ChangingRoles.IsEmpty);
        return lacksCopies ? view.Shape.Leaving & view.Current.SlotsWithAnyRole(SlotRoles.AnyData) : SlotSet.Empty;
    }

    private static bool StaysDown(ReshapeView view, int slot) =>
        view.RollView.Stopped.Contains(slot) || view.RollView.Ecs.Slots[slot].Rollout == RolloutState.Failed;

    /// <summary>
    /// Returns true if the roll may proceed without a response from Elasticsearch: either the cluster never formed, or the user passed
    /// <c>--ecs-alone</c>.
    /// </summary>
    private static bool MayRollWithEcsAlone(ReshapeView view) => view.RollView.Bootstrapped is null || view.Policy.EcsAlone;
}
