using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Observing;

namespace Quorum.Operations.Roll;

/// <summary>Decides whether a slot's volume may be emptied, and what the slot runs afterwards.</summary>
internal sealed record WipeDecision(Goal CurrentGoal, int Slot)
{
    /// <param name="joinedClusterUuid">The cluster that the slot's node reports it has joined, or null if it has joined none.</param>
    /// <exception cref="StageException">The volume must not be emptied.</exception>
    public void RequireSafe(Observation observed, string? joinedClusterUuid)
    {
        RequireNotAMember(observed, joinedClusterUuid);
        if (WhyItsDataMayBeNeeded(observed) is { } why)
        {
            Remedy rejoinRemedy = $"restart the slot with its data: {Advice.Deploy}\n"
                + $"or accept the loss of the affected indices: {Advice.Docs("red")}";
            throw Refusal(why, IsOurCluster(observed) ? rejoinRemedy : CheckStatusAdvice);
        }

        if (observed.Ecs.Slots[Slot] is not { Exists: true, ReadyInstance: not null })
            throw Refusal("the slot needs an ECS service and exactly one ready instance", CheckStatusAdvice);
    }

    /// <inheritdoc cref="RequireSafe"/>
    public void RequireNotAMember(Observation observed, string? joinedClusterUuid)
    {
        var hasJoined = IsOurCluster(observed) && observed.Cluster.Joined.Contains(Slot);
        if (hasJoined || (joinedClusterUuid is not null && joinedClusterUuid == observed.Bootstrapped))
            throw Refusal("it is a working member of the cluster", CheckStatusAdvice);
    }

    public bool IsAllDataElsewhere(Observation observed) => WhyItsDataMayBeNeeded(observed) is null;

    /// <summary>Returns why wiping the slot could lose data, or null if every shard has a started copy on another slot.</summary>
    public string? WhyItsDataMayBeNeeded(Observation observed)
    {
        var cluster = observed.Cluster;
        if (cluster.Unread is not null) return $"it may hold a shard's only copy, and the cluster could not be queried: {cluster.Unread}";
        if (!IsOurCluster(observed)) return "the nodes that respond do not belong to the deployed cluster";

        var soleCopyShards = cluster.Shards.Where(shard => !shard.IsMounted && !shard.HasStartedOutside(SlotSet.Of(Slot))).ToList();
        return soleCopyShards.Count == 0
            ? null
            : $"it may hold the only copy of {Words.ShortList(soleCopyShards.Select(shard => $"{shard}"))}";
    }

    private static Remedy CheckStatusAdvice => $"check the slots with {Advice.Status}";

    private static bool IsOurCluster(Observation observed) =>
        observed.Cluster.Unread is null && observed.Cluster.ClusterUuid == observed.Bootstrapped;

    /// <summary>
    /// Chooses the task definition revision with which the wiped slot starts. After an unfinished roll, the slot returns to its previous
    /// revision. However, it keeps its current revision if that roll has already upgraded another node, because shards cannot be copied to
    /// an older Elasticsearch version.
    /// </summary>
    public Goal GoalOf(Observation observed, RollRecord? record)
    {
        var next = NextRevision(observed, record);
        var slots = CurrentGoal.Slots.Select((slot, index) => index == Slot
            ? slot with { Target = next.TaskDefinition, Version = next.Version }
            : slot with { Version = observed.Ecs.Slots[index].Version });

        // Slots that have no service yet are left out, because Deploy starts them.
        return new Goal(CurrentGoal.ClusterName, slots.Where((_, index) => observed.Ecs.Slots[index].Exists));
    }

    public StageException Refusal(string why, Remedy remedy) =>
        new($"{CurrentGoal.Slots[Slot].Name} was not wiped: {why}.", remedy);

    private PreviousRevision NextRevision(Observation observed, RollRecord? record)
    {
        var beforeRoll = record is { End: not RollEnd.Completed } ? record.PreviousOf(Slot) : null;
        if (beforeRoll is { } before && !observed.Cluster.Nodes.Any(node => node?.Version > before.Version)) return before;

        var service = observed.Ecs.Slots[Slot];
        return new PreviousRevision(service.TaskDefinition!, service.Version);
    }
}
