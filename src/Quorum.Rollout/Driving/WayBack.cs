namespace Quorum.Rollout.Driving;

/// <summary>Keeps a rollback from becoming the next thing to take back.</summary>
internal static class WayBack
{
    /// <summary>
    /// Returns the record of a rollback. Its way back is its own goal, and what it leaves is noted as found, like the
    /// revision of a roll that was never proven. So every later run finds the good revision, wherever this one ends.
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
