using Quorum.Rollout.Rules;

namespace Quorum.Rollout.Cases;

/// <summary>
/// Saves time by taking the next slots out of the load balancer while the slots that just restarted are still recovering. The usual safety
/// checks still run before any slot stops. This step is not saved with the roll's progress, so after an interruption the next run deletes
/// the Elasticsearch shutdown records that the step created.
/// </summary>
internal static class EarlyDrain
{
    /// <summary>How long a restarted slot needs to rejoin the load balancer: two health checks ten seconds apart, plus a margin.</summary>
    private static readonly TimeSpan BackInTheBalancer = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(3);

    /// <summary>
    /// The safety rules to ignore when predicting the next slots to restart, because they will pass once the recovery finishes.
    /// </summary>
    private static readonly string[] AboutRecovery = [AllRules.Green.Name, "copy-outside-set", "wait-for-active-shards"];

    /// <summary>Decides whether to take the next slots out of the load balancer now. This is tried once per recovery.</summary>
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
    /// Delays the next restart if the roll predicted the wrong slots and took them out of the load balancer. Those slots must rejoin the
    /// load balancer first.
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
