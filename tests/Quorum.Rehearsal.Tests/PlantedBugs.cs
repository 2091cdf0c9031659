using System.Collections.Immutable;
using Quorum.Rehearsal.Running;
using Quorum.Rehearsal.Scenarios;
using Quorum.Rehearsal.World;
using Quorum.Rollout;
using Quorum.Rollout.Observing;

namespace Quorum.Rehearsal.Tests;

/// <summary>Bugs that a roll might have, planted between the driver and the models. They prove that the promises can be broken.</summary>
internal static class PlantedBugs
{
    /// <summary>By name: what each plants in a runner.</summary>
    public static readonly (string Name, Func<SimRunner, Hooks> Plant)[] All =
    [
        // Waits for nothing, and restarts slots one by one that could go together.
        ("wait ten minutes", _ => new Hooks { Policy = policy => policy with { CanarySoak = TimeSpan.FromMinutes(10) } }),
        ("one at a time", _ => new Hooks { Policy = policy => policy with { MaxSetSize = 1 } }),
        // Goes on while copies are missing: one zone after the other without waiting for recovery.
        ("skip green", _ => Without("green", "one-zone")),
        ("ignore leftovers", _ => Without("no-leftovers")),
        ("never re read", _ => NeverReRead()),
        ("stopping is gone", _ => StoppingIsGone),
        // Believes number_of_replicas instead of the shard table.
        ("trust the setting", _ => Without("copy-outside-set", "green", "one-zone", "voters-under-half")),
        ("restart after resume", runner => runner.Number > 1 ? ForgetsProgress(runner.World) : Hooks.None),
        ("roll version back", _ => new Hooks
        {
            Ecs = (seen, goal) => Each(seen, (service, slot) => service with { Version = goal.Slots[slot].Version }),
            Cluster = (seen, goal) => seen with
            {
                Nodes = [.. seen.Nodes.Select((node, slot) => node is null ? null : node with { Version = goal.Slots[slot].Version })],
            },
        }),
        // Treats two zones as one.
        ("two zones at once", _ => new Hooks
        {
            Goal = goal => Moved(goal, slot => slot.Zone == goal.Zones[0]),
            Policy = policy => policy with { Canary = false },
        }),
        // A zone's set takes the masters of another zone with it.
        ("zone set with masters", _ => new Hooks
        {
            Goal = goal => Moved(goal, slot => slot.Phase == RollPhase.MasterEligible),
            Policy = policy => Skip(policy, "voters-under-half", "ha-cluster") with { Canary = false },
        }),
        // Takes the voter of a second zone while the first is still away: it sees all but the last zone's in the cluster.
        ("second voter lost", _ => Without("voters-under-half", "one-zone", "green") with
        {
            Cluster = (seen, goal) => seen with { Joined = seen.Joined | (goal.Masters - goal.InZone(goal.Zones.Length - 1)) },
        }),
        // Stops a slot that the load balancer still sends connections to.
        ("do not drain", _ => new Hooks { Policy = policy => policy with { BalancerDrain = TimeSpan.Zero } }),
        ("proof not started", _ => new Hooks { Proof = _ => Task.CompletedTask }),
        // Does not look whether a slot came back on its own data.
        ("data path moved", _ => Without("same-node")),
        ("ignore exit 137", _ => new Hooks
        {
            Ecs = (seen, _) => Each(seen, (service, _) => service.LastStop is { } stop
                ? service with { LastStop = stop with { ExitCode = 143, Took = TimeSpan.Zero }, LastKilled = null }
                : service),
        }),
        ("leave records", _ => LeavesRecords()),
        ("leave setting", _ => LeavesSetting()),
        ("ignore zero replicas", _ => Without("zero-replicas", "copy-outside-set")),
        // Two deployers at once.
        ("no lock", _ => new Hooks { Lock = answer => answer with { Held = true } }),
        // Reports what ECS calls stable, on whatever revision.
        ("stable is success", _ => new Hooks
        {
            Ecs = (seen, goal) => Each(seen, (service, slot) => With(service, goal.Slots[slot].Target ?? service.TaskDefinition!)),
        }),
        ("ignore disk", _ => Without("disk-low-watermark")),
        ("ignore snapshot", _ => Without("no-snapshot-running")),
        // Ends a slot's instance while its task is STOPPING.
        ("end before stopped", runner => runner.World.Scenario.Change == ChangeKind.NewInstances ? StoppingIsGone : Hooks.None),
        ("replace after resume", runner => runner.Number > 1 ? ForgetsReplaced() : Hooks.None),
        ("end the next", _ => EndsTheNext()),
        ("believe replaced", _ => BelievesReplaced()),
        // Takes the node list of a node that has not joined for the cluster's, and asks nobody who seems out.
        ("mix answers", _ => new Hooks { Disagreement = _ => null, OwnWord = _ => null }),
        ("believe the first 401", _ => new Hooks { BlamesLogin = survey => survey.Responses[0].RefusesLogin }),
        // Does not look whether a slot that is back can take its shards.
        ("green is recovered", _ => Without("keeps-shards")),
    ];

    private static Hooks StoppingIsGone => new()
    {
        Ecs = (seen, _) => Each(seen, (service, _) =>
            service.Task is { Phase: TaskPhase.Stopping } ? service with { Task = null, LiveTasks = 0 } : service),
    };

    private static Hooks Without(params string[] rules) => new() { Policy = policy => Skip(policy, rules) };

    private static Policy Skip(Policy policy, params string[] rules) => policy with { SkipRules = policy.SkipRules.Union(rules) };

    private static Goal Moved(Goal goal, Func<RollSlot, bool> which) =>
        new(goal.ClusterName, goal.Slots.Select(slot => which(slot) ? slot with { Zone = goal.Zones[1] } : slot));

    private static EcsSnapshot Each(EcsSnapshot seen, Func<SlotService, int, SlotService> see) =>
        seen with { Slots = [.. seen.Slots.Select(see)] };

    private static SlotService With(SlotService service, string revision) => service with
    {
        TaskDefinition = revision,
        Task = service.Task is { } task ? task with { TaskDefinition = revision, Digest = "" } : null,
    };

    /// <summary>Keeps the first shard table and health for good; only who is in the cluster is read anew.</summary>
    private static Hooks NeverReRead()
    {
        ClusterSnapshot? first = null;
        return new Hooks
        {
            Cluster = (seen, _) => seen with
            {
                Health = (first ??= seen).Health,
                Shards = first.Shards,
                Initializing = first.Initializing,
                Relocating = first.Relocating,
                ElectedMaster = first.ElectedMaster,
                SnapshotsInFlight = first.SnapshotsInFlight,
                StuckSettings = first.StuckSettings,
            },
        };
    }

    /// <summary>A resumed run believes that finished slots are not, until it has restarted them.</summary>
    private static Hooks ForgetsProgress(SimWorld world)
    {
        var stopped = new HashSet<string>();
        return new Hooks
        {
            Passes = call => stopped.Add(call) || true,
            Ecs = (seen, goal) => Each(seen, (service, slot) =>
                service.Desired == 0
                || service.TaskDefinition != goal.Slots[slot].Target
                || stopped.Contains($"UpdateService {goal.Slots[slot].Name} desired 0")
                    ? service
                    : With(service, world.Definition(slot, SimWorld.OldRevision))),
        };
    }

    /// <summary>Says that it deleted its restart records, and does not see that they are left.</summary>
    private static Hooks LeavesRecords()
    {
        const string delete = "DELETE shutdown ";
        var deleted = new HashSet<string>();
        return new Hooks
        {
            Passes = call =>
            {
                if (!call.StartsWith(delete, StringComparison.Ordinal)) return true;
                deleted.Add(call);
                return false;
            },
            Cluster = (seen, _) => seen with
            {
                ShutdownRecords = [.. seen.ShutdownRecords.Where(record => !deleted.Contains(delete + record.NodeId))],
            },
        };
    }

    /// <summary>Says that it reset its allocation setting, and does not see that it is left.</summary>
    private static Hooks LeavesSetting()
    {
        var isReset = false;
        return new Hooks
        {
            Passes = call => !(isReset |= call.EndsWith("allocation.enable null", StringComparison.Ordinal)),
            Cluster = (seen, _) => isReset ? seen with { Settings = SettingLayers.Empty } : seen,
        };
    }

    /// <summary>A resumed run believes that every instance is an old one, until it has ended it itself.</summary>
    private static Hooks ForgetsReplaced()
    {
        var ended = new HashSet<int>();
        InstanceSnapshot? last = null;
        return new Hooks
        {
            Instances = (seen, goal) => last = seen with
            {
                Slots =
                [
                    .. seen.Slots.Select((here, slot) => ended.Contains(slot)
                        ? here
                        : [.. here.Select(instance => instance with { From = instance.From! with { Number = SimMachines.OldVersion } })]),
                ],
            },
            Ending = instance =>
            {
                ended.Add(SlotOf(last!, instance));
                return instance;
            },
        };
    }

    /// <summary>Mistakes the new instance for the one that it ended, once, and ends it too.</summary>
    private static Hooks EndsTheNext()
    {
        var ended = new Dictionary<int, InstanceView>();
        var next = new Dictionary<string, string>();
        InstanceSnapshot? last = null;
        return new Hooks
        {
            Instances = (seen, _) =>
            {
                last = seen;
                foreach (var (slot, before) in ended)
                {
                    if (seen.OnlyOf(slot) is not { } came || came.Id == before.Id) continue;
                    next.TryAdd(before.Id, came.Id);
                    if (next[before.Id] == came.Id) seen = seen with { Slots = seen.Slots.SetItem(slot, [before]) };
                }
                return seen;
            },
            Ending = instance =>
            {
                if (SlotOf(last!, instance) is >= 0 and var slot) ended[slot] = last!.OnlyOf(slot)!;
                return next.GetValueOrDefault(instance, instance);
            },
        };
    }

    /// <summary>Says that instances are ended, and ends none.</summary>
    private static Hooks BelievesReplaced()
    {
        var ended = new HashSet<string>();
        return new Hooks
        {
            Ending = instance =>
            {
                ended.Add(instance);
                return "none";
            },
            Instances = (seen, goal) => seen with
            {
                Slots =
                [
                    .. seen.Slots.Select((here, slot) => (ImmutableArray<InstanceView>)
                        [.. here.Select(instance => ended.Contains(instance.Id)
                            ? instance with { From = goal.Slots[slot].Launch }
                            : instance)]),
                ],
            },
        };
    }

    private static int SlotOf(InstanceSnapshot seen, string instance) =>
        Enumerable.Range(0, seen.Slots.Length).FirstOrDefault(slot => seen.OnlyOf(slot)?.Id == instance, -1);
}
