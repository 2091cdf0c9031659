namespace Quorum.Rollout.Reshaping;

/// <summary>The cluster as it is declared, and the slots that it still has beyond that.</summary>
public sealed class Shape
{
    private readonly IReadOnlyDictionary<string, long> _diskBytes;

    /// <param name="leaving">Slots that exist and are no longer declared. They never get another revision.</param>
    /// <param name="diskBytes">Size of each slot's volume, by its name.</param>
    public Shape(Goal declared, IEnumerable<RollSlot> leaving, IReadOnlyDictionary<string, long> diskBytes)
    {
        (Declared, _diskBytes) = (declared, diskBytes);
        Goal = new Goal(declared.ClusterName, declared.Slots.Concat(leaving.Select(slot => slot with { Target = null, Digest = "" })));
        Leaving = Goal.All.Where(slot => declared.IndexOf(Goal.Slots[slot].Name) < 0);
    }

    public Goal Declared { get; }

    /// <summary>Declared and leaving slots. Every slot index of a reshaping means this order.</summary>
    public Goal Goal { get; }

    public SlotSet Leaving { get; }

    public SlotSet Staying => Goal.All - Leaving;

    /// <summary>0 when it is not known: such a slot offers no room.</summary>
    internal long DiskBytes(int slot) => _diskBytes.GetValueOrDefault(Goal.Slots[slot].Name);
}
