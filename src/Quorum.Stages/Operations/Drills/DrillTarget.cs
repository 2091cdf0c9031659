using Quorum.Rollout;
using Quorum.Rollout.Observing;

namespace Quorum.Operations.Drills;

/// <summary>Chooses the slots that a drill damages, and whether the cluster would survive their loss. Pure.</summary>
internal static class DrillTarget
{
    /// <param name="wanted">
    /// A slot's name, or a zone for zone drills. Null chooses the slot with the most primaries that is not the elected master.
    /// </param>
    /// <returns>Null when there is no such slot or zone.</returns>
    public static SlotSet? Choose(DrillKind kind, string? wanted, Observation observation, Goal goal)
    {
        var slots = Enumerable.Range(0, goal.Slots.Length).ToList();
        var chosen = wanted is null
            ? slots.Where(slot => slot != observation.Cluster.ElectedMaster)
                .MaxBy(slot => observation.Cluster.Shards.Count(shard => shard.PrimarySlot == slot))
            : slots.FindIndex(slot => goal.Slots[slot].Name == wanted || (kind == DrillKind.Zone && goal.Slots[slot].Zone == wanted));
        if (chosen < 0) return null;
        return kind == DrillKind.Zone ? goal.InZone(goal.ZoneOf(chosen)) : SlotSet.Of(chosen);
    }

    /// <summary>A drill confirms what should hold; it is not an experiment.</summary>
    /// <returns>Why the cluster would not survive, each with a shard or node; empty when it would.</returns>
    public static IReadOnlyList<string> Problems(Observation observation, Goal goal, SlotSet lost)
    {
        var cluster = observation.Cluster;
        if (cluster.Unread is { } why) return [$"the cluster could not be read: {why}"];
        var problems = new List<string>();
        foreach (var slot in goal.All - cluster.Joined) problems.Add($"{goal.Slots[slot].Name} has already left the cluster");
        foreach (var shard in cluster.Shards)
        {
            // A mounted shard comes back from its snapshot.
            if (shard.IsMounted || shard.HasStartedOutside(lost)) continue;
            problems.Add(shard.Copies.Length == 1 && !shard.Placed.IsEmpty
                ? $"shard {shard} has no replica: its only copy is on {goal.Names(shard.Placed)}"
                : shard.Placed.IsEmpty ? $"shard {shard} has no started copy even before the drill"
                : $"shard {shard} would have no started in-sync copy left (its copies are on {goal.Names(shard.Placed)})");
        }
        var voters = cluster.Voters.Count + cluster.ForeignVoters + cluster.AbsentVoters;
        var (struck, left) = (cluster.Voters & lost, (cluster.Voters - lost).Count + cluster.ForeignVoters);
        if (left * 2 <= voters)
            problems.Add(
                $"the drill would take down the {(struck.Count == 1 ? "voting node" : "voting nodes")} on {goal.Names(struck)}, so "
                    + $"only {left} of {voters} voting nodes would be left, which is not enough to elect a master");
        if (cluster.Health != HealthStatus.Green)
            problems.Add($"the cluster is {cluster.Health.ToString().ToLowerInvariant()}: a drill would make it worse");
        return problems;
    }
}
