using Quorum.Foundation;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Versions;
using static Quorum.Foundation.Words;
using static Quorum.Rollout.Rules.RuleAdvice;

namespace Quorum.Rollout.Rules;

/// <summary>Single slots: their data, their version, their last stop, their instance.</summary>
internal static class NodeRules
{
    /// <summary>
    /// A node's id lies on its data path. A slot that comes back with another one has left its data behind, and the next restart of it
    /// would lose what it was given since.
    /// </summary>
    public static Obstacle? SameNode(RollView view, SlotSet set)
    {
        if (BesideTheirData(view, view.Up) is not { IsEmpty: false } others) return null;
        var (slot, name) = (others.First, view.NameOf(others.First));
        return new(
            $"{name} came back as node {view.Cluster.Nodes[slot]?.Id} instead of node {view.Record.NodeOf(slot)}…, so it is not "
                + $"using its previous data",
            $"check that path.data of {name} is on the correct volume. If it is not, run {Advice.Rollback}, or "
                + $"deploy a fix. If the volume is correct, for example if you emptied it on purpose, continue without this rule: "
                + $"{Advice.Rerun.With("--skip-rules", "same-node")}");
    }

    /// <summary>Slots whose node is not the one that is expected there.</summary>
    internal static SlotSet BesideTheirData(RollView view, SlotSet slots) => slots.Where(slot =>
        view.Record.NodeOf(slot) is { } expected && view.Cluster.Nodes[slot]?.Id.StartsWith(expected, StringComparison.Ordinal) == false);

    /// <summary>A revision that takes a role from one slot takes it from all, and the last master would go with it.</summary>
    public static Obstacle? PlannedRoles(RollView view, SlotSet set)
    {
        if (WithOtherRoles(view) is not { IsEmpty: false, First: var slot }) return null;
        var back = view.MayGoBack ? $"; or roll back: {Advice.Rollback}" : "";
        return new(
            $"{view.NameOf(slot)} came back as {Describe(view.Cluster.Nodes[slot]!.Roles)}, but should be "
                + Describe(view.Goal.Slots[slot].Roles),
            $"remove the node.roles setting from images/elasticsearch, then run {Advice.Deploy}" + back);

        static string Kind(SlotRoles roles) => Duties(roles).HoldsData ? "a data node" : "a node without data";

        static string Describe(SlotRoles roles) => Kind(roles) + Duties(roles).Voice switch
        {
            SlotRoles.None => " that is not master-eligible",
            SlotRoles.Master => " that is master-eligible",
            _ => " that is voting-only",
        };
    }

    /// <summary>Slots that got their revision in this roll and do not do their part. The plan says nothing of older revisions.</summary>
    internal static SlotSet WithOtherRoles(RollView view)
    {
        if (view.Record.Direction == RollDirection.Back || view.Goal.Refreshes) return SlotSet.Empty;

        var restarted = view.Up & view.Record.TouchedSlots;
        return restarted.Where(slot => view.Cluster.Nodes[slot] is { } node && Duties(node.Roles) != Duties(view.Goal.Slots[slot].Roles));
    }

    // Tiers and other roles may differ: a shard that is left without a node shows in the cluster's health.
    private static (SlotRoles Voice, bool HoldsData) Duties(SlotRoles roles) =>
        (roles & (SlotRoles.Master | SlotRoles.VotingOnly), (roles & SlotRoles.AnyData) != 0);

    /// <summary>
    /// A data path that a version has opened cannot be given back to an older one: the time to refuse is before. Asks
    /// <see cref="KnownVersions"/> once more, now with the versions that the nodes really run.
    /// </summary>
    public static Obstacle? UpgradePath(RollView view, SlotSet set)
    {
        foreach (var slot in set)
        {
            var (running, wanted) = (view.RunningVersion(slot), view.Goal.Slots[slot].Version);
            foreach (var problem in view.Policy.KnownVersions.AgainstStep(running, wanted))
            {
                // A node outside the cluster may try: it has nothing to lose, and Elasticsearch itself refuses data that it cannot read.
                var mayTry = !problem.NeverStarts || view.OutOfCluster.Contains(slot);
                if (mayTry && view.Policy.AllowVersions.Contains(problem.Name)) continue;
                return new(
                    $"{view.NameOf(slot)} would go from Elasticsearch {running} to {wanted}: {problem.Text}",
                    problem.NeverStarts
                        ? problem.WayOut
                        : $"{problem.WayOut}; or accept the risk with --allow-versions {problem.Name}");
            }
        }
        return null;
    }

    /// <summary>A killed process has not closed its shards: if one stop was too short, the next will be as well.</summary>
    public static Obstacle? GracefulStop(RollView view, SlotSet set)
    {
        // On the way back every stop is part of the cure; halting half way would leave two revisions.
        if (view.Record.Direction == RollDirection.Back) return null;
        foreach (var slot in view.Record.TouchedSlots)
        {
            var service = view.Ecs.Slots[slot];
            var stop = IsBad(view, service.LastKilled) ? service.LastKilled! : service.LastStop;
            if (!IsBad(view, stop)) continue;
            var exit = stop!.ExitCode is { } code ? $"exit code {code}" : "no exit code";
            var took = stop.Took is { } time ? $" after {RoundedDuration(time)}" : "";
            return new(
                $"Elasticsearch on {view.NameOf(slot)} did not stop cleanly "
                    + $"({exit}{took}; the stop timeout is {RoundedDuration(view.Policy.StopTimeout)})",
                $"look for an OOM kill or a slow flush with {Advice.Logs.With("--logs-of", view.NameOf(slot))}; "
                    + "this slot is already back, but the next slots could be killed in the same way. "
                    + "Fix the cause, then run again to resume the roll");
        }
        return null;
    }

    private static bool IsBad(RollView view, StopView? stop) =>
        stop?.StoppedAt >= view.Record.Since && (stop.ExitCode == StopView.Killed || stop.Took > view.Policy.StopTimeout);

    /// <summary>A slot without a registered instance would be stopped and have nowhere to start.</summary>
    public static Obstacle? Capacity(RollView view, SlotSet set)
    {
        foreach (var slot in set - view.WithoutAgent)
        {
            if (view.Ecs.Slots[slot].InstanceReady) continue;
            return new(
                $"ECS has no ACTIVE container instance with a connected agent and the attribute quorum.slot = {view.NameOf(slot)}",
                $"to see the cause and the fix, run {Advice.Status}");
        }
        return null;
    }

    /// <summary>Above the low watermark Elasticsearch puts no copy on a node, so that a shard may not find its way back.</summary>
    public static Obstacle? DiskLowWatermark(RollView view, SlotSet set)
    {
        if (view.Cluster.DisksRefusal is { } refusal)
            return new($"the disks cannot be read: {refusal}", $"allow that request for Quorum's user; {OrSkip("disk-low-watermark")}");

        foreach (var node in view.Cluster.Nodes)
        {
            if (node is null || (node.Roles & SlotRoles.AnyData) == 0 || node.Roles.IsFrozenOnly()) continue;
            if (!(node.DiskUsed >= node.LowWatermark)) continue;
            return new(
                $"the disk of {node.Name} is {node.DiskUsed * 100:0.#} % full, the low watermark is {node.LowWatermark * 100:0.#} %",
                $"delete or move data, or grow the volumes (to see which setting to change, run {Advice.Status}); "
                    + OrSkip("disk-low-watermark"));
        }
        return null;
    }
}
