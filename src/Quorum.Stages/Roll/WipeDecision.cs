using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Snapshots;

namespace Quorum.Roll;

/// <summary>Decides whether a slot's volume may be emptied, and what the slot runs afterwards.</summary>
internal sealed record WipeDecision(Goal Present, int Slot)
{
    /// <param name="follows">The cluster that the slot's node reports it has joined, or null if it has joined none.</param>
    /// <exception cref="StageException">The volume must not be emptied.</exception>
    public void RequireSafe(Observation seen, string? follows)
    {
        RequireNoMember(seen, follows);
        if (WhyItsDataMayBeNeeded(seen) is { } why)
        {
            Remedy bringBack = $"restart the slot with its data: {Advice.Deploy}\n"
                + $"or accept the loss of the affected indices: {Advice.Docs("red")}";
            throw Refused(why, IsOurCluster(seen) ? bringBack : ShowSlots);
        }

        if (seen.Ecs.Slots[Slot] is not { Exists: true, ReadyInstance: not null })
            throw Refused("the slot needs an ECS service and exactly one ready instance", ShowSlots);
    }

    /// <inheritdoc cref="RequireSafe"/>
    public void RequireNoMember(Observation seen, string? follows)
    {
        var isListed = IsOurCluster(seen) && seen.Cluster.Joined.Contains(Slot);
        if (isListed || (follows is not null && follows == seen.Bootstrapped))
            throw Refused("it is a working member of the cluster", ShowSlots);
    }

    public bool IsAllDataElsewhere(Observation seen) => WhyItsDataMayBeNeeded(seen) is null;

    /// <summary>Returns why wiping the slot could lose data, or null if every shard has a started copy on another slot.</summary>
    public string? WhyItsDataMayBeNeeded(Observation seen)
    {
        var cluster = seen.Cluster;
        if (cluster.Unread is not null) return $"it may hold a shard's only copy, and the cluster could not be queried: {cluster.Unread}";
        if (!IsOurCluster(seen)) return "the nodes that respond do not belong to the deployed cluster";

        var onlyHere = cluster.Shards.Where(shard => !shard.IsMounted && !shard.HasStartedOutside(SlotSet.Of(Slot))).ToList();
        return onlyHere.Count == 0 ? null : $"it may hold the only copy of {RestoreSelection.Listed(onlyHere.Select(shard => $"{shard}"))}";
    }

    private static Remedy ShowSlots => $"check the slots with {Advice.Status}";

    private static bool IsOurCluster(Observation seen) => seen.Cluster.Unread is null && seen.Cluster.ClusterUuid == seen.Bootstrapped;

    /// <summary>
    /// Chooses the task definition revision with which the wiped slot starts. After an unfinished roll, the slot returns to its previous
    /// revision. However, it keeps its current revision if that roll has already upgraded another node, because shards cannot be copied to
    /// an older Elasticsearch version.
    /// </summary>
    public Goal GoalOf(Observation seen, RollRecord? record)
    {
        var next = NextRevision(seen, record);
        var slots = Present.Slots.Select((slot, index) => index == Slot
            ? slot with { Target = next.TaskDefinition, Version = next.Version }
            : slot with { Version = seen.Ecs.Slots[index].Version });

        // Slots that have no service yet are left out, because Deploy starts them.
        return new Goal(Present.ClusterName, slots.Where((_, index) => seen.Ecs.Slots[index].Exists));
    }

    public StageException Refused(string why, Remedy remedy) =>
        new($"{Present.Slots[Slot].Name} was not wiped: {why}.", remedy);

    private PreviousRevision NextRevision(Observation seen, RollRecord? record)
    {
        var beforeRoll = record is { End: not RollEnd.Completed } ? record.PreviousOf(Slot) : null;
        if (beforeRoll is { } before && !seen.Cluster.Nodes.Any(node => node?.Version > before.Version)) return before;

        var service = seen.Ecs.Slots[Slot];
        return new PreviousRevision(service.TaskDefinition!, service.Version);
    }
}
