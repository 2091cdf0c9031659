namespace Quorum.Rollout.Driving;

/// <summary>Prevents a second rollback from undoing the first.</summary>
internal static class RollbackRecord
{
    /// <summary>
    /// Returns the roll state to save for a rollback from task definition B to A. The state keeps A as the rollback target and marks B as
    /// untested. A repeated rollback therefore goes to A again instead of back to B, even after an interruption.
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
