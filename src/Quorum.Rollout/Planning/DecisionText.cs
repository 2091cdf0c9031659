using Quorum.Foundation;

namespace Quorum.Rollout.Planning;

/// <summary>Decisions in words.</summary>
internal static class DecisionText
{
    public static string Of(Decision decision, Observation observation, Goal goal, Policy policy)
    {
        var slots = goal.Names(decision.Slots);
        var why = decision.Why?.Text ?? "";
        return decision.Kind switch
        {
            DecisionKind.Create => $"create the services of {slots}",
            DecisionKind.OpenSet => $"next set: {slots} ({ReasonForSet(decision.Slots, observation, goal)})",
            DecisionKind.Prepare => $"keep copies of {slots} from being rebuilt elsewhere ({Suppression(observation, policy)})",
            DecisionKind.Stop when Rules.WorkRules.CutsASnapshot(observation.Cluster, decision.Slots) =>
                $"stop {slots}, although a running snapshot will then lack shards",
            DecisionKind.Stop => $"stop {slots}",
            DecisionKind.Replace => $"replace {Replaced(decision.Slots, observation, goal)}",
            DecisionKind.Start => $"start {slots}{(why.Length > 0 ? $" whenever its instance comes: {why}" : "")}",
            DecisionKind.Unsuppress => $"let copies move again{(slots.Length == 0 ? "" : $": records of {slots} deleted")}",
            DecisionKind.Retry => $"try again the copies that failed to start{(slots.Length == 0 ? "" : $" on {slots}")}",
            DecisionKind.CancelMoves when observation.Memory.BytesLeft is null =>
                $"cancel moves to {slots}, so that no shard has its only copy on a node that is stopping",
            DecisionKind.CancelMoves => $"cancel long moves to {slots}, so that missing copies return first",
            DecisionKind.DrainEarly => $"take {slots} out of the load balancer while the last set recovers",
            DecisionKind.PutBack => $"put {slots} back into the load balancer, because the restart must wait",
            DecisionKind.ReleaseSet => $"give up the set {slots}: {why}",
            DecisionKind.CloseSet => $"{slots} back, recovered",
            DecisionKind.MarkBootstrapped => "the cluster has formed: note it, so that no empty node ever forms a second one",
            DecisionKind.TurnBack => $"{why}: same Elasticsearch version, going back to the earlier revision of "
                + $"{goal.Names(observation.Record.TouchedSlots)} in reverse order",
            DecisionKind.Complete => decision.Slots.IsEmpty ? "every slot runs its revision" : $"completed: {slots}",
            DecisionKind.RolledBack => $"rolled back: {slots}",
            DecisionKind.Halt => $"halted by {decision.Why?.Name}: {why}",
            DecisionKind.Superseded => $"superseded: {why}",
            _ => Waiting(decision, slots, why, policy),
        };
    }

    private static string Waiting(Decision decision, string slots, string why, Policy policy) => decision.For switch
    {
        WaitFor.TaskStopped => $"waiting for {slots} to be STOPPED (SIGTERM, then {Words.Span(policy.StopTimeout)})",
        WaitFor.Join => $"waiting for {slots} to join{(why.Length > 0 ? $": {why}" : "")}",
        WaitFor.Instance => $"waiting for a new instance of {slots}: {why}",
        WaitFor.Formation => $"waiting for {slots} to form the cluster",
        WaitFor.Settling => "waiting for ECS to answer with what was written last",
        WaitFor.Soak => $"canary {slots}: its process must run for {Words.Span(policy.CanarySoak)}",
        WaitFor.Balancer => $"waiting until the load balancer sends {slots} no more connections",
        WaitFor.BackInBalancer => "waiting until the load balancer uses every slot again",
        WaitFor.WholeZone => $"waiting a little, so that more slots than {slots} can restart together: {why}",
        WaitFor.Recovery => $"waiting for recovery: {why}",
        WaitFor.Rule => $"waiting by rule {decision.Why?.Name}: {why}",
        WaitFor.Reading when why.Length == 0 => "reading again",
        _ => $"waiting: {why}",
    };

    private static string Suppression(Observation observation, Policy policy) =>
        policy.Suppression == SuppressionMode.RestartRecord && observation.Cluster.ShutdownRecordsUsable
            ? "restart records"
            : "allocation.enable: primaries";

    private static string Replaced(SlotSet slots, Observation observation, Goal goal)
    {
        var parts = new List<string>(slots.Count);
        foreach (var slot in slots)
            parts.Add($"the instance of {goal.Slots[slot].Name} ({observation.Instances?.WhyBehind(slot, goal)})");
        return string.Join(", ", parts);
    }

    /// <summary>Why these slots, and why now.</summary>
    internal static string ReasonForSet(SlotSet set, Observation observation, Goal goal)
    {
        if (set.IsEmpty) return "";
        var (slot, record, cluster) = (goal.Slots[set.First], observation.Record, observation.Cluster);
        if (record.Direction == RollDirection.Back) return "a rollback takes the sets in reverse";
        if (cluster.Unread is null && !cluster.Joined.Overlaps(set)) return "out of the cluster already: nothing to lose";
        var isVersionChange = record.ChangesVersion(goal);
        if (isVersionChange && slot.Phase == RollPhase.MasterEligible) return "a new version: master-eligible slots go last and one by one";
        if (record.SetsDone == 0 && set.Count == 1) return "one slot goes first, so that a bad change stops there";
        var what = isVersionChange ? $"{slot.Phase.Words()}, zone {slot.Zone}" : $"zone {slot.Zone}";
        var last = set.Contains(cluster.ElectedMaster) ? "; the elected master's zone is last" : "";
        return $"{what}: as many slots as can safely restart together{last}";
    }
}
