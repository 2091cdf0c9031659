using System.Collections.Concurrent;
using Amazon.ECS.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Logs;
using Quorum.Foundation;
using Quorum.Rollout.Observing;

namespace Quorum.Base.Cluster.Slots;

/// <summary>
/// Finds out why a slot's task does not start, from the container's log and the instance's ECS attributes. ECS's own messages are too
/// vague, such as a bare exit code. A failure to find the cause does not stop the roll.
/// </summary>
internal sealed class FailedStarts(EcsClusterReader cluster, SlotLogs logs, IClock clock)
{
    private const int SigtermExitCode = 143;
    private const string RequirementsPhrase = "met all of its requirements.",
        NoInstanceReason = "the slot has no ACTIVE ECS container instance";

    /// <summary>The time allowed for a task's last lines to reach CloudWatch Logs after ECS reports that the task has stopped.</summary>
    private static readonly TimeSpan LogDeliveryTime = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan InitialLogWait = TimeSpan.FromSeconds(3), PollInterval = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, (string? Cause, bool IsFinal)> _causeByTask = new(StringComparer.Ordinal);

    public async Task<SlotService> ExplainAsync(Service service, SlotService view, CancellationToken cancellation)
    {
        var waitsForTask = view is { Desired: > 0, LiveTasks: 0 };
        var placementFailure = waitsForTask ? PlacementFailureReason(service, view) : null;
        if (placementFailure is not null)
        {
            var missing = await AwsFailures.OrElse(_ => null, () => FindMissingRequirementAsync(service, cancellation));

            // The slot's instance is gone, although a read a few seconds ago may have shown it as ready. Mark it as not ready, so that the
            // roll does not blame the new task definition for the failed start.
            if (missing == NoInstanceReason) view = view with { InstanceReady = false, ReadyInstance = null };
            return view with { Unplaced = missing ?? placementFailure };
        }

        if (view.LastFailure is not { } failure) return view;

        // A process that was killed had no chance to log a cause, so its log is not searched.
        if (failure.ExitCode is null or 0 or SigtermExitCode or StopView.Killed) return view;
        if (failure.StoppedAt < view.DeploymentStarted) return view;

        var cause = await CauseAsync(service.ServiceName, failure, cancellation);
        return cause is null ? view : view with { LastFailure = failure with { Reason = cause } };
    }

    /// <returns>The reason why ECS could not place a task in its latest attempt, or null if there was no such failure.</returns>
    private static string? PlacementFailureReason(Service service, SlotService view)
    {
        var last = service.Events?
            .Where(each => each.Message.Contains("unable to place a task", StringComparison.Ordinal))
            .MaxBy(each => each.CreatedAt);
        if (last?.CreatedAt is null) return null;

        var time = last.CreatedAt.Value.ToUniversalTime();
        if (time < view.DeploymentStarted || time < view.LastFailure?.StoppedAt) return null;

        var afterRequirements = last.Message.Split(RequirementsPhrase)[^1];
        return afterRequirements.Split("For more information")[0].Trim(' ', '.');
    }

    private async Task<string?> FindMissingRequirementAsync(Service service, CancellationToken cancellation)
    {
        var instances = await cluster.InstancesAsync(cancellation);
        var instance = instances.FirstOrDefault(
            each => each.Status == "ACTIVE" && EcsClusterReader.SlotOf(each) == service.ServiceName);
        if (instance is null) return NoInstanceReason;

        var definition = await cluster.DefinitionAsync(service.TaskDefinition, cancellation);
        var required = (definition?.RequiresAttributes ?? []).Select(each => each.Name);
        var missing = required.Except(instance.Attributes.Select(each => each.Name)).ToList();
        if (missing.Count == 0) return null;

        return $"the ECS agent of {instance.Ec2InstanceId} does not report support for {Words.List(missing)}, which the task requires";
    }

    private async Task<string?> CauseAsync(string slot, StopView failure, CancellationToken cancellation)
    {
        var stream = $"{slot}/{TaskDefinitionSpec.ContainerName}/{failure.TaskArn.Split('/')[^1]}";

        // When a failed task is first seen, wait briefly for its log to arrive. A rollback may start right after this call, and its message
        // should include the cause.
        var limit = _causeByTask.TryGetValue(failure.TaskArn, out var known) ? TimeSpan.Zero : InitialLogWait;
        if (known.IsFinal) return known.Cause;

        await foreach (var _ in new Wait($"the last log lines of {slot}", limit, PollInterval, clock).PollsAsync(cancellation))
        {
            var isComplete = clock.Now - failure.StoppedAt > LogDeliveryTime;
            var lines = await AwsFailures.OrElse<IReadOnlyList<string>>(
                _ => [], () => logs.TailAsync(stream, cancellation));
            known = (ExitLog.Cause(lines) ?? known.Cause, isComplete);
            _causeByTask[failure.TaskArn] = known;
            if (known.Cause is not null || isComplete) break;
        }
        return known.Cause;
    }
}
