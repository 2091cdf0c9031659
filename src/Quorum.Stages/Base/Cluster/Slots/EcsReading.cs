using Amazon.ECS;
using Amazon.ECS.Model;
using Quorum.Rollout;
using Quorum.Rollout.Observing;
using EcsTask = Amazon.ECS.Model.Task;

namespace Quorum.Base.Cluster.Slots;

/// <summary>Turns ECS's description of one slot into a <see cref="SlotService"/>.</summary>
internal static class EcsReading
{
    private const string HealthCheckMark = "health check";

    public static SlotService Of(Service? service, IEnumerable<EcsTask> tasks, ElasticsearchVersion version, bool instanceReady)
    {
        if (service is not { Status: "ACTIVE" }) return SlotService.Absent with { InstanceReady = instanceReady };
        var deployment = service.Deployments?.Find(each => each.Status == "PRIMARY");
        var live = tasks.Where(task => task.LastStatus != "STOPPED").ToList();
        var stopped = tasks.Where(task => task.LastStatus == "STOPPED");
        var stops = stopped.Where(IsDeliberate).ToList();
        var failures = stopped.Where(task => !IsDeliberate(task)).ToList();

        // ECS counts a container that starts and exits only when its health check failed. Count it anyway: it may be a crash loop.
        var ended = failures.Count(task => task.TaskDefinitionArn == service.TaskDefinition && task.CreatedAt >= deployment?.CreatedAt);
        return new SlotService
        {
            Exists = true,
            TaskDefinition = service.TaskDefinition,
            Version = version,
            Desired = service.DesiredCount ?? 0,
            Deployment = deployment?.Id,
            Rollout = deployment?.RolloutState?.Value switch
            {
                "FAILED" => RolloutState.Failed,
                "COMPLETED" => RolloutState.Completed,
                _ => RolloutState.InProgress,
            },
            DeploymentStarted = Time(deployment?.CreatedAt) ?? DateTimeOffset.MinValue,
            FailedTasks = Math.Max(deployment?.FailedTasks ?? 0, ended),
            LiveTasks = live.Count,
            Task = Latest(live, task => task.CreatedAt) is { } newest ? View(newest) : null,
            LastStop = LastEnded(stops),
            LastKilled = LastEnded(stops.Where(task => Container(task)?.ExitCode == StopView.Killed)),
            LastFailure = LastEnded(failures),
            InstanceReady = instanceReady,
        };
    }

    private static bool IsDeliberate(EcsTask task) =>
        task.StopCode?.Value == TaskStopCode.UserInitiated.Value
        || (
            task.StopCode?.Value == TaskStopCode.ServiceSchedulerInitiated.Value
            && task.StoppedReason?.Contains(HealthCheckMark, StringComparison.OrdinalIgnoreCase) != true);

    private static TaskView View(EcsTask task) => new(
        task.TaskArn,
        task.TaskDefinitionArn,
        Container(task)?.ImageDigest ?? "",
        task.DesiredStatus == "STOPPED" || task.LastStatus is "DEACTIVATING" or "STOPPING" or "DEPROVISIONING" ? TaskPhase.Stopping
            : task.LastStatus == "RUNNING" ? TaskPhase.Running
            : TaskPhase.Starting,
        task.HealthStatus?.Value switch { "HEALTHY" => TaskHealth.Healthy, "UNHEALTHY" => TaskHealth.Unhealthy, _ => TaskHealth.Unknown },
        Time(task.StartedAt),
        Time(task.StoppingAt));

    private static EcsTask? Latest(IEnumerable<EcsTask> tasks, Func<EcsTask, DateTime?> timeOf) =>
        tasks.Aggregate((EcsTask?)null, (latest, task) => latest is null || timeOf(task) > timeOf(latest) ? task : latest);

    private static StopView? LastEnded(IEnumerable<EcsTask> tasks) =>
        Latest(tasks, task => task.StoppedAt) is { } last ? Ended(last) : null;

    private static StopView Ended(EcsTask task)
    {
        var (stopping, stopped) = (Time(task.StoppingAt), Time(task.ExecutionStoppedAt) ?? Time(task.StoppedAt));
        var container = Container(task);
        var reason = string.Join("; ", new[] { task.StoppedReason, container?.Reason }.Where(text => text is { Length: > 0 }));
        return new StopView(
            task.TaskArn, task.TaskDefinitionArn, container?.ExitCode, Time(task.StoppedAt) ?? DateTimeOffset.MinValue,
            stopped - stopping, reason);
    }

    private static Container? Container(EcsTask task) =>
        task.Containers?.Find(container => container.Name == TaskDefinitionSpec.ContainerName);

    private static DateTimeOffset? Time(DateTime? time) => time is { } given ? new DateTimeOffset(given.ToUniversalTime()) : null;
}
