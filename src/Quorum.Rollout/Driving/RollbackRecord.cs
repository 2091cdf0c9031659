namespace Quorum.Rollout.Driving;

/// <summary>Prevents a second rollback from undoing the first.</summary>
internal static class RollbackRecord
{
    /// <summary>
    /// Returns the state to save when a rollback begins. After a rollback from revision 8 to revision 7, the revision to roll back to is
    /// still 7. A second rollback therefore cannot bring revision 8 back.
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
