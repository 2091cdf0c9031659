using Quorum.Rehearsal.Scenarios;
using Quorum.Rollout;

namespace Quorum.Rehearsal.Running;

/// <summary>
/// Makes a failing scenario smaller as long as it fails in the same way: fewer faults, indices and slots, no client.
/// </summary>
internal static class Minimiser
{
    private const int MostTries = 300;

    /// <returns>The smallest failure found, played with its timeline.</returns>
    public static RehearsalResult Shrink(RehearsalResult failure)
    {
        var (best, triesLeft) = (failure.Scenario, MostTries);
        while (Candidates(best).TakeWhile(_ => triesLeft-- > 0).FirstOrDefault(FailsAlike) is { } smaller) best = smaller;
        return Rehearse.Run(best, trace: true);

        bool FailsAlike(Scenario candidate) => Rehearse.Run(candidate) is { Failed: true } result && result.Failure == failure.Failure;
    }

    private static IEnumerable<Scenario> Candidates(Scenario whole)
    {
        for (var size = whole.Faults.Length; size >= 1; size /= 2)
        {
            for (var start = 0; start + size <= whole.Faults.Length; start += size)
                yield return whole with { Faults = whole.Faults.RemoveRange(start, size) };
        }
        if (whole.Weather is not null) yield return whole with { Weather = null };
        // With less data there may be nothing to refuse.
        if (whole.Reshaping?.Refusal is not null) yield break;
        foreach (var index in whole.Indices)
        {
            if (whole.Indices.Length > 1) yield return whole with { Indices = whole.Indices.Remove(index) };
            if (index.Shards > 1)
                yield return whole with { Indices = whole.Indices.Replace(index, index with { Shards = index.Shards / 2 }) };
        }
        if (whole.Reshaping is null && WithoutLastSlots(whole) is { } smaller) yield return smaller;
        if (whole.WriteEverySeconds > 0) yield return whole with { WriteEverySeconds = 0 };
        if (whole.SettingMode) yield return whole with { SettingMode = false };
        if (whole.Canary) yield return whole with { Canary = false };
        if (whole.RoomForTwo) yield return whole with { RoomForTwo = false };
    }

    /// <summary>One slot less in each zone; faults on slots that are gone go with them. Null when there would be too few.</summary>
    private static Scenario? WithoutLastSlots(Scenario whole)
    {
        var zones = whole.Slots.GroupBy(slot => slot.Zone).ToList();
        var kept = whole.Slots.RemoveRange(zones.Select(zone => zone.Last()));
        var data = kept.Count(slot => (slot.Roles & SlotRoles.AnyData) != 0);
        var isBrokenSlotKept = whole.BrokenSlot < 0 || kept.Contains(whole.Slots[whole.BrokenSlot]);
        if (zones.Any(zone => zone.Count() < 2) || data < zones.Count || !isBrokenSlotKept) return null;
        return whole with
        {
            Slots = kept,
            BrokenSlot = whole.BrokenSlot < 0 ? -1 : kept.IndexOf(whole.Slots[whole.BrokenSlot]),
            Faults =
            [
                .. whole.Faults.Select(fault => fault with { Slot = kept.IndexOf(whole.Slots[fault.Slot]) }).Where(
                    fault => fault.Slot >= 0),
            ],
        };
    }
}
