using Amazon.ECS.Model;
using Quorum.Aws;
using Quorum.Foundation;
using Quorum.Logs;
using Quorum.Rollout;

namespace Quorum.Roll;

/// <summary>
/// Finds out why a slot does not start. ECS tells an exit code, or that some attribute is missing, and no more. Best effort: a roll never
/// fails because an explanation cannot be read.
/// </summary>
internal sealed class FailedStarts(EcsClusterReader cluster, SlotLogs logs, IClock clock)
{
    private const int Terminated = 143;
    private const string Requirements = "met all of its requirements.";

    /// <summary>A task's last lines may reach CloudWatch Logs after ECS has told its end.</summary>
    private static readonly TimeSpan LogIsWhole = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan FirstWait = TimeSpan.FromSeconds(3), Pause = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, (string? Cause, bool IsFinal)> _byTask = new(StringComparer.Ordinal);

    public async Task<SlotService> ExplainAsync(Service service, SlotService view, CancellationToken cancellation)
    {
        if (view is { Desired: > 0, LiveTasks: 0 } && PlacementEvent(service, view) is { } said)
            return view with { Unplaced = await AwsFailures.OrElse(_ => null, () => MissingAsync(service, cancellation)) ?? said };
        // A process that is killed has no last words.
        if (view.LastFailure is not { ExitCode: not (null or 0 or Terminated or StopView.Killed) } failure
            || failure.StoppedAt < view.DeploymentStarted) return view;
        return await CauseAsync(service.ServiceName, failure, cancellation) is { } cause
            ? view with { LastFailure = failure with { Reason = cause } }
            : view;
    }

    /// <returns>What ECS said of its last try, if that ended without a task.</returns>
    private static string? PlacementEvent(Service service, SlotService view)
    {
        var last = service.Events?.Where(each => each.Message.Contains("unable to place a task", StringComparison.Ordinal))
            .MaxBy(each => each.CreatedAt);
        if (last?.CreatedAt?.ToUniversalTime() is not { } at || at < view.DeploymentStarted || at < view.LastFailure?.StoppedAt)
            return null;
        return last.Message.Split(Requirements)[^1].Split("For more information")[0].Trim(' ', '.');
    }

    private async Task<string?> MissingAsync(Service service, CancellationToken cancellation)
    {
        var instance = (await cluster.InstancesAsync(cancellation))
            .FirstOrDefault(each => each.Status == "ACTIVE" && EcsClusterReader.SlotOf(each) == service.ServiceName);
        if (instance is null) return "the slot has no ACTIVE instance";
        var required = (await cluster.DefinitionAsync(service.TaskDefinition, cancellation))?.RequiresAttributes ?? [];
        var missing = required.Select(each => each.Name).Except(instance.Attributes.Select(each => each.Name)).ToList();
        return missing.Count == 0 ? null : $"the agent of {instance.Ec2InstanceId} has not registered {string.Join(", ", missing)}";
    }

    private async Task<string?> CauseAsync(string slot, StopView failure, CancellationToken cancellation)
    {
        var stream = $"{slot}/{TaskDefinitionSpec.ContainerName}/{failure.TaskArn.Split('/')[^1]}";
        // The roll may turn back as soon as it hears of this task, so the first time is worth a short wait.
        var limit = _byTask.TryGetValue(failure.TaskArn, out var known) ? TimeSpan.Zero : FirstWait;
        if (known.IsFinal) return known.Cause;
        await foreach (var _ in new Wait($"the last log lines of {slot}", limit, Pause, clock).LooksAsync(cancellation))
        {
            var isWhole = clock.Now - failure.StoppedAt > LogIsWhole;
            var lines = await AwsFailures.OrElse<IReadOnlyList<string>>(_ => [], () => logs.TailAsync(stream, cancellation));
            _byTask[failure.TaskArn] = known = (LastWords.Cause(lines) ?? known.Cause, isWhole);
            if (known.Cause is not null || isWhole) break;
        }
        return known.Cause;
    }
}
