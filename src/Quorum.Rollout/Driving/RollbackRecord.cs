namespace Quorum.Rollout.Driving;

/// <summary>Prevents a second rollback from undoing the first.</summary>
internal static class RollbackRecord
{
    /// <summary>
    /// Returns the state to save when a rollback begins. A roll from task definition B to A normally saves B as the one to roll back to. A
    /// rollback saves A instead, so that running it twice does not deploy B again.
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
