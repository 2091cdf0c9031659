namespace Quorum.Rollout.Reshaping;

/// <summary>The declared slots of a cluster, plus the existing slots that are no longer declared.</summary>
internal sealed class Shape
{
    private readonly IReadOnlyDictionary<string, long> _diskBytes;

    /// <param name="leaving">Slots that exist but are no longer declared. Their task definitions are never updated again.</param>
    /// <param name="diskBytes">The size of each slot's volume, by the slot's name.</param>
    public Shape(Goal declared, IEnumerable<RollSlot> leaving, IReadOnlyDictionary<string, long> diskBytes)
    {
        Declared = declared;
        _diskBytes = diskBytes;

        var withoutTarget = leaving.Select(slot => slot with { Target = null, Digest = "" });
        Goal = new Goal(declared.ClusterName, declared.Slots.Concat(withoutTarget));
        Leaving = Goal.All.Where(slot => declared.IndexOf(Goal.Slots[slot].Name) < 0);
    }

    public Goal Declared { get; }

    /// <summary>Lists the declared slots and the slots being removed. A slot's number is its position in this list.</summary>
    public Goal Goal { get; }

    public SlotSet Leaving { get; }

    public SlotSet Staying => Goal.All - Leaving;

    /// <summary>Returns the size of the slot's volume. An unknown size is returned as 0, so the slot adds no capacity.</summary>
    internal long DiskBytes(int slot) => _diskBytes.GetValueOrDefault(Goal.Slots[slot].Name);
}
