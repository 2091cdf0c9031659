using Quorum.Rehearsal.Faults;
using Quorum.Rehearsal.Running;
using Quorum.Rollout;
using Quorum.Rollout.Observing;

namespace Quorum.Rehearsal.Tests;

/// <summary>Deliberate bugs in reshaping (changing a cluster's slots or roles), each with the invariant that must detect it.</summary>
internal static class PlantedReshapingBugs
{
    public static readonly (string Name, string Invariant, Hooks Bug)[] All =
    [
        ("take a marked slot for empty", "emptied-first", AlterView(observed => observed with { Shards = [], Relocating = 0 })),
        ("take a slot that is down for empty", "only-copy", AlterView(observed => observed with
        {
            Health = HealthStatus.Green,
            Shards = observed.Shards.RemoveAll(shard => shard.Started.IsEmpty),
        })),
        ("take masters for data nodes", "no-vote", AlterServices(
            (service, _) => service with { Roles = service.Roles & ~SlotRoles.Master })),
        ("take declared masters for real ones", "three-voters", new Hooks
        {
            Ecs = AlterServices(WithDeclaredRoles).Ecs,
            Cluster = (observed, goal) => observed with { Nodes = [.. observed.Nodes.Zip(goal.Slots, WithDeclaredRoles)] },
        }),
        ("exclude the next master at once", "one-master", AlterView(observed => observed with
        {
            ElectedMaster = (observed.Joined - observed.Voters).First,
            VotingExclusions = [],
        })),
        ("overwrite the filter", "theirs-stays", AlterView(observed => observed with
        {
            ShutdownRecordsUsable = false,
            StuckSettings = [.. observed.StuckSettings.Select(setting => setting.Replace(Troubles.Nobody, "", StringComparison.Ordinal))],
        })),
        ("clear everybody's voting exclusions", "theirs-stays", AlterView(observed =>
            observed with { VotingExclusions = observed.VotingExclusions.Remove(Troubles.Nobody) })),
        ("forget the records of stopped nodes", "nothing-left", AlterView(observed =>
            observed with { ShutdownRecords = observed.ShutdownRecords.RemoveAll(record => !observed.Joined.Contains(record.Slot)) })),
        ("ignore sizes", "refused-first", AlterShards(shard => shard with { Bytes = 0 })),
        ("ignore tiers", "refused-first", AlterShards(shard => shard with { Tiers = [] })),
        ("ignore replicas", "refused-first", AlterShards(shard => shard with { LeastCopies = 1 })),
        ("take stopped for removed", "one-outcome", AlterServices((service, slot) =>
            slot.Target is null && service is { Desired: 0, LiveTasks: 0 } ? SlotService.Absent : service)),
        ("ignore the load balancer", "drained", new Hooks { Policy = policy => policy with { BalancerDrain = TimeSpan.Zero } }),
        ("ignore the lock", "fenced", new Hooks { Lock = answer => answer with { Held = true } }),
        ("skip the write proof", "proof", new Hooks { Proof = _ => Task.CompletedTask }),
    ];

    private static NodeView? WithDeclaredRoles(NodeView? node, RollSlot slot) => node is null ? null : node with { Roles = slot.Roles };

    private static SlotService WithDeclaredRoles(SlotService service, RollSlot slot) =>
        slot.Target is { } target && service.Task is { } task
            ? service with { TaskDefinition = target, Task = task with { TaskDefinition = target, Digest = "" } }
            : service;

    private static Hooks AlterView(Func<ClusterSnapshot, ClusterSnapshot> change) => new() { Cluster = (observed, _) => change(observed) };

    private static Hooks AlterShards(Func<ShardView, ShardView> change) =>
        AlterView(observed => observed with { Shards = [.. observed.Shards.Select(change)] });

    private static Hooks AlterServices(Func<SlotService, RollSlot, SlotService> change) =>
        new() { Ecs = (seen, goal) => seen with { Slots = [.. seen.Slots.Zip(goal.Slots, change)] } };
}
