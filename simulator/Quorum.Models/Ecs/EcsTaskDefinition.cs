using System.Text.Json.Serialization;

namespace Quorum.Models.Ecs;

/// <summary>
/// One container of a task definition: what scheduling and launching need. The rest stays in <see cref="EcsTaskDefinitionSpec.Document"/>.
/// </summary>
internal sealed record EcsContainerSpec
{
    public required string Name { get; init; }

    public required string Image { get; init; }

    public bool Essential { get; init; } = true;

    /// <summary>CPU units (1024 = one vCPU).</summary>
    public int Cpu { get; init; }

    /// <summary>Hard limit in MiB; 0 = none.</summary>
    public int Memory { get; init; }

    /// <summary>Soft limit in MiB; 0 = none.</summary>
    public int MemoryReservation { get; init; }

    /// <summary>TCP ports taken on the instance.</summary>
    public IReadOnlyList<int> HostPorts { get; init; } = [];

    public IReadOnlyDictionary<string, string> Environment { get; init; } = new Dictionary<string, string>();

    /// <summary>Variable name → <c>valueFrom</c>: an SSM parameter's name or ARN.</summary>
    public IReadOnlyDictionary<string, string> Secrets { get; init; } = new Dictionary<string, string>();

    public IReadOnlyList<string> Command { get; init; } = [];

    public IReadOnlyList<string> EntryPoint { get; init; } = [];

    public IReadOnlyList<LaunchUlimit> Ulimits { get; init; } = [];

    /// <summary>As the engine names them, e.g. <c>no-new-privileges</c>.</summary>
    public IReadOnlyList<string> SecurityOptions { get; init; } = [];

    /// <summary>Mount points on host volumes, with the volume's path on the instance.</summary>
    public IReadOnlyList<LaunchMount> Mounts { get; init; } = [];

    /// <summary>Null: the container's health stays UNKNOWN.</summary>
    public LaunchHealthCheck? HealthCheck { get; init; }

    /// <summary>Where the container's output goes; null when the task definition does not say.</summary>
    public LaunchLog? Log { get; init; }

    /// <summary>Null = the agent's default.</summary>
    public TimeSpan? StopTimeout { get; init; }

    /// <summary>ECS's defaults around any command.</summary>
    public static readonly LaunchHealthCheck DefaultHealthCheck =
        new(["CMD-SHELL", "true"], TimeSpan.FromSeconds(30), TimeSpan.FromSeconds(5), 3, TimeSpan.Zero);
}

/// <summary>What <see cref="EcsModel.RegisterTaskDefinition"/> is given.</summary>
internal sealed record EcsTaskDefinitionSpec
{
    public required string Family { get; init; }

    public required IReadOnlyList<EcsContainerSpec> Containers { get; init; }

    /// <summary>Task-level CPU units; null = the sum of the containers'.</summary>
    public int? Cpu { get; init; }

    /// <summary>Task-level memory in MiB; null = the sum of the containers'.</summary>
    public int? Memory { get; init; }

    public string NetworkMode { get; init; } = "bridge";

    public IReadOnlyList<EcsPlacementConstraint> PlacementConstraints { get; init; } = [];

    /// <summary><c>X86_64</c>, <c>ARM64</c> or null.</summary>
    public string? CpuArchitecture { get; init; }

    /// <summary>The whole definition as the caller's wire knows it; the model only keeps it. Null in a rehearsal.</summary>
    public string? Document { get; init; }
}

/// <summary>One revision of a family.</summary>
internal sealed record EcsTaskDefinition(string Arn, int Revision, EcsTaskDefinitionSpec Spec, DateTimeOffset RegisteredAt)
{
    public string Family => Spec.Family;

    /// <summary>Deregistered: services that have it go on, and nothing else can be given it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsInactive { get; set; }

    /// <summary>CPU units a task reserves on its instance.</summary>
    public int Cpu { get; } = Spec.Cpu ?? Spec.Containers.Sum(c => c.Cpu);

    /// <summary>MiB a task reserves on its instance.</summary>
    public int Memory { get; } = Spec.Memory ?? Spec.Containers.Sum(c => c.MemoryReservation > 0 ? c.MemoryReservation : c.Memory);

    /// <summary>Host ports a task takes.</summary>
    [JsonIgnore] public int[] Ports { get; } = [.. Spec.Containers.SelectMany(c => c.HostPorts).Distinct()];

    /// <summary>ECS does not say which of the two <c>no-new-privileges</c> needs, if any. The model assumes the worst.</summary>
    [JsonIgnore]
    public string[] RequiredAttributes { get; } = Spec.Containers.Any(c => c.SecurityOptions.Count > 0)
        ? [EcsInstance.Capability + "selinux", EcsInstance.Capability + "apparmor"]
        : [];

    /// <summary>The essential container, which the runtime runs.</summary>
    public EcsContainerSpec Main { get; } = Spec.Containers.First(c => c.Essential);

    public bool HasHealthCheck { get; } = Spec.Containers.Any(c => c is { HealthCheck: not null, Essential: true });

    public override string ToString() => $"{Family}:{Revision}";
}
