using Quorum.Foundation;
using Quorum.Infra.Config;

namespace Quorum.Base.Stack.Graph;

/// <summary>Warns of node roles that are valid, but probably do not do what the team wants.</summary>
internal static class RoleWarnings
{
    public static IEnumerable<string> Of(IReadOnlyList<SlotSpec> slots) => TierOverlapWarnings(slots).Concat(NoIngestWarnings(slots));

    private static IEnumerable<string> NoIngestWarnings(IReadOnlyList<SlotSpec> slots)
    {
        if (slots.Any(slot => slot.Roles is [] || slot.Roles.Contains(NodeRole.Ingest))) yield break;

        yield return $"NodeGroups: no node group has the role {NodeRole.Ingest}, so every write that uses an ingest pipeline fails. "
            + $"The built-in template for logs-*-* uses one. Add the role to a group: {Advice.Docs("node-groups")}";
    }

    /// <summary>
    /// Warns if the profile combines a warm or colder tier with nodes that have the generic role <c>data</c>. Those nodes belong to every
    /// tier, so ILM has no reason to move aging shards off them.
    /// </summary>
    private static IEnumerable<string> TierOverlapWarnings(IReadOnlyList<SlotSpec> slots)
    {
        var genericDataSlots = slots.Where(slot => NodeRole.IsInTier(slot.Roles, NodeRole.Data)).ToList();
        var colderTiers = NodeRole.Tiers.Except([NodeRole.Content, NodeRole.Hot]);
        var dedicatedTiers = colderTiers.Where(tier => slots.Except(genericDataSlots).Any(slot => slot.Roles.Contains(tier))).ToList();
        if (genericDataSlots is [] || dedicatedTiers is []) yield break;

        var groups = Words.List(genericDataSlots.Select(slot => slot.Group).Distinct());
        yield return $"NodeGroups: the slots of node group {groups} have the generic Elasticsearch role \"data\". "
            + $"That role includes every tier, so these slots also keep shards meant for {Words.List(dedicatedTiers)}. "
            + $"Give these slots the roles {NodeRole.Hot} and {NodeRole.Content} instead: {Advice.Docs("warm-tier")}";
    }
}
