using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.LocalCloud.Foundation;
using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Ecs;

/// <summary>The things of ECS as its answers show them.</summary>
internal static class EcsAnswers
{
    public static object Instance(EcsInstance instance)
    {
        var (cpu, memory) = instance.Remaining();
        var taken = EcsInstance.ReservedPorts.Concat(instance.Tasks.Where(t => t.Live).SelectMany(t => t.Definition.Ports)).Distinct();
        return new
        {
            containerInstanceArn = instance.Arn,
            ec2InstanceId = instance.Spec.Ec2InstanceId,
            version = instance.Version,
            versionInfo = new { agentVersion = "1.99.0", agentHash = "00000000", dockerVersion = "DockerVersion: 25.0.0" },
            registeredResources = Resources(instance.Spec.Cpu, instance.Spec.Memory, EcsInstance.ReservedPorts),
            remainingResources = Resources(cpu, memory, taken),
            status = instance.Status,
            agentConnected = instance.AgentConnected,
            runningTasksCount = instance.Tasks.Count(t => t.LastStatus == EcsTaskStatus.Running),
            pendingTasksCount = instance.Tasks.Count(t => t.LastStatus < EcsTaskStatus.Running),
            attributes = instance.Spec.Attributes.Select(a => new { name = a.Key, value = a.Value }),
            registeredAt = instance.RegisteredAt,
        };
    }

    /// <summary>The request with what ECS adds.</summary>
    public static JsonObject Definition(EcsTaskDefinition definition) => Merged(definition.Spec.Document, new
    {
        taskDefinitionArn = definition.Arn,
        revision = definition.Revision,
        status = definition.IsInactive ? "INACTIVE" : "ACTIVE",
        registeredAt = definition.RegisteredAt,
        requiresAttributes = definition.RequiredAttributes.Select(name => new { name }),
        compatibilities = definition.Spec.NetworkMode == FargateRules.Network ? ["EC2", FargateRules.Name] : new[] { "EXTERNAL", "EC2" },
    });

    public static JsonNode? TagsOf(string? document) => JsonNode.Parse(document ?? "{}")!["tags"]?.DeepClone();

    public static JsonObject Service(EcsService service) => Merged(service.Spec.Document, new
    {
        serviceArn = service.Arn,
        serviceName = service.Name,
        clusterArn = service.Cluster.Arn,
        status = service.Status,
        desiredCount = service.DesiredCount,
        runningCount = service.Running,
        pendingCount = service.PendingTasks,
        launchType = LaunchType(service.Spec.OnFargate),
        schedulingStrategy = "REPLICA",
        taskDefinition = service.Primary.Definition.Arn,
        deploymentConfiguration = new
        {
            deploymentCircuitBreaker = new { enable = service.Spec.Configuration.CircuitBreaker, rollback = false },
            maximumPercent = service.Spec.Configuration.MaximumPercent,
            minimumHealthyPercent = service.Spec.Configuration.MinimumHealthyPercent,
            strategy = "ROLLING",
        },
        deployments = service.Deployments.Where(_ => service.Status != EcsServiceStatus.Inactive).Select(deployment => new
        {
            id = deployment.Id,
            status = deployment == service.Primary ? "PRIMARY" : "ACTIVE",
            taskDefinition = deployment.Definition.Arn,
            desiredCount = deployment.DesiredCount,
            pendingCount = deployment.Pending,
            runningCount = deployment.Running,
            failedTasks = deployment.FailedTasks,
            createdAt = deployment.CreatedAt,
            updatedAt = deployment.UpdatedAt,
            launchType = LaunchType(service.Spec.OnFargate),
            rolloutState = deployment.RolloutState,
            rolloutStateReason = deployment.RolloutReason,
        }),
        currentServiceDeployment = service.Primary.RecordArn,
        currentServiceRevisions = service.Deployments.Select(deployment => new { arn = deployment.RevisionArn }),
        events = service.Events.Select(e => new { id = e.Id, createdAt = e.CreatedAt, message = e.Message }),
        createdAt = service.CreatedAt,
        placementConstraints = service.Spec.Constraints.Select(c => new { type = c.Type, expression = c.Expression }),
        deploymentController = new { type = "ECS" },
    });

    public static object Task(EcsTask task) => new
    {
        taskArn = task.Arn,
        clusterArn = task.Cluster.Arn,
        taskDefinitionArn = task.Definition.Arn,
        containerInstanceArn = task.Instance.IsFargate ? null : task.InstanceArn,
        availabilityZone = task.Instance.Zone,
        group = task.Group,
        startedBy = task.StartedBy,
        launchType = LaunchType(task.Instance.IsFargate),
        connectivity = task.Instance.AgentConnected ? "CONNECTED" : "DISCONNECTED",
        cpu = $"{task.Definition.Cpu}",
        memory = $"{task.Definition.Memory}",
        lastStatus = task.LastStatus,
        desiredStatus = task.DesiredStatus,
        healthStatus = task.Health,
        stopCode = task.StopCode?.ToString(),
        stoppedReason = task.StoppedReason,
        createdAt = task.CreatedAt,
        pullStartedAt = task.PullStartedAt,
        pullStoppedAt = task.PullStoppedAt,
        startedAt = task.StartedAt,
        stoppingAt = task.StoppingAt,
        executionStoppedAt = task.ExecutionStoppedAt,
        stoppedAt = task.StoppedAt,
        version = task.Version,
        containers = task.Definition.Spec.Containers.Select(container => Container(task, container)),
    };

    private static object Container(EcsTask task, EcsContainerSpec container) => new
    {
        containerArn = $"{task.Arn.Replace(":task/", ":container/", StringComparison.Ordinal)}/{container.Name}",
        taskArn = task.Arn,
        name = container.Name,
        image = container.Image,
        imageDigest = task.ImageDigest.Length > 0 && container == task.Definition.Main ? task.ImageDigest : null,
        runtimeId = task.StartedAt is null ? null : task.Id,
        lastStatus = task.LastStatus < EcsTaskStatus.Running ? "PENDING"
            : task.LastStatus < EcsTaskStatus.Deprovisioning ? "RUNNING" : "STOPPED",
        networkInterfaces = task.Instance.IsFargate ? new[] { new { privateIpv4Address = task.InstanceSpec.Address } } : null,
        exitCode = task.ExitCode,
        reason = task.ContainerReason,
        healthStatus = container == task.Definition.Main ? task.Health : EcsHealth.Unknown,
        cpu = $"{container.Cpu}",
    };

    private static string LaunchType(bool onFargate) => onFargate ? FargateRules.Name : "EC2";

    private static object[] Resources(int cpu, int memory, IEnumerable<int> ports) =>
    [
        new { name = "CPU", type = "INTEGER", integerValue = cpu },
        new { name = "MEMORY", type = "INTEGER", integerValue = memory },
        new { name = "PORTS", type = "STRINGSET", integerValue = 0, stringSetValue = ports.Select(port => $"{port}") },
    ];

    /// <summary>What the caller once asked for, under what is so now. Tags are told only where they are asked for.</summary>
    private static JsonObject Merged(string? document, object now)
    {
        var answer = JsonNode.Parse(document ?? "{}")!.AsObject();
        answer.Remove("tags");
        foreach (var (name, value) in JsonSerializer.SerializeToNode(now, HostJson.Wire)!.AsObject()) answer[name] = value?.DeepClone();
        return answer;
    }
}
