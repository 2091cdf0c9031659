using System.Collections.Immutable;
using static Quorum.Foundation.Words;
using static Quorum.Rollout.Rules.WaysOut;

namespace Quorum.Rollout.Reshaping;

/// <summary>Everything that speaks against a reshaping before it begins. A cluster that only grows is never refused.</summary>
internal static class Refusals
{
    private static readonly Func<ReshapeView, IEnumerable<Finding?>>[] All =
    [
        view => [ReshapeRules.OfTheRoll("same-cluster")(view, SlotSet.Empty)],
        view => [view.LosingVote.IsEmpty ? null : ReshapeReason.ExclusionOfOthers(view)],
        VersionChangesToo,
        TooFewMasters,
        TierLosesItsLastNode,
        DataHasNoPlace,
    ];

    public static ImmutableArray<Finding> Of(ReshapeView view) =>
        (view.Changing | view.ToStop).IsEmpty ? [] : [.. All.SelectMany(find => find(view)).OfType<Finding>()];

    /// <summary>No copy moves to an older node, so there would be no way back to the slots that were drained.</summary>
    private static IEnumerable<Finding> VersionChangesToo(ReshapeView view)
    {
        // Slots that are down for good must not keep an upgrade from being finished.
        if (view.Changing.IsEmpty && !view.ToStop.Overlaps(view.Cluster.Joined)) yield break;
        var wanted = view.Shape.Declared.Slots[0].Version;
        if (!wanted.IsKnown || view.Cluster.Nodes.FirstOrDefault(node => node is not null && node.Version != wanted) is not { } other)
            yield break;
        yield return new(
            "version-and-shape",
            $"Elasticsearch would go from {other.Version} to {wanted} while slots leave or change their roles: "
                + view.Goal.Names(view.Changing | view.ToStop),
            "make it two deployments: first the version with the slots as they are, then the slots");
    }

    private static IEnumerable<Finding> TooFewMasters(ReshapeView view)
    {
        const string rule = "ha-cluster";
        var masters = view.Declared.Serving(SlotRoles.Master).Count;
        if (view.LosingVote.IsEmpty || masters >= (view.Policy.SkipRules.Contains(rule) ? 1 : ReshapeRules.LeastVoters)) yield break;
        yield return new(
            rule,
            $"{Count(masters, "master")} would be left without {view.Goal.Names(view.LosingVote)}, and it takes three to survive a failure",
            $"declare a master in each of three zones; {OrSkip(rule)}");
    }

    /// <summary>New indices go to the content tier and new data streams to the hot one, so these two are needed even when empty.</summary>
    private static IEnumerable<Finding> TierLosesItsLastNode(ReshapeView view)
    {
        var shards = view.Cluster.Shards.ToLookup(view.Present.TierOf);
        foreach (var tier in shards.Select(group => group.Key).Union([SlotRoles.Content, SlotRoles.Hot]))
        {
            if (view.Present.Serving(tier).IsEmpty || !view.Declared.Serving(tier).IsEmpty) continue;
            var name = Layout.NameOf(tier);
            var (loss, keep) = ($"tier {name} would lose its last node", $"keep a group with the role {name}");
            yield return shards[tier].FirstOrDefault() is not { } first
                ? new("tier-last-node", $"{loss}, and new indices need one", keep)
                : new(
                    "tier-vanishes",
                    $"{loss}, and holds {Size(shards[tier].Sum(Room.BytesOf))} of {Room.Indices(shards[tier])}",
                    $"{keep}, or first move each index to a tier that stays: PUT /{first.Index}/_settings "
                        + """{"index.routing.allocation.include._tier_preference":"data_hot"}""");
        }
    }

    /// <summary>At the end, and on the way there while a slot that changes its roles is empty.</summary>
    private static IEnumerable<Finding> DataHasNoPlace(ReshapeView view)
    {
        var found = new Room(view, view.Present, view.Declared, SlotSet.Empty).Lacks();
        var layout = view.Present;
        foreach (var slot in view.InOrder(view.Changing))
        {
            if (found.Count == 0 && view.MustBeEmptied(slot)) found = new Room(view, layout, layout, SlotSet.Of(slot)).Lacks();
            layout = layout.With(slot, view.Declared[slot]);
        }
        return found;
    }
}
