using System.Collections.Immutable;

namespace Quorum.Rollout.Rules;

/// <summary>Every rule, in the order in which they are asked: what refuses for good comes before what only waits.</summary>
public static class AllRules
{
    public static readonly ImmutableArray<RollRule> InOrder =
        [.. ClusterRules.All.Concat(NodeRules.All).Concat(TopologyRules.All).Concat(CopyRules.All).OrderBy(rule => rule.Rank)];

    /// <summary>Whether what was restarted came back with its data.</summary>
    internal static readonly RollRule SameNode = Named("same-node");

    internal static readonly RollRule PlannedRoles = Named("planned-roles");

    /// <summary>The only rule that concerns a slot that is down anyway.</summary>
    internal static readonly RollRule UpgradePath = Named("upgrade-path");

    internal static readonly RollRule GracefulStop = Named("graceful-stop");

    /// <summary>Whether the cluster has recovered.</summary>
    internal static readonly RollRule Green = Named("green");

    /// <summary>The first rule that stands against taking <paramref name="set"/> down now; null when none does.</summary>
    public static Finding? Check(RollView view, SlotSet set)
    {
        foreach (var rule in InOrder)
        {
            if (rule.Check(view, set) is { } finding) return finding;
        }
        return null;
    }

    private static RollRule Named(string name) => InOrder.Single(rule => rule.Name == name);
}
