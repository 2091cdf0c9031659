using System.Text.Json.Serialization;

namespace Quorum.Models.Ecs;

/// <summary>Life of a task, in order; names are the wire's in upper case.</summary>
internal enum EcsTaskStatus { Provisioning, Pending, Activating, Running, Deactivating, Stopping, Deprovisioning, Stopped }

internal enum EcsHealth { Unknown, Healthy, Unhealthy }

/// <summary>Why a task stopped, as on the wire.</summary>
internal enum EcsStopCode { TaskFailedToStart, EssentialContainerExited, UserInitiated, ServiceSchedulerInitiated, TerminationNotice }

/// <summary>One task: its place, its state and how it ended.</summary>
internal sealed class EcsTask
{
    public static readonly TimeSpan DefaultStopTimeout = TimeSpan.FromSeconds(30);

    public required string Arn { get; init; }

    [JsonPropertyName("Definition")] public required string DefinitionArn { get; init; }

    public required string InstanceArn { get; init; }

    /// <summary>Of its instance, which a stopped task may outlive.</summary>
    public required EcsInstanceSpec InstanceSpec { get; init; }

    /// <summary>Id of the deployment that started it, or what the caller of StartTask said.</summary>
    public required string StartedBy { get; init; }

    /// <summary><c>service:es-a1</c>, or <c>family:…</c> outside services.</summary>
    public required string Group { get; init; }

    public required DateTimeOffset CreatedAt { get; init; }

    [JsonInclude] public EcsTaskStatus LastStatus { get; internal set; } = EcsTaskStatus.Provisioning;

    /// <summary>Running or Stopped.</summary>
    [JsonInclude] public EcsTaskStatus DesiredStatus { get; internal set; } = EcsTaskStatus.Running;

    [JsonInclude] public EcsHealth Health { get; internal set; }

    [JsonInclude] public EcsStopCode? StopCode { get; internal set; }

    [JsonInclude] public string? StoppedReason { get; internal set; }

    /// <summary>Exit code of the essential container; null while it lives or when it was never created.</summary>
    [JsonInclude] public int? ExitCode { get; internal set; }

    /// <summary>The container's reason, e.g. <c>CannotPullContainerError: …</c>, <c>OutOfMemoryError: …</c>.</summary>
    [JsonInclude] public string? ContainerReason { get; internal set; }

    /// <summary><c>sha256:…</c> of the image as pulled; empty when unknown.</summary>
    [JsonInclude] public string ImageDigest { get; internal set; } = "";

    [JsonInclude] public DateTimeOffset? PullStartedAt { get; internal set; }

    [JsonInclude] public DateTimeOffset? PullStoppedAt { get; internal set; }

    [JsonInclude] public DateTimeOffset? StartedAt { get; internal set; }

    [JsonInclude] public DateTimeOffset? StoppingAt { get; internal set; }

    [JsonInclude] public DateTimeOffset? ExecutionStoppedAt { get; internal set; }

    [JsonInclude] public DateTimeOffset? StoppedAt { get; internal set; }

    [JsonInclude] public long Version { get; internal set; } = 1;

    /// <summary>It was healthy once; a failure afterwards is not a failed deployment.</summary>
    [JsonInclude] public bool WasHealthy { get; internal set; }

    [JsonIgnore] public EcsTaskDefinition Definition { get; internal set; } = null!;

    [JsonIgnore] public EcsInstance Instance { get; internal set; } = null!;

    /// <summary>Null when there is none, and when the service of a stopped task is gone.</summary>
    [JsonIgnore] public EcsService? Service { get; internal set; }

    public EcsCluster Cluster => Instance.Cluster;

    public string Id => Arn[(Arn.LastIndexOf('/') + 1)..];

    /// <summary>It takes part in its service: not asked to stop.</summary>
    public bool Live => DesiredStatus == EcsTaskStatus.Running;

    /// <summary>The definition's stop timeout, or the agent's default.</summary>
    public TimeSpan StopTimeout => Definition.Main.StopTimeout ?? DefaultStopTimeout;

    /// <summary>The agent has given it the machine's resources.</summary>
    internal bool HoldsHost { get; set; }

    /// <summary>The runtime was told to start it and has not said that it ended.</summary>
    internal bool InRuntime { get; set; }

    internal IDisposable? Pending { get; set; }

    internal EcsDeployment? Deployment { get; set; }
}
