using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Roll.Points;

/// <summary>Finds the slots that must be rolled back, using the progress that the last roll recorded.</summary>
internal static class SlotsToRollBack
{
    /// <summary>
    /// Returns the slots that the last roll changed, plus the slots that still run an unverified revision from an earlier roll. Returns no
    /// slots if the last roll was itself a rollback by an earlier Quorum release.
    /// </summary>
    /// <param name="now">The revision of each slot's service.</param>
    /// <exception cref="StageException">
    /// A rollback by an earlier Quorum release was interrupted, so the target revisions of the remaining slots are unknown.
    /// </exception>
    public static SlotSet Of(RollRecord record, Goal present, IReadOnlyList<string?> now)
    {
        var unproven = present.All.Where(
            slot => record.PreviousOf(slot)?.Found is { } found && found == now[slot]);
        var rolledBack = (record.TouchedSlots - unproven).Where(slot => IsOlder(now[slot], record.PreviousOf(slot)));
        if (rolledBack.IsEmpty) return record.TouchedSlots | unproven;
        if (record.End == RollEnd.Completed) return SlotSet.Empty;

        throw new StageException(
            "An earlier release of Quorum began a rollback, but did not record the target revisions, so it cannot be resumed. "
                + $"These slots were already rolled back: {present.Names(rolledBack)}.",
            $"revert the change in the repository, then run {Advice.Deploy}");
    }

    /// <summary>
    /// Returns true if the slot's revision number is lower than its recorded previous revision. This identifies a rollback by an earlier
    /// Quorum release, because those releases recorded the revision that they rolled back from as "previous".
    /// </summary>
    private static bool IsOlder(string? revision, PreviousRevision? previous) =>
        previous is { Found: null } && NumberOf(revision) < NumberOf(previous.TaskDefinition);

    private static int? NumberOf(string? revision) =>
        int.TryParse(revision?.Split(':')[^1], out var number) ? number : null;
}
