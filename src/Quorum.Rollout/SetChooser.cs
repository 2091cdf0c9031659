using Quorum.Rollout.Rules;

namespace Quorum.Rollout;

/// <summary>A set to take down next, or why none may be.</summary>
/// <param name="Slots">The set; when blocked, the slots that were asked about.</param>
internal readonly record struct SetChoice(SlotSet Slots, Finding? Why = null)
{
    /// <summary>The snapshot or move that keeps other slots of the zone out of the set.</summary>
    internal Finding? CutBy { get; init; }
}

/// <summary>
/// Chooses the largest set that every rule allows: one slot as the canary, then zone by zone. A new version goes to one kind of slots after
/// the other, masters last. On the way back: the sets of the way there, in reverse.
/// </summary>
internal static class SetChooser
{
    public static SetChoice Choose(RollView view, SlotSet outdated)
    {
        // The cluster does not get green before a slot that cannot take its shards has another revision.
        var unfit = view.Unfit & outdated;
        if (view.Record.Direction == RollDirection.Back) return Back(view, outdated, unfit);
        if (!unfit.IsEmpty) outdated = unfit;
        // What runs beside its data since a roll that halted goes back to it before anything else.
        if (NodeRules.BesideTheirData(view, outdated) is { IsEmpty: false } beside) outdated = beside;
        var first = FirstPhase(view.Goal, outdated);
        if (view.Policy.Canary && view.Record.SetsDone == 0) return OneSlot(view, WithoutElectedMaster(view, first));
        // A cluster that survives the loss of a zone survives its restart: one voter of three is down either way.
        return OneZone(view, view.IsVersionChange ? first : outdated);
    }

    /// <summary>The outdated slots of the first kind that has any.</summary>
    private static SlotSet FirstPhase(Goal goal, SlotSet outdated)
    {
        var phase = RollPhase.Frozen;
        while (!outdated.Overlaps(goal.InPhase(phase))) phase++;
        return outdated & goal.InPhase(phase);
    }

    /// <summary>The elected master waits until no other slot is left.</summary>
    private static SlotSet WithoutElectedMaster(RollView view, SlotSet candidates)
    {
        var others = candidates.Where(slot => slot != view.Cluster.ElectedMaster);
        return others.IsEmpty ? candidates : others;
    }

    /// <returns>-1 if no slot is the elected master.</returns>
    private static int MastersZone(RollView view) => view.Cluster.ElectedMaster is >= 0 and var elected ? view.Goal.ZoneOf(elected) : -1;

    private static SetChoice OneSlot(RollView view, SlotSet candidates)
    {
        Finding? firstBlock = null;
        // A canary from the elected master's zone leaves one node less to stop with the master, which shortens the pause in writes.
        foreach (var slot in candidates.AsEnumerable().OrderBy(slot => view.Goal.ZoneOf(slot) != MastersZone(view)))
        {
            if (AllRules.Check(view, SlotSet.Of(slot)) is not { } blocked) return new SetChoice(SlotSet.Of(slot));
            firstBlock ??= blocked;
        }
        return new SetChoice(candidates, firstBlock);
    }

    private static SetChoice OneZone(RollView view, SlotSet candidates)
    {
        Finding? firstBlock = null;
        SetChoice? firstCut = null;
        // The elected master's zone is the last one: each restart of a master is an election.
        // The master is not excluded from voting before its stop. That would shorten the pause of writes from 0.7 s to 0.4 s, but
        // Elasticsearch keeps the number of voters odd, so one of three nodes would be a single point of failure for up to 0.9 s.
        var (zones, last) = (view.Goal.Zones.Length, MastersZone(view));
        for (var after = 1; after <= zones; after++)
        {
            var here = candidates & view.Goal.InZone((last + after) % zones);
            if (here.IsEmpty) continue;
            // A part of an earlier zone still comes before the master's.
            if (after == zones && last >= 0 && firstCut is not null) break;

            var choice = Largest(view, here);
            if (choice is { Why: null, CutBy: null }) return choice;
            if (choice.Why is null) firstCut ??= choice;
            firstBlock ??= choice.Why;
        }
        return firstCut ?? new SetChoice(candidates, firstBlock);
    }

    /// <summary>
    /// All if the rules allow it. Else each slot in turn leads a set that takes in what still fits, and the largest set wins.
    /// </summary>
    private static SetChoice Largest(RollView view, SlotSet candidates)
    {
        var limit = Math.Max(1, view.Policy.MaxSetSize);
        var fits = candidates.Count <= limit;
        var againstAll = fits ? AllRules.Check(view, candidates) : null;
        if (fits && againstAll is null) return new SetChoice(candidates);
        var (best, firstBlock) = (SlotSet.Empty, (Finding?)null);
        foreach (var lead in candidates)
        {
            if (AllRules.Check(view, SlotSet.Of(lead)) is { } alone)
            {
                firstBlock ??= alone;
                continue;
            }
            var set = Extend(view, SlotSet.Of(lead), candidates, limit);
            if (set.Count > best.Count) best = set;
            // No later lead can do better, and each try reads the whole shard table.
            if (best.Count == Math.Min(limit, candidates.Count - 1)) break;
        }
        return best.IsEmpty ? new(candidates, firstBlock) : new(best) { CutBy = againstAll is { AwaitsWork: true } ? againstAll : null };
    }

    private static SlotSet Extend(RollView view, SlotSet set, SlotSet candidates, int limit)
    {
        foreach (var slot in candidates - set)
        {
            if (set.Count >= limit) break;
            var larger = set | SlotSet.Of(slot);
            if (AllRules.Check(view, larger) is null) set = larger;
        }
        return set;
    }

    private static SetChoice Back(RollView view, SlotSet outdated, SlotSet unfit)
    {
        if (!unfit.IsEmpty && OneZone(view, unfit) is { Why: null } first) return first;
        var touched = view.Record.Touched.Where(touch => outdated.Contains(touch.Slot)).ToList();
        return OneZone(view, SlotSet.Of(touched.Where(touch => touch.Set == touched[^1].Set).Select(touch => touch.Slot)));
    }
}
