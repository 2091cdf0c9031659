using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Infra.Config;

namespace Quorum.Stack.Graph;

/// <summary>Finds slots that would keep the shards of a colder tier. It judges the checkout, so Status and Smoke do not ask.</summary>
internal static class TierOverlap
{
    public static IEnumerable<string> Warnings(IReadOnlyList<SlotSpec> slots)
    {
        var inAll = slots.Where(slot => NodeRole.IsInTier(slot.Roles, NodeRole.Data)).ToList();
        var colder = NodeRole.Tiers.Except([NodeRole.Content, NodeRole.Hot]);
        var added = colder.Where(tier => slots.Except(inAll).Any(slot => slot.Roles.Contains(tier))).ToList();
        if (inAll is [] || added is []) yield break;

        var groups = Words.List(inAll.Select(slot => slot.Group).Distinct());
        yield return $"NodeGroups: the slots of {groups} have the role data, which is in every tier, so they also keep the shards of "
            + $"{Words.List(added)}. Give them {NodeRole.Hot} and {NodeRole.Content} instead: {Advice.Docs("warm-tier")}";
    }
}
