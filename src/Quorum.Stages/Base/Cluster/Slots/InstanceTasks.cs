using Amazon.ECS;
using Amazon.ECS.Model;
using Quorum.Base.Clients.Access;
using Quorum.Base.Clients.Aws;
using Quorum.Foundation;
using EcsTask = Amazon.ECS.Model.Task;

namespace Quorum.Base.Cluster.Slots;

internal enum InstanceTaskEnd
{
    Done,

    /// <summary>It did not start, did not end in time, or ended with an error.</summary>
    Failed,

    /// <summary>The instance is away or has no room.</summary>
    NotTaken,
}

/// <param name="Instance">ARN of the container instance.</param>
/// <param name="Reason">In ECS's words; empty when it is done.</param>
internal sealed record InstanceTask(string Instance, InstanceTaskEnd End, string Reason = "");

/// <summary>Runs a task once on each of some container instances, outside any service.</summary>
internal sealed class InstanceTasks(IAmazonECS ecs, string cluster, IClock clock)
{
    /// <summary>ECS's own limit.</summary>
    private const int InstancesPerCall = 10;

    private readonly EcsClusterReader _cluster = new(ecs, cluster);

    /// <summary>Completes "waiting for".</summary>
    internal string What { get; init; } = "tasks on the slots' instances";

    /// <param name="revision">ARN of a task definition whose container ends by itself.</param>
    /// <param name="instances">ARNs.</param>
    public async Task<IReadOnlyList<InstanceTask>> RunAsync(
        string revision, IEnumerable<string> instances, TimeSpan limit, CancellationToken cancellation)
    {
        var (started, notTaken) = (new List<string>(), new List<InstanceTask>());
        foreach (var some in instances.Chunk(InstancesPerCall))
        {
            var request = new StartTaskRequest { Cluster = cluster, TaskDefinition = revision, ContainerInstances = [.. some] };
            var answer = await AwsFailures.Classify("ecs:StartTask", () => ecs.StartTaskAsync(request, cancellation), cancellation);
            started.AddRange((answer.Tasks ?? []).Select(task => task.TaskArn));
            notTaken.AddRange(
                (answer.Failures ?? []).Select(failure => new InstanceTask(failure.Arn, InstanceTaskEnd.NotTaken, failure.Reason)));
        }
        IReadOnlyCollection<EcsTask> seen = [];
        await new Wait(What, limit, new PollPace().Next, clock).UntilAsync(
            async () => (seen = await _cluster.TasksAsync(started, cancellation)).Count(HasStopped) == started.Count, cancellation);
        return [.. notTaken, .. seen.Select(task => Of(task, limit))];
    }

    private static bool HasStopped(EcsTask task) => task.LastStatus == DesiredStatus.STOPPED.Value;

    private static InstanceTask Of(EcsTask task, TimeSpan limit)
    {
        var container = task.Containers[0];
        if (container.ExitCode == 0) return new(task.ContainerInstanceArn, InstanceTaskEnd.Done);
        if (!HasStopped(task)) return new(task.ContainerInstanceArn, InstanceTaskEnd.Failed, $"not done after {Durations.Text(limit)}");
        // An instance that goes takes its tasks along, and those have no exit code.
        var failed = container.ExitCode is not null || task.StopCode == TaskStopCode.TaskFailedToStart;
        return new(
            task.ContainerInstanceArn, failed ? InstanceTaskEnd.Failed : InstanceTaskEnd.NotTaken,
            container.Reason ?? task.StoppedReason ?? $"exit code {container.ExitCode}");
    }
}
