using System.Text.Json.Serialization;

namespace Quorum.Models.Ecs;

internal enum EcsServiceStatus { Active, Draining, Inactive }

internal enum EcsRolloutState { InProgress, Completed, Failed }

/// <summary>Bounds and breaker of a service's deployments.</summary>
/// <param name="MinimumHealthyPercent">Of the desired count, rounded up.</param>
/// <param name="MaximumPercent">Of the desired count, rounded down.</param>
/// <param name="Rollback">ECS would return to the last completed deployment by itself. Not modelled, so it must be false.</param>
internal sealed record EcsDeploymentConfiguration(int MinimumHealthyPercent, int MaximumPercent, bool CircuitBreaker, bool Rollback)
{
    public static readonly EcsDeploymentConfiguration Default = new(100, 200, false, false);

    public int MinimumTasks(int desired) => (int)Math.Ceiling(desired * MinimumHealthyPercent / 100.0);

    public int MaximumTasks(int desired) => (int)Math.Floor(desired * MaximumPercent / 100.0);

    /// <summary>Failed tasks that trip the breaker: half of the desired count, at least 3, at most 200.</summary>
    public static int BreakerThreshold(int desired) => Math.Clamp((int)Math.Ceiling(desired * 0.5), 3, 200);
}

/// <summary>What CreateService is given, with the changes by UpdateService.</summary>
internal sealed record EcsServiceSpec
{
    public required string Name { get; init; }

    /// <summary>Family, family:revision or ARN.</summary>
    public required string TaskDefinition { get; init; }

    public required int DesiredCount { get; init; }

    public EcsDeploymentConfiguration Configuration { get; init; } = EcsDeploymentConfiguration.Default;

    public IReadOnlyList<EcsPlacementConstraint> Constraints { get; init; } = [];

    /// <summary>Each task gets a machine of its own, which the cluster does not list.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool OnFargate { get; init; }

    /// <summary>The rest of the request as the caller's wire knows it; the model only keeps it.</summary>
    public string? Document { get; init; }
}

/// <summary>What UpdateService is given; null leaves a thing as it is.</summary>
internal sealed record EcsServiceUpdate
{
    public int? DesiredCount { get; init; }

    public string? TaskDefinition { get; init; }

    public EcsDeploymentConfiguration? Configuration { get; init; }

    public IReadOnlyList<EcsPlacementConstraint>? Constraints { get; init; }

    public bool ForceNewDeployment { get; init; }

    public string? Document { get; init; }
}

internal sealed record EcsServiceEvent(string Id, DateTimeOffset CreatedAt, string Message);

/// <summary>
/// One deployment of a service. The first of <see cref="EcsService.Deployments"/> is PRIMARY, the others are ACTIVE (draining).
/// </summary>
internal sealed class EcsDeployment
{
    /// <summary><c>ecs-svc/…</c>.</summary>
    public required string Id { get; init; }

    [JsonPropertyName("Definition")] public required string DefinitionArn { get; init; }

    public required DateTimeOffset CreatedAt { get; init; }

    /// <summary>ARN of the service revision that it runs.</summary>
    public required string RevisionArn { get; init; }

    /// <summary>ARN as ListServiceDeployments has it.</summary>
    public string? RecordArn { get; init; }

    [JsonInclude] public DateTimeOffset UpdatedAt { get; internal set; }

    [JsonInclude] public EcsRolloutState RolloutState { get; internal set; }

    [JsonInclude] public string RolloutReason { get; internal set; } = "";

    [JsonInclude] public int DesiredCount { get; internal set; }

    /// <summary>Consecutive tasks that failed; a healthy one sets it to 0.</summary>
    [JsonInclude] public int FailedTasks { get; internal set; }

    [JsonIgnore] public EcsTaskDefinition Definition { get; internal set; } = null!;

    [JsonIgnore] public int Running { get; internal set; }

    [JsonIgnore] public int Pending { get; internal set; }
}

/// <summary>A service and its deployments.</summary>
internal sealed class EcsService
{
    public const int MaxEvents = 100;

    public required string Arn { get; init; }

    [JsonInclude] public required EcsServiceSpec Spec { get; set; }

    public required DateTimeOffset CreatedAt { get; init; }

    [JsonInclude] public EcsServiceStatus Status { get; internal set; }

    /// <summary>PRIMARY first.</summary>
    public List<EcsDeployment> Deployments { get; init; } = [];

    /// <summary>Newest first, at most <see cref="MaxEvents"/>.</summary>
    public List<EcsServiceEvent> Events { get; init; } = [];

    [JsonIgnore] public EcsCluster Cluster { get; internal set; } = null!;

    /// <summary>Its tasks that are not STOPPED.</summary>
    [JsonIgnore] public List<EcsTask> Tasks { get; } = [];

    public string Name => Spec.Name;

    public int DesiredCount => Spec.DesiredCount;

    public EcsDeployment Primary => Deployments[0];

    [JsonIgnore] public int Running { get; internal set; }

    [JsonIgnore] public int PendingTasks { get; internal set; }

    internal bool KickScheduled { get; set; }

    internal bool Steady { get; set; }

    /// <summary>Tasks in a row that never reached RUNNING: ECS slows down.</summary>
    internal int StartFailures { get; set; }

    internal TimeSpan NotBefore { get; set; }
}
