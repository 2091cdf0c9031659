namespace Quorum.Rollout.Observing;

/// <summary>What a roll must know before it cancels a relocation.</summary>
/// <param name="RemainingBytes">The bytes that each recovery must still copy, by <see cref="NameOf"/>.</param>
/// <param name="ThrottledOn">By shard: the slots that would take its missing replica if fewer recoveries were running.</param>
internal sealed record Recoveries(IReadOnlyDictionary<string, long> RemainingBytes, IReadOnlyDictionary<string, SlotSet> ThrottledOn)
{
    /// <summary>Names a recovery by its target too, because several copies of a shard can move at once.</summary>
    public static string NameOf(string index, int shard, string targetName) => $"[{index}][{shard}] {targetName}";

    public long BytesLeft(IncomingCopy move, NodeView target) =>
        RemainingBytes.GetValueOrDefault(NameOf(move.Index, move.Shard, target.Name));
}
