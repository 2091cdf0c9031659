using Quorum.Foundation;
using Quorum.Models.Kernel;
using Quorum.Rollout;
using Quorum.Rollout.Observing;

namespace Quorum.Rehearsal.Scenarios;

/// <summary>
/// Mirrors an observed cluster: its slots with zones and roles, its indices with shards and replicas, green and on one revision. What an
/// observation does not tell is assumed (shard sizes) or drawn by the seed (the change, the faults); what cannot be mirrored is refused by
/// name.
/// </summary>
internal static class LiveScenario
{
    /// <summary>An observation has no shard sizes.</summary>
    public const long AssumedBytesPerShard = 1L << 30;

    private static readonly (SlotRoles Role, string Tier)[] Tiers =
    [
        (SlotRoles.Content, "data_content"),
        (SlotRoles.Hot, "data_hot"),
        (SlotRoles.Warm, "data_warm"),
        (SlotRoles.Cold, "data_cold"),
        (SlotRoles.Frozen, "data_frozen"),
    ];

    /// <summary>The cluster without any fault; <see cref="WithSeed"/> makes a rehearsal of it.</summary>
    /// <exception cref="StageException">It cannot be mirrored; every reason is named.</exception>
    public static Scenario Mirror(Observation observation, Goal goal)
    {
        var problems = Problems(observation, goal);
        if (problems.Count > 0)
            throw new StageException(
                $"this cluster cannot be rehearsed as it is: {string.Join("; ", problems)}",
                $"fix the listed problems, or rehearse on generated clusters: {Advice.To("Rehearse")}");
        var indices = observation.Cluster.Shards.GroupBy(shard => shard.Index).Select(shards => new IndexPlan(
            shards.Key,
            shards.Count(),
            shards.First().Copies.Length - 1,
            AssumedBytesPerShard,
            TierOf(shards.First(), goal)!,
            shards.First().WaitForActive)).ToList();
        return new Scenario
        {
            Seed = 0,
            Slots = [.. goal.Slots.Select(slot => new SlotPlan(slot.Name, slot.Zone, slot.Roles))],
            Indices = [.. indices],
            AllowZeroReplicas = indices.Any(index => index.Replicas == 0),
        };
    }

    /// <summary>Another change and other faults with each seed.</summary>
    public static Scenario WithSeed(Scenario mirror, ulong seed)
    {
        var random = new SeededRandom(seed);
        var change = random.Fork("change");
        var kind = ScenarioGenerator.Change(change);
        var (faults, safety) = FaultPlanner.Plan(random.Fork("faults"), mirror.Slots);
        return ScenarioGenerator.Refreshing(
            random.Fork("instances"),
            mirror with
            {
                Seed = seed,
                Change = kind,
                BrokenSlot = change.Chance(0.5) ? change.Next(mirror.Slots.Length) : -1,
                Faults = faults,
                SafetySeconds = safety,
                Facts = ScenarioGenerator.Facts(random.Fork("facts")),
            });
    }

    private static List<string> Problems(Observation observation, Goal goal)
    {
        var (cluster, ecs, record) = (observation.Cluster, observation.Ecs, observation.Record);
        if (ecs.Unread is { } ecsUnread) return [$"ECS cannot be read ({ecsUnread})"];
        if (cluster.Unread is { } unread) return [$"Elasticsearch cannot be read ({unread})"];
        var problems = new List<string>();
        for (var slot = 0; slot < goal.Slots.Length; slot++)
        {
            var name = goal.Slots[slot].Name;
            Refuse(!ecs.Slots[slot].Exists, $"{name} has no service");
            Refuse(ecs.Slots[slot].Exists && cluster.Nodes[slot] is null, $"{name} is not in the cluster");
            var isVotingOnly = (goal.Slots[slot].Roles & SlotRoles.VotingOnly) != 0;
            Refuse(isVotingOnly, $"{name} is voting_only, a role that the simulator does not support");
        }
        var versions = cluster.Nodes.OfType<NodeView>().Select(node => node.Version).Distinct().Order().ToList();
        Refuse(observation.Bootstrapped is null, "it has not formed yet");
        Refuse(versions.Count > 1, $"it runs several versions ({string.Join(", ", versions)}): finish that roll first");
        var isUnderWay = record is { End: RollEnd.Running or RollEnd.Halted, TouchedSlots.IsEmpty: false };
        Refuse(isUnderWay, $"a roll is under way or halted ({record.RollId})");
        Refuse(
            goal.Masters.Count < 3 || goal.Zones.Length < 2,
            $"{goal.Masters.Count} master-eligible slots in {goal.Zones.Length} zones are too few for a roll without an outage");
        Refuse(cluster.Health != HealthStatus.Green, $"it is {cluster.Health.ToString().ToLowerInvariant()}, not green");
        Refuse(cluster.ForeignVoters + cluster.AbsentVoters > 0, "the voting configuration has nodes that do not belong to a slot");
        foreach (var index in cluster.Shards.GroupBy(shard => shard.Index))
        {
            Refuse(index.Any(shard => shard.StartedElsewhere > 0), $"index {index.Key} has copies on nodes that do not belong to a slot");
            Refuse(TierOf(index.First(), goal) is null, $"index {index.Key} is on slots that have no data tier in common");
        }
        return problems;

        void Refuse(bool when, string why)
        {
            if (when) problems.Add(why);
        }
    }

    /// <summary>The tier that all slots with a copy of it serve; general data slots serve every tier.</summary>
    private static string? TierOf(ShardView shard, Goal goal) => Tiers
        .Where(tier => !shard.Placed.IsEmpty && shard.Placed.IsWithin(goal.With(tier.Role | SlotRoles.Data)))
        .Select(tier => tier.Tier)
        .FirstOrDefault();
}
