using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Roll.Points;

/// <summary>Finds the slots that a rollback must bring to the revision that the roll record has for them.</summary>
internal static class SlotsToTakeBack
{
    /// <summary>
    /// Returns the slots that the last roll touched, and those that still run what an unfinished roll or a rollback
    /// found there. Returns none when the last roll was the rollback of a release.
    /// </summary>
    /// <param name="now">The revision of each slot's service.</param>
    /// <exception cref="StageException">
    /// That rollback was interrupted, so nothing says where the others must go.
    /// </exception>
    public static SlotSet Of(RollRecord record, Goal present, IReadOnlyList<string?> now)
    {
        var unproven = present.All.Where(
            slot => record.PreviousOf(slot)?.Found is { } found && found == now[slot]);
        var wentBack = (record.TouchedSlots - unproven).Where(slot => IsOlder(now[slot], record.PreviousOf(slot)));
        if (wentBack.IsEmpty) return record.TouchedSlots | unproven;
        if (record.End == RollEnd.Completed) return SlotSet.Empty;

        throw new StageException(
            "An earlier release of Quorum began a rollback and did not note its goal. "
                + $"It came as far as {present.Names(wentBack)}.",
            $"revert the change in the repository, then {Advice.Deploy}");
    }

    /// <summary>
    /// A release noted the rejected revision as the way back. Only a rollback moves to a lower number.
    /// </summary>
    private static bool IsOlder(string? revision, PreviousRevision? previous) =>
        previous is { Found: null } && NumberOf(revision) < NumberOf(previous.TaskDefinition);

    private static int? NumberOf(string? revision) =>
        int.TryParse(revision?.Split(':')[^1], out var number) ? number : null;
}
