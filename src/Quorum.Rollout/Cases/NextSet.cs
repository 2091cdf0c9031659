namespace Quorum.Rollout.Cases;

/// <summary>No set is open and some slots are outdated.</summary>
internal static class NextSet
{
    /// <summary>Work that comes and goes could renew a short wait for ever, so after this long any set is taken.</summary>
    private static readonly TimeSpan ChoosyFor = TimeSpan.FromMinutes(30);

    public static Decision? IsToBeChosen(RollView view)
    {
        var choice = SetChooser.Choose(view, view.Outdated);
        if (choice.Why is { } blocked) return Decider.Wait(view, WaitFor.Rule, blocked, blocked.Patience, choice.Slots);
        if (WaitForTheWholeZone(view, choice) is { Kind: DecisionKind.Wait } wait) return wait;
        // A set of one slot can hurt no more than the canary did.
        if (choice.Slots.Count > 1 && SoaksUntil(view) - view.DrainOf(choice.Slots) is { } soaked && view.Now < soaked)
            return new Decision(DecisionKind.Wait, view.Record.TouchedSlots, WaitFor.Soak, Until: soaked);
        return EarlyDrain.DelayRestart(view, choice.Slots) ?? new Decision(DecisionKind.OpenSet, choice.Slots, Next: Reads.None);
    }

    /// <summary>A snapshot ends on all nodes at about the same time. A set of only the first would cost a whole restart more.</summary>
    private static Decision? WaitForTheWholeZone(RollView view, SetChoice choice) =>
        choice.CutBy is { } work && view.Now - view.Memory.LastActionAt < ChoosyFor
            ? Decider.Wait(view, WaitFor.WholeZone, work with { AwaitsWork = false }, view.Policy.RecheckBudget, choice.Slots)
            : null;

    /// <summary>
    /// The canary is in the cluster and its copies are started. What is left to see is that its process goes on running: the time counts
    /// from the process's start, so that most of it passes while the copies recover. Null when nothing soaks.
    /// </summary>
    private static DateTimeOffset? SoaksUntil(RollView view)
    {
        if (!view.Policy.Canary || view.Record is not { Direction: RollDirection.Forward, SetsDone: 1, CanaryDone: { } done }) return null;
        var started = view.Record.Touched.Select(touch => view.Cluster.Nodes[touch.Slot]?.StartedAt ?? done);
        return started.DefaultIfEmpty().Max() + view.Policy.CanarySoak;
    }
}
