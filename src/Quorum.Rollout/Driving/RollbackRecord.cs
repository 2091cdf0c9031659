namespace Quorum.Rollout.Driving;

/// <summary>Prevents a second rollback from undoing the first.</summary>
internal static class RollbackRecord
{
    /// <summary>
    /// Returns the roll record for a rollback. The record stores the rollback's target as the previous revision, and marks the abandoned
    /// revision as unproven. Later runs therefore find the good revision, even if this rollback is interrupted.
    /// </summary>
    public static RollRecord Of(RollRecord record, Goal goal) => record with
    {
        Previous = [.. record.Previous.Select((previous, slot) => Of(previous, goal.Slots[slot]))],
    };

    private static PreviousRevision? Of(PreviousRevision? previous, RollSlot slot)
    {
        if (previous is null || slot.Target is null || previous.TaskDefinition == slot.Target) return previous;

        return new(slot.Target, slot.Version, Found: previous.Found ?? previous.TaskDefinition);
    }
}
