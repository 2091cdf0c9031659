using System.Collections.Immutable;
using Quorum.Rollout.Observing;

namespace Quorum.Rollout.Reshaping;

/// <summary>
/// Maps each slot to its master and data roles, for example before or after a deployment. A slot that does not exist at that time has no
/// roles.
/// </summary>
internal readonly struct RoleLayout(ImmutableArray<SlotRoles> roles)
{
    public SlotRoles this[int slot] => roles[slot].Duties();

    public static RoleLayout Of(Goal goal, Func<int, SlotRoles> rolesOf) =>
        new([.. Enumerable.Range(0, goal.Slots.Length).Select(rolesOf)]);

    public static string NameOf(SlotRoles tier) =>
        Enum.IsDefined(tier) ? $"data_{tier.ToString().ToLowerInvariant()}" : "data";

    public RoleLayout With(int slot, SlotRoles newRoles) => new(roles.SetItem(slot, newRoles));

    /// <summary>Returns the slots that have any of these roles.</summary>
    public SlotSet SlotsWithAnyRole(SlotRoles wantedRoles)
    {
        var slots = SlotSet.Empty;
        for (var slot = 0; slot < roles.Length; slot++)
        {
            if ((this[slot] & wantedRoles) != 0) slots |= SlotSet.Of(slot);
        }
        return slots;
    }

    /// <summary>
    /// Returns the tier in which Elasticsearch puts the shard: the first tier in the index's tier preference that has a node.
    /// </summary>
    public SlotRoles TierOf(ShardView shard)
    {
        foreach (var tier in shard.Tiers)
        {
            if (!SlotsWithAnyRole(tier).IsEmpty) return tier;
        }
        return shard.Tiers.IsEmpty ? SlotRoles.AnyData & ~SlotRoles.Frozen : shard.Tiers[0];
    }
}
