using Quorum.Rollout.Rules;

namespace Quorum.Rollout.Cases;

/// <summary>
/// Speeds up a roll: while the restarted slots are still recovering, it already takes the next slots out of the load balancer. It does so
/// by registering a node shutdown for them in Elasticsearch. The usual safety checks still run before any slot stops. If the run is
/// interrupted, the next run cancels these shutdowns.
/// </summary>
internal static class EarlyDrain
{
    /// <summary>How long a restarted slot needs to rejoin the load balancer: two health checks ten seconds apart, plus a margin.</summary>
    private static readonly TimeSpan BalancerRejoinTime = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan MaxDuration = TimeSpan.FromMinutes(3);

    /// <summary>
    /// The safety rules to ignore when choosing slots to take out of the load balancer early. These rules fail while the previous slots are
    /// still recovering. The restart itself must still pass them.
    /// </summary>
    private static readonly string[] RulesSkippedInRecovery = [AllRules.Green.Name, "copy-outside-set", "wait-for-active-shards"];

    /// <summary>
    /// Decides whether to take the slots that restart next out of the load balancer now. This happens at most once between two restarts.
    /// </summary>
    public static Decision? TryBegin(RollView view)
    {
        var isDue = !view.Memory.HasDrainedEarly && view.Now - view.Memory.LastActionAt >= BalancerRejoinTime;
        if (!isDue || view.DrainOf(view.Outdated) == TimeSpan.Zero || !IsRollHealthy(view)) return null;

        var next = NextSetAfterRecovery(view);
        var shouldDrain = next is { Why: null, CutBy: null } && view.DrainOf(next.Slots) > TimeSpan.Zero;
        return shouldDrain ? new(DecisionKind.DrainEarly, next.Slots) : null;
    }

    public static Decision? IsAbandoned(RollView view)
    {
        var drained = view.Memory.DrainedEarly;
        if (drained.IsEmpty || !view.ClusterRead) return null;

        var mayStayDrained = view.Now - view.Memory.PreparedAt <= MaxDuration && IsRollHealthy(view) && view.OurRecords.IsWithin(drained);
        return mayStayDrained ? null : new(DecisionKind.PutBack, drained);
    }

    /// <summary>
    /// Delays a restart until all other slots are in the load balancer. To save time, the roll takes out the slots that it expects to
    /// restart next. If it guessed wrong, it must put those slots back first.
    /// </summary>
    public static Decision? DelayRestart(RollView view, SlotSet next)
    {
        if (!view.Memory.DrainedEarly.IsWithin(next)) return new(DecisionKind.PutBack, view.Memory.DrainedEarly);

        var rejoinsAt = view.Memory.PutBackAt + BalancerRejoinTime;
        return view.Now < rejoinsAt ? new(DecisionKind.Wait, next, WaitFor.BackInBalancer, Until: rejoinsAt) : null;
    }

    private static bool IsRollHealthy(RollView view) =>
        view is { Away.IsEmpty: true, Policy.TakesBack: false, Record: { Direction: RollDirection.Forward, ChangesRoles: false } };

    private static SetChoice NextSetAfterRecovery(RollView view)
    {
        var afterCurrentSet = view.Observation with { Record = view.Record.CloseSet(view.Now) };
        var policy = view.Policy with { SkipRules = view.Policy.SkipRules.Union(RulesSkippedInRecovery) };
        return SetChooser.Choose(new RollView(afterCurrentSet, view.Goal, policy), view.Outdated);
    }
}
