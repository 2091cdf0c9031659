using System.Collections.Immutable;
using Quorum.Rollout.Observing;
using static Quorum.Foundation.Words;
using static Quorum.Rollout.Rules.RuleAdvice;

namespace Quorum.Rollout.Reshaping;

/// <summary>
/// Finds every reason to refuse removing slots or changing their roles, before the change begins. Adding slots is never refused.
/// </summary>
internal static class Refusals
{
    private static readonly Func<ReshapeView, IEnumerable<Finding?>>[] Checks =
    [
        view => [ReshapeRules.RollRule("same-cluster")(view, SlotSet.Empty)],
        view => [view.LosingVote.IsEmpty ? null : ReshapeReason.ForeignVotingExclusion(view)],
        SimultaneousUpgrade,
        TooFewMasters,
        TierLosesItsLastNode,
        DataDoesNotFit,
    ];

    public static ImmutableArray<Finding> Of(ReshapeView view)
    {
        if ((view.ChangingRoles | view.ToStop).IsEmpty) return [];

        return [.. Checks.SelectMany(find => find(view)).OfType<Finding>()];
    }

    /// <summary>
    /// Refuses a deployment that upgrades Elasticsearch and also removes slots or changes their roles. Those changes move shards between
    /// nodes, and Elasticsearch cannot move a shard from an upgraded node to an older one.
    /// </summary>
    private static IEnumerable<Finding> SimultaneousUpgrade(ReshapeView view)
    {
        // One deployment normally cannot both upgrade Elasticsearch and remove slots. Slots that are already down are exempt, because a
        // permanently lost slot would otherwise block the upgrade.
        if (view.ChangingRoles.IsEmpty && !view.ToStop.Overlaps(view.Cluster.Joined)) yield break;

        var wanted = view.Shape.Declared.Slots[0].Version;
        if (!wanted.IsKnown) yield break;

        var otherVersionNode = view.Cluster.Nodes.FirstOrDefault(node => node is not null && node.Version != wanted);
        if (otherVersionNode is null) yield break;

        yield return UpgradeDuringReshaping($"{otherVersionNode.Version}", $"{wanted}", view.Goal.Names(view.ChangingRoles | view.ToStop));
    }

    /// <param name="slots">The names of the slots that leave or change their roles.</param>
    public static Finding UpgradeDuringReshaping(string from, string to, string slots) => new(
        "version-and-shape",
        $"one deployment cannot both change Elasticsearch from {from} to {to} and remove slots or change their roles (affected: {slots})",
        "use two deployments: first change only the version, then change the slots");

    private static IEnumerable<Finding> TooFewMasters(ReshapeView view)
    {
        const string rule = "ha-cluster";
        var masters = view.Declared.SlotsWithAnyRole(SlotRoles.Master).Count;
        var min = view.Policy.SkipRules.Contains(rule) ? 1 : ReshapeRules.MinVoters;
        if (view.LosingVote.IsEmpty || masters >= min) yield break;

        yield return new(
            rule,
            $"without {view.Goal.Names(view.LosingVote)}, only {Count(masters, "master")} would be left, "
                + "but a cluster needs three to survive a failure",
            $"configure a master-eligible slot in each of three zones; {OrSkip(rule)}");
    }

    /// <summary>
    /// Refuses to remove a tier that is in use. The content and hot tiers are needed even when empty, because new
    /// indices and new data streams go there.
    /// </summary>
    private static IEnumerable<Finding> TierLosesItsLastNode(ReshapeView view)
    {
        var shards = view.Cluster.Shards.ToLookup(view.Current.TierOf);
        foreach (var tier in shards.Select(group => group.Key).Union([SlotRoles.Content, SlotRoles.Hot]))
        {
            var losesAllNodes = !view.Current.SlotsWithAnyRole(tier).IsEmpty && view.Declared.SlotsWithAnyRole(tier).IsEmpty;
            if (losesAllNodes) yield return TierLossFinding(tier, shards[tier]);
        }
    }

    private static Finding TierLossFinding(SlotRoles tier, IEnumerable<ShardView> shards)
    {
        var name = RoleLayout.NameOf(tier);
        var lossText = $"tier {name} would lose its last node";
        var keepRoleHint = $"keep a node group with the role {name}";

        var first = shards.FirstOrDefault();
        if (first is null) return new("tier-last-node", $"{lossText}, but new indices need a node in this tier", keepRoleHint);

        var problem = $"{lossText}, but still holds {Size(shards.Sum(CapacityCheck.BytesOf))} of {CapacityCheck.DescribeIndices(shards)}";
        var isNeededWhenEmpty = (tier & (SlotRoles.Content | SlotRoles.Hot)) != 0;
        if (isNeededWhenEmpty) return new("tier-vanishes", problem, keepRoleHint);

        return new(
            "tier-vanishes",
            problem,
            $"{keepRoleHint}, or first move each index to a tier that stays: PUT /{first.Index}/_settings "
                + """{"index.routing.allocation.include._tier_preference":"data_hot"}""");
    }

    /// <summary>Checks that the data fits in the final cluster, and also while each slot is drained to change its roles.</summary>
    private static IEnumerable<Finding> DataDoesNotFit(ReshapeView view)
    {
        var shortages = new CapacityCheck(view, view.Current, view.Declared, SlotSet.Empty).FindShortages();

        var layout = view.Current;
        foreach (var slot in view.InOrder(view.ChangingRoles))
        {
            if (shortages.Count == 0 && view.MustBeEmptied(slot))
                shortages = new CapacityCheck(view, layout, layout, SlotSet.Of(slot)).FindShortages();
            layout = layout.With(slot, view.Declared[slot]);
        }

        return shortages;
    }
}
