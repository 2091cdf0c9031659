using Quorum.Foundation;
using Quorum.Rollout.Observing;

namespace Quorum.Rollout.Planning;

/// <summary>Formats the steps of a roll as progress messages, such as "stop es-a1".</summary>
internal static class DecisionText
{
    public static string Of(Decision decision, Observation observation, Goal goal, Policy policy)
    {
        var slots = goal.Names(decision.Slots);
        var why = decision.Why?.Text ?? "";
        return decision.Kind switch
        {
            DecisionKind.Create => $"create the services of {slots}",
            DecisionKind.OpenSet => $"next to restart: {slots} ({ReasonForSet(decision.Slots, observation, goal)})",
            DecisionKind.Prepare =>
                $"keep the shard copies on {slots} from being rebuilt elsewhere during the restart "
                    + $"({DescribeSuppression(observation, policy)})",
            DecisionKind.Stop when Rules.WorkRules.InterruptsSnapshot(observation.Cluster, decision.Slots) =>
                $"stop {slots}, although a running snapshot will then lack shards",
            DecisionKind.Stop => $"stop {slots}",
            DecisionKind.Replace => $"replace {DescribeInstances(decision.Slots, observation, goal)}",
            DecisionKind.Start => $"start {slots}{(why.Length > 0 ? $" as soon as its instance is ready. For now, {why}" : "")}",
            DecisionKind.Unsuppress =>
                $"let shards move again{(slots.Length == 0 ? "" : $": Quorum tells Elasticsearch that the restart of {slots} is over")}",
            DecisionKind.Override => DescribeOverrides(Cases.FileOverrides.WritesFor(new(observation, goal, policy))),
            DecisionKind.Retry => $"retry the shard copies that failed to start{(slots.Length == 0 ? "" : $" on {slots}")}",
            DecisionKind.CancelMoves when observation.Memory.Recoveries is null =>
                $"cancel shard moves to {slots}, so that no shard has its only copy on a node that is stopping",
            DecisionKind.CancelMoves => $"cancel long shard moves to {slots}, because unassigned copies are queued behind them",
            DecisionKind.DrainEarly =>
                $"take the next slots ({slots}) out of the load balancer while the previously restarted slots recover",
            DecisionKind.PutBack => $"put {slots} back into the load balancer, because the planned restart is postponed",
            DecisionKind.ReleaseSet => $"cancel the restart of {slots} for now: {why}",
            DecisionKind.CloseSet => $"{slots} rejoined and recovered",
            DecisionKind.MarkBootstrapped => "record in SSM that the cluster has formed, so that new nodes only ever join it",
            DecisionKind.TurnBack => $"{why}. Quorum rolls back "
                + $"{goal.Names(observation.Record.TouchedSlots)} to the previous revision, in reverse order. "
                + "A rollback is safe, because the Elasticsearch version is unchanged",
            DecisionKind.Complete => decision.Slots.IsEmpty ? "every slot runs its target revision" : $"completed: {slots}",
            DecisionKind.RolledBack => $"rolled back: {slots}",
            DecisionKind.Halt => $"halted by {decision.Why?.Name}: {why}",
            DecisionKind.Superseded => $"superseded: {why}",
            _ => DescribeWait(decision, slots, why, policy),
        };
    }

    private static string DescribeWait(Decision decision, string slots, string why, Policy policy) => decision.For switch
    {
        WaitFor.TaskStopped =>
            $"waiting for {slots} to be STOPPED (SIGTERM, then SIGKILL after {Words.RoundedDuration(policy.StopTimeout)})",
        WaitFor.Join => $"waiting for {slots} to join{(why.Length > 0 ? $": {why}" : "")}",
        WaitFor.Instance => $"waiting for a new instance of {slots}: {why}",
        WaitFor.Formation => $"waiting for {slots} to form the cluster",
        WaitFor.Settling => "waiting for ECS to show the latest change",
        WaitFor.Soak => $"waiting until canary {slots} has run for {Words.RoundedDuration(policy.CanarySoak)}",
        WaitFor.Balancer => $"waiting until the load balancer stops sending new connections to {slots}",
        WaitFor.BackInBalancer => "waiting until the load balancer uses every slot again",
        WaitFor.WholeZone => $"waiting briefly to restart more slots together with {slots}. They are not ready yet: {why}",
        WaitFor.Recovery => $"waiting for recovery: {why}",
        WaitFor.Rule => $"waiting because of rule {decision.Why?.Name}: {why}",
        WaitFor.Reading when why.Length == 0 => "reading the current state again",
        _ => $"waiting: {why}",
    };

    private static string DescribeOverrides(Dictionary<string, string?> writes) => writes.ContainsValue(null)
        ? "clear the persistent values that overrode the previous elasticsearch.yml"
        : "override the settings of elasticsearch.yml that would block the roll, until no node has that file";

    private static string DescribeSuppression(Observation observation, Policy policy) =>
        policy.Suppression == SuppressionMode.RestartRecord && observation.Cluster.ShutdownRecordsUsable
            ? "using the node shutdown API"
            : "by setting allocation.enable: primaries";

    private static string DescribeInstances(SlotSet slots, Observation observation, Goal goal)
    {
        var parts = new List<string>(slots.Count);
        foreach (var slot in slots)
            parts.Add($"the instance of {goal.Slots[slot].Name} ({observation.Instances?.WhyBehind(slot, goal)})");
        return string.Join(", ", parts);
    }

    /// <summary>Returns a message that explains why the given slots restart next.</summary>
    internal static string ReasonForSet(SlotSet set, Observation observation, Goal goal)
    {
        if (set.IsEmpty) return "";
        var (slot, record, cluster) = (goal.Slots[set.First], observation.Record, observation.Cluster);
        if (record.Direction == RollDirection.Back) return "a rollback restarts the slots in reverse order";
        if (cluster.Unread is null && !cluster.Joined.Overlaps(set)) return "already out of the cluster, so a restart adds no risk";
        var isVersionChange = record.ChangesVersion(goal);
        if (isVersionChange && slot.Phase == RollPhase.MasterEligible) return "in an upgrade, master-eligible slots go last and one by one";
        if (record.SetsDone == 0 && set.Count == 1) return "one slot goes first, so that a bad change affects only that slot";
        var setLabel = isVersionChange ? $"{slot.Phase.Words()}, zone {slot.Zone}" : $"zone {slot.Zone}";
        var last = set.Contains(cluster.ElectedMaster) ? "; the elected master's zone is last" : "";
        return $"{setLabel}: as many slots as can safely restart together{last}";
    }
}
