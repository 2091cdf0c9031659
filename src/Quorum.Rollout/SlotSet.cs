namespace Quorum.Rollout;

/// <summary>
/// A set of slots by their index in <see cref="Goal.Slots"/>; a value of 16 bytes, so that deciding allocates nothing per set.
/// </summary>
internal readonly record struct SlotSet(UInt128 Bits)
{
    /// <summary>Most slots one cluster may have.</summary>
    public const int MaxSlots = 128;

    public static readonly SlotSet Empty;

    public bool IsEmpty => Bits == 0;

    public int Count => (int)UInt128.PopCount(Bits);

    /// <summary>Lowest index in the set; -1 when it is empty.</summary>
    public int First => IsEmpty ? -1 : (int)UInt128.TrailingZeroCount(Bits);

    public static SlotSet Of(int slot) => new(UInt128.One << slot);

    public static SlotSet Of(params IEnumerable<int> slots) => slots.Aggregate(Empty, (set, slot) => set | Of(slot));

    /// <summary>Slots 0 to <paramref name="count"/> - 1.</summary>
    public static SlotSet All(int count) => Of(Enumerable.Range(0, count));

    public bool Contains(int slot) => slot >= 0 && Overlaps(Of(slot));

    public bool Overlaps(SlotSet other) => !(this & other).IsEmpty;

    /// <summary>True when every slot of this set is in <paramref name="other"/>; the empty set is within any.</summary>
    public bool IsWithin(SlotSet other) => (this - other).IsEmpty;

    public static SlotSet operator |(SlotSet a, SlotSet b) => new(a.Bits | b.Bits);

    public static SlotSet operator &(SlotSet a, SlotSet b) => new(a.Bits & b.Bits);

    /// <summary>Slots of <paramref name="a"/> that are not in <paramref name="b"/>.</summary>
    public static SlotSet operator -(SlotSet a, SlotSet b) => new(a.Bits & ~b.Bits);

    /// <summary>The slots for which the condition holds.</summary>
    public SlotSet Where(Func<int, bool> holds)
    {
        var found = Empty;
        foreach (var slot in this)
        {
            if (holds(slot)) found |= Of(slot);
        }
        return found;
    }

    public bool All(Func<int, bool> holds) => Where(holds) == this;

    public IEnumerable<int> AsEnumerable()
    {
        foreach (var slot in this) yield return slot;
    }

    public Enumerator GetEnumerator() => new(this);

    /// <summary>Indexes, ascending.</summary>
    public struct Enumerator(SlotSet set)
    {
        private SlotSet _rest = set;

        public int Current { get; private set; } = -1;

        public bool MoveNext()
        {
            Current = _rest.First;
            if (Current < 0) return false;
            _rest -= Of(Current);
            return true;
        }
    }
}
