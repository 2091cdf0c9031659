using System.Text.Json.Serialization;

namespace Quorum.Models.Ecs;

/// <summary>A cluster and everything in it. Iteration order is the order of creation, so that runs repeat.</summary>
internal sealed record EcsCluster(string Arn, string Name, DateTimeOffset CreatedAt)
{
    /// <summary>The tags that calls of the API have set, or null if there are none.</summary>
    public Dictionary<string, string>? Tags { get; set; }

    [JsonIgnore] public List<EcsInstance> Instances { get; } = [];

    [JsonIgnore] public List<EcsService> Services { get; } = [];

    /// <summary>All tasks by ARN, stopped ones included while they are kept.</summary>
    [JsonIgnore] public Dictionary<string, EcsTask> Tasks { get; } = new(StringComparer.Ordinal);
}

internal enum EcsInstanceStatus { Active, Draining, Inactive }

/// <summary>What registers as a container instance.</summary>
internal sealed record EcsInstanceSpec
{
    /// <summary><c>i-…</c>.</summary>
    public required string Ec2InstanceId { get; init; }

    /// <summary>CPU units.</summary>
    public required int Cpu { get; init; }

    /// <summary>MiB left to tasks.</summary>
    public required int Memory { get; init; }

    /// <summary>E.g. <c>quorum.slot</c>, <c>ecs.availability-zone</c>.</summary>
    public required IReadOnlyDictionary<string, string> Attributes { get; init; }

    /// <summary>Private IPv4 address; tasks in host networking answer on it.</summary>
    public string Address { get; init; } = "";

    public string VolumeId { get; init; } = "";

    /// <summary>Folder of the data volume; null in pure simulation.</summary>
    public string? VolumePath { get; init; }
}

/// <summary>A container instance as the control plane and its agent see it.</summary>
internal sealed class EcsInstance
{
    /// <summary>Ports the agent and the engine keep for themselves.</summary>
    public static readonly IReadOnlyList<int> ReservedPorts = [22, 2375, 2376, 51678, 51679];

    public const string SlotAttribute = "quorum.slot", ZoneAttribute = "ecs.availability-zone",
        ArchitectureAttribute = "ecs.cpu-architecture";

    public const string Capability = "com.amazonaws.ecs.capability.";

    /// <summary>The capabilities of an instance without this one are not known, as in kept state, and it takes any task.</summary>
    public const string AnyAgentsCapability = Capability + "logging-driver.json-file";

    public required string Arn { get; init; }

    public required EcsInstanceSpec Spec { get; init; }

    public required DateTimeOffset RegisteredAt { get; init; }

    [JsonInclude] public EcsInstanceStatus Status { get; internal set; }

    [JsonInclude] public bool AgentConnected { get; internal set; } = true;

    [JsonInclude] public long Version { get; internal set; } = 1;

    /// <summary>The machine is gone; the control plane has yet to notice.</summary>
    [JsonInclude] internal bool Terminated { get; set; }

    /// <summary>The agent lost its connection while the machine ran. ECS does not deregister such an instance when it ends.</summary>
    [JsonIgnore] public bool AgentLost { get; internal set; }

    [JsonIgnore] public EcsCluster Cluster { get; internal set; } = null!;

    /// <summary>Tasks here that are not STOPPED.</summary>
    [JsonIgnore] public List<EcsTask> Tasks { get; } = [];

    public string Slot => Spec.Attributes.GetValueOrDefault(SlotAttribute, "");

    public string Zone => Spec.Attributes.GetValueOrDefault(ZoneAttribute, "");

    /// <summary>It is the machine of one task on Fargate.</summary>
    [JsonIgnore] public bool IsFargate => Spec.Ec2InstanceId.Length == 0;

    public bool Placeable => Status == EcsInstanceStatus.Active && AgentConnected;

    /// <summary>Resources as the scheduler counts them: a task on its way to STOPPED counts as gone.</summary>
    public (int Cpu, int Memory) Remaining()
    {
        var (cpu, memory) = (Spec.Cpu, Spec.Memory);
        foreach (var task in Tasks)
        {
            if (!task.Live) continue;
            cpu -= task.Definition.Cpu;
            memory -= task.Definition.Memory;
        }
        return (cpu, memory);
    }

    /// <summary>Whether the scheduler sees these host ports as free.</summary>
    public bool PortsFree(int[] ports)
    {
        foreach (var port in ports) if (ReservedPorts.Contains(port)) return false;
        foreach (var task in Tasks) if (task.Live && Overlap(task.Definition.Ports, ports)) return false;
        return true;
    }

    /// <summary>Whether the machine itself has room: every task that the agent holds and that is not STOPPED counts.</summary>
    internal bool HostHasRoom(EcsTask candidate)
    {
        int cpu = Spec.Cpu - candidate.Definition.Cpu, memory = Spec.Memory - candidate.Definition.Memory;
        foreach (var task in Tasks)
        {
            if (task == candidate || !task.HoldsHost) continue;
            cpu -= task.Definition.Cpu;
            memory -= task.Definition.Memory;
            if (Overlap(task.Definition.Ports, candidate.Definition.Ports)) return false;
        }
        return cpu >= 0 && memory >= 0;
    }

    private static bool Overlap(int[] some, int[] others)
    {
        foreach (var port in some) if (Array.IndexOf(others, port) >= 0) return true;
        return false;
    }
}
