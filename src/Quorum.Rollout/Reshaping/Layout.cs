using System.Collections.Immutable;

namespace Quorum.Rollout.Reshaping;

/// <summary>The master and data roles of every slot at one point of the way. A slot that is not there has none.</summary>
internal readonly struct Layout(ImmutableArray<SlotRoles> roles)
{
    /// <summary>The role <c>data</c> stands for every tier. Other roles, such as ingest, change in an ordinary roll.</summary>
    public SlotRoles this[int slot] => (roles[slot] & ~SlotRoles.Other) | ((roles[slot] & SlotRoles.Data) == 0 ? 0 : SlotRoles.AnyData);

    public static Layout Of(Goal goal, Func<int, SlotRoles> rolesOf) => new([.. Enumerable.Range(0, goal.Slots.Length).Select(rolesOf)]);

    public static string NameOf(SlotRoles tier) => Enum.IsDefined(tier) ? $"data_{tier.ToString().ToLowerInvariant()}" : "data";

    public Layout With(int slot, SlotRoles given) => new(roles.SetItem(slot, given));

    /// <summary>Slots with one of these roles.</summary>
    public SlotSet Serving(SlotRoles wanted)
    {
        var slots = SlotSet.Empty;
        for (var slot = 0; slot < roles.Length; slot++)
        {
            if ((this[slot] & wanted) != 0) slots |= SlotSet.Of(slot);
        }
        return slots;
    }

    /// <summary>Where Elasticsearch puts the shard: on the first of its tiers that has a node.</summary>
    public SlotRoles TierOf(ShardView shard)
    {
        foreach (var tier in shard.Tiers)
        {
            if (!Serving(tier).IsEmpty) return tier;
        }
        return shard.Tiers.IsEmpty ? SlotRoles.AnyData & ~SlotRoles.Frozen : shard.Tiers[0];
    }
}
