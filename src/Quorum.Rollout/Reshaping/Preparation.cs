using static Quorum.Rollout.Reshaping.ReshapeDecider;

namespace Quorum.Rollout.Reshaping;

/// <summary>What comes before any slot gives something up.</summary>
internal static class Preparation
{
    public static ReshapeDecision? EcsIsUnreadable(ReshapeView view) =>
        view.Slots.Ecs.Unread is { } why ? Wait(view, HaltReason.EcsUnreadable(why), view.Policy.ShortBudget) : null;

    /// <summary>One of our own, or the last one of a runner that died.</summary>
    public static ReshapeDecision? AWriteMayNotBeVisibleYet(ReshapeView view)
    {
        var isJustResumed = view.Slots.Memory.Resumed && view.Slots.Now - view.Slots.Memory.StartedAt < view.Policy.StaleReadWindow;
        return isJustResumed || view.Slots.ReadTooEarly is not null ? Wait(view, ReshapeReason.Settling, TimeSpan.MaxValue) : null;
    }

    /// <summary>ECS does not start these by itself. Even a leaving slot comes back when the cluster may depend on it.</summary>
    public static ReshapeDecision? SlotsThatAreDownAreNeeded(ReshapeView view)
    {
        if (!view.Reshapes || view.HasRevived || IsRolledBlindly(view) || !view.Slots.IsEcsBelieved) return null;
        // Until the roles have changed, a missing replica may have no other place.
        var lacksCopies = view.Cluster.Health == HealthStatus.Red || (view.Cluster.Health == HealthStatus.Yellow && !view.Changing.IsEmpty);
        var needed = !view.Slots.ClusterRead ? view.Present.Serving(SlotRoles.Master)
            : lacksCopies ? view.Shape.Leaving & view.Present.Serving(SlotRoles.AnyData)
            : SlotSet.Empty;
        var down = (needed - view.Cluster.Joined)
            .Where(slot => view.Slots.Stopped.Contains(slot) || view.Slots.Ecs.Slots[slot].Rollout == RolloutState.Failed);
        return down.IsEmpty ? null : new(ReshapeKind.Revive, down);
    }

    public static ReshapeDecision? ElasticsearchIsUnreadable(ReshapeView view)
    {
        if (view.Cluster.Unread is not { } why) return null;
        if (!view.HasRolled && (!view.Reshapes || IsRolledBlindly(view))) return NewSlotsJoin(view);
        return !view.Reshapes && view.Policy.EcsAlone
            ? new(ReshapeKind.Complete)
            : Wait(view, HaltReason.ClusterUnreadable(why), view.Policy.ShortBudget);
    }

    public static ReshapeDecision? IsRefused(ReshapeView view) =>
        !view.HasPassedRefusals && Refusals.Of(view) is [_, ..] all ? new(ReshapeKind.Halt) { Why = all } : null;

    public static ReshapeDecision? NewSlotsJoin(ReshapeView view) => view.HasRolled ? null : new(ReshapeKind.Roll, view.New);

    /// <summary>There never was a cluster, or a person said that it is down.</summary>
    private static bool IsRolledBlindly(ReshapeView view) => view.Slots.Bootstrapped is null || view.Policy.EcsAlone;
}
