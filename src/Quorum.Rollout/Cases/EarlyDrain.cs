using Quorum.Rollout.Rules;

namespace Quorum.Rollout.Cases;

/// <summary>
/// Takes the next set out of the load balancer while the open one recovers. This allows no stop: the set is chosen and checked as always.
/// Only this run knows of it, so another run deletes the restart records as leftovers.
/// </summary>
internal static class EarlyDrain
{
    /// <summary>The balancer takes the restarted slots back after two health checks, ten seconds apart. The rest is a margin.</summary>
    private static readonly TimeSpan BackInTheBalancer = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(3);

    /// <summary>The rules that the end of the recovery will satisfy.</summary>
    private static readonly string[] AboutRecovery = [AllRules.Green.Name, "copy-outside-set", "wait-for-active-shards"];

    /// <summary>It is tried once in each recovery.</summary>
    public static Decision? Begins(RollView view)
    {
        var isDue = !view.Memory.HasDrainedEarly && view.Now - view.Memory.LastActionAt >= BackInTheBalancer;
        if (!isDue || view.DrainOf(view.Outdated) == TimeSpan.Zero || !IsGoingWell(view)) return null;

        var next = NextSetAfterRecovery(view);
        var isWorthIt = next is { Why: null, CutBy: null } && view.DrainOf(next.Slots) > TimeSpan.Zero;
        return isWorthIt ? new(DecisionKind.DrainEarly, next.Slots) : null;
    }

    public static Decision? IsGivenUp(RollView view)
    {
        var drained = view.Memory.DrainedEarly;
        if (drained.IsEmpty || !view.ClusterRead) return null;

        var mayStay = view.Now - view.Memory.PreparedAt <= Longest && IsGoingWell(view) && view.OurRecords.IsWithin(drained);
        return mayStay ? null : new(DecisionKind.PutBack, drained);
    }

    /// <summary>Slots that are not next after all must be back in the balancer before others leave it.</summary>
    public static Decision? StandsBefore(RollView view, SlotSet next)
    {
        if (!view.Memory.DrainedEarly.IsWithin(next)) return new(DecisionKind.PutBack, view.Memory.DrainedEarly);

        var backAt = view.Memory.PutBackAt + BackInTheBalancer;
        return view.Now < backAt ? new(DecisionKind.Wait, next, WaitFor.BackInBalancer, Until: backAt) : null;
    }

    private static bool IsGoingWell(RollView view) =>
        view is { Away.IsEmpty: true, Policy.TakesBack: false, Record: { Direction: RollDirection.Forward, ChangesRoles: false } };

    private static SetChoice NextSetAfterRecovery(RollView view)
    {
        var closed = view.Observation with { Record = view.Record.CloseSet(view.Now) };
        var policy = view.Policy with { SkipRules = view.Policy.SkipRules.Union(AboutRecovery) };
        return SetChooser.Choose(new RollView(closed, view.Goal, policy), view.Outdated);
    }
}
