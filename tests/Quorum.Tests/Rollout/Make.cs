using System.Collections.Immutable;
using Quorum.Rollout;
using Quorum.Rollout.Driving;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Rules;

namespace Quorum.Tests.Rollout;

/// <summary>Goals, observations and policies for tests.</summary>
internal static class Make
{
    public static readonly Policy Quick = Policy.Default with { CanarySoak = TimeSpan.FromSeconds(30) };

    public static RollRule Rule(string name) => AllRules.InOrder.Single(rule => rule.Name == name);

    /// <summary>When the tests look.</summary>
    public static readonly DateTimeOffset Now = new(2026, 11, 24, 8, 0, 0, TimeSpan.Zero);

    private static readonly DateTimeOffset Yesterday = Now.AddDays(-1);

    public static string Arn(string slot, int revision) => $"arn:aws:ecs:us-east-1:000000000000:task-definition/q-{slot}:{revision}";

    public static string Digest(int revision) => $"sha256:{revision:x64}";

    /// <summary>Slots <c>es-a1</c>…; the first of each zone is master-eligible (and data), all others are data.</summary>
    public static Goal Goal(int zones, int perZone, int revision = 2, string version = "8.17.2", Func<string, SlotRoles>? roles = null) =>
        new(
            "q",
            from zone in Enumerable.Range(0, zones)
            from number in Enumerable.Range(1, perZone)
            let name = $"es-{(char)('a' + zone)}{number}"
            select new RollSlot(
                name,
                $"us-east-1{(char)('a' + zone)}",
                roles?.Invoke(name) ?? (number == 1 ? SlotRoles.All : SlotRoles.Data | SlotRoles.Content),
                Make.Arn(name, revision),
                "",
                ElasticsearchVersion.Parse(version)));

    /// <summary>All slots run revision 1 in a green cluster; nothing is begun. Each argument changes one part of what is seen.</summary>
    public static Observation Calm(
        Goal goal,
        string version = "8.17.2",
        Func<ClusterSnapshot, ClusterSnapshot>? cluster = null,
        Func<EcsSnapshot, EcsSnapshot>? ecs = null,
        Func<RollRecord, RollRecord>? record = null,
        Func<RollMemory, RollMemory>? memory = null)
    {
        var running = ElasticsearchVersion.Parse(version);
        var (calmEcs, calmCluster) = (Ecs(goal, running), Cluster(goal, running));
        var begun = RollRecords.For(null, goal, calmEcs, calmCluster, Now, 0.5);
        var remembered = new RollMemory { StartedAt = Now, LastActionAt = Now };
        return new Observation(
            Now,
            ecs?.Invoke(calmEcs) ?? calmEcs,
            cluster?.Invoke(calmCluster) ?? calmCluster,
            record?.Invoke(begun) ?? begun,
            "uuid-1",
            memory?.Invoke(remembered) ?? remembered);
    }

    private static EcsSnapshot Ecs(Goal goal, ElasticsearchVersion version) => new(Now, [.. goal.Slots.Select(slot => new SlotService
    {
        Exists = true,
        TaskDefinition = Arn(slot.Name, 1),
        Version = version,
        Desired = 1,
        Deployment = "d0",
        DeploymentStarted = Yesterday,
        LiveTasks = 1,
        Task = new TaskView("t", Arn(slot.Name, 1), "", TaskPhase.Running, TaskHealth.Unknown, Yesterday, null),
        ReadyInstance = $"{slot.Name}-0",
    })]);

    private static ClusterSnapshot Cluster(Goal goal, ElasticsearchVersion version) =>
        new()
        {
            At = Now,
            ClusterUuid = "uuid-1",
            Health = HealthStatus.Green,
            Nodes =
            [
                .. goal.Slots.Select(
                    (slot, index) => new NodeView($"n{index}", slot.Name, "127.0.0.1", version, slot.Roles, 0.3, Yesterday)),
            ],
            Joined = goal.All,
            Shards = [.. Replicated(goal)],
            ElectedMaster = goal.Masters.First,
            Voters = goal.Masters,
        };

    /// <summary>One shard for each data slot, with its replica on the next data slot of another zone.</summary>
    private static IEnumerable<ShardView> Replicated(Goal goal)
    {
        var data = goal.Slots.Select((_, index) => index).Where(goal.Data.Contains).ToList();
        var number = 0;
        foreach (var slot in data)
        {
            var elsewhere = data.Where(other => goal.ZoneOf(other) != goal.ZoneOf(slot)).ToList();
            if (elsewhere.Count == 0) continue;
            var next = elsewhere.Find(other => other > slot);
            var replica = next > slot ? next : elsewhere[0];
            yield return Shard("logs", number++, Math.Min(slot, replica), Math.Max(slot, replica));
        }
    }

    /// <summary>All slots keep their revision and get an instance of the second version of their launch template.</summary>
    public static Goal Refresh(int zones, int perZone, long version = 2)
    {
        var goal = Goal(zones, perZone);
        return new(goal.ClusterName, goal.Slots.Select(slot => slot with { Target = null, Launch = new LaunchVersion("lt", version) }));
    }

    /// <summary>As <see cref="Calm"/>, with the slots' instances as they are at first, all of them behind.</summary>
    public static Observation Behind(Goal goal, Func<Observation, Observation>? change = null)
    {
        var calm = Calm(goal);
        var seen = calm with
        {
            Ecs = calm.Ecs with
            {
                Slots = [.. calm.Ecs.Slots.Select((service, slot) => service with { ReadyInstance = $"{goal.Slots[slot].Name}-0" })],
            },
            Instances = new InstanceSnapshot(
                calm.At,
                [.. goal.Slots.Select(slot => ImmutableArray.Create(new InstanceView($"{slot.Name}-0", new LaunchVersion("lt", 1))))]),
        };
        return change?.Invoke(seen) ?? seen;
    }

    public static ImmutableArray<ShardView> Shards(params ShardView[] shards) => [.. shards];

    /// <summary>A shard with started copies on these slots, the first being the primary.</summary>
    public static ShardView Shard(string index, int number, params int[] slots) =>
        new(index, number, [.. slots.Select((slot, order) => new CopyView(slot, order == 0, CopyState.Started, true))]);

    public static EcsSnapshot With(this EcsSnapshot ecs, int slot, Func<SlotService, SlotService> change) =>
        ecs with
        {
            Slots = ecs.Slots.SetItem(slot, change(ecs.Slots[slot])),
        };

    public static SettingLayers Persistent(string name, string? value) =>
        value is null ? SettingLayers.Empty : new() { Persistent = new Dictionary<string, string> { [name] = value } };

    public static SettingLayers Allocation(string? value) => Persistent(DisablingSettings.Enable, value);
}
