using Quorum.Rollout.Rules;

namespace Quorum.Rollout.Cases;

/// <summary>
/// Drains the next set of slots from the load balancer while the current set recovers. The next set is still chosen and checked as usual
/// before it stops. An early drain is not saved in the roll record, so a later run deletes its restart records as leftovers.
/// </summary>
internal static class EarlyDrain
{
    /// <summary>How long a restarted slot needs to rejoin the load balancer: two health checks ten seconds apart, plus a margin.</summary>
    private static readonly TimeSpan BackInTheBalancer = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(3);

    /// <summary>The rules that will pass once the recovery finishes.</summary>
    private static readonly string[] AboutRecovery = [AllRules.Green.Name, "copy-outside-set", "wait-for-active-shards"];

    /// <summary>Decides whether to start draining the next set early. This is tried once per recovery.</summary>
    public static Decision? Begins(RollView view)
    {
        var isDue = !view.Memory.HasDrainedEarly && view.Now - view.Memory.LastActionAt >= BackInTheBalancer;
        if (!isDue || view.DrainOf(view.Outdated) == TimeSpan.Zero || !IsGoingWell(view)) return null;

        var next = NextSetAfterRecovery(view);
        var isWorthIt = next is { Why: null, CutBy: null } && view.DrainOf(next.Slots) > TimeSpan.Zero;
        return isWorthIt ? new(DecisionKind.DrainEarly, next.Slots) : null;
    }

    public static Decision? IsAbandoned(RollView view)
    {
        var drained = view.Memory.DrainedEarly;
        if (drained.IsEmpty || !view.ClusterRead) return null;

        var mayStay = view.Now - view.Memory.PreparedAt <= Longest && IsGoingWell(view) && view.OurRecords.IsWithin(drained);
        return mayStay ? null : new(DecisionKind.PutBack, drained);
    }

    /// <summary>
    /// Delays the next set if other slots were drained early by mistake. Those slots must first rejoin the load balancer.
    /// </summary>
    public static Decision? Delays(RollView view, SlotSet next)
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
