using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Base.Cluster.Deployments.Points;

/// <summary>Finds the slots that must be rolled back, using the progress that the last roll recorded.</summary>
internal static class SlotsToRollBack
{
    /// <summary>
    /// Returns the slots to roll back: those that the last roll changed, and those that an earlier, unfinished roll left on a new revision.
    /// Returns no slots if an older Quorum release has already completed the rollback.
    /// </summary>
    /// <param name="currentRevisions">The revision of each slot's service.</param>
    /// <exception cref="StageException">
    /// A rollback by an earlier Quorum release was interrupted, so the target revisions of the remaining slots are unknown.
    /// </exception>
    public static SlotSet Of(RollRecord record, Goal currentGoal, IReadOnlyList<string?> currentRevisions)
    {
        var leftByEarlierRoll = currentGoal.All.Where(
            slot => record.PreviousOf(slot)?.Found is { } found && found == currentRevisions[slot]);
        var rolledBack = (record.TouchedSlots - leftByEarlierRoll)
            .Where(slot => IsOlder(currentRevisions[slot], record.PreviousOf(slot)));
        if (rolledBack.IsEmpty) return record.TouchedSlots | leftByEarlierRoll;
        if (record.End == RollEnd.Completed) return SlotSet.Empty;

        throw new StageException(
            "An earlier release of Quorum began a rollback, but did not record which task definitions to return to, "
                + "so it cannot be resumed. "
                + $"These slots were already rolled back: {currentGoal.Names(rolledBack)}.",
            $"in the repository, revert the change that you wanted to roll back, then run {Advice.Deploy}");
    }

    /// <summary>
    /// Returns true if the last roll moved the slot to a lower task definition revision, for example from 8 to 7. This detects rollbacks by
    /// earlier Quorum releases, which did not record their rollbacks explicitly.
    /// </summary>
    private static bool IsOlder(string? revision, PreviousRevision? previous) =>
        previous is { Found: null } && NumberOf(revision) < NumberOf(previous.TaskDefinition);

    private static int? NumberOf(string? revision) =>
        int.TryParse(revision?.Split(':')[^1], out var number) ? number : null;
}
