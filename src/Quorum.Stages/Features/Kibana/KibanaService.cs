using Amazon.ECS;
using Amazon.ECS.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Infra.Kibana;
using EcsTask = Amazon.ECS.Model.Task;
using Task = System.Threading.Tasks.Task;

namespace Quorum.Features.Kibana;

/// <summary>Starts and stops Kibana's ECS service, and waits for it. Each step can be repeated.</summary>
internal sealed class KibanaService(IAmazonECS ecs, string cluster, IClock clock)
{
    /// <summary>
    /// Quorum stops waiting for Kibana after this many tasks have failed. Quorum counts the failures itself, because the ECS circuit
    /// breaker, which has the same limit, works only while an ECS deployment is in progress.
    /// </summary>
    private const int MaxFailedTasks = 3;

    /// <summary>
    /// How long Kibana may take to start, and the grace period of its health check. Migrating many saved objects takes a long time, during
    /// which ECS must not stop the task as unhealthy.
    /// </summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(30);

    private static readonly TimeSpan StopTimeout = TimeSpan.FromMinutes(10);

    private static readonly Func<int, TimeSpan> Backoff =
        Wait.ExponentialBackoff(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(5));

    private readonly EcsClusterReader _reader = new(ecs, cluster);

    public static Advice LogsAdvice => Advice.Logs.With("--logs-of", KibanaComponent.Name);

    public Task<KibanaState> ReadAsync(CancellationToken cancellation) => AwsFailures.Explain(
        "Kibana's service could not be read", "ecs:Describe*, ecs:List*",
        () => KibanaState.ReadAsync(_reader, cancellation));

    /// <summary>
    /// Deploys a task definition revision of Kibana. Waits until the new task is healthy and all old tasks have stopped. The old task
    /// serves requests while the new task starts.
    /// </summary>
    /// <param name="whenHealthy">Called when the new task passes its container health check. The load balancer's check may still be
    /// pending, in which case the old task is still running.</param>
    /// <exception cref="StageException">The new task does not become healthy.</exception>
    public async Task RunAsync(string revision, KibanaOutputs outputs, CancellationToken cancellation, Func<Task>? whenHealthy = null)
    {
        var current = await ReadAsync(cancellation);
        var earlierStoppedArns = current.Tasks.Except(current.LiveTasks).Select(task => task.TaskArn).ToHashSet();
        var oldSubnetTaskArns = current.HasSubnetsOf(outputs) ? [] : current.LiveTasks.Select(task => task.TaskArn).ToHashSet();
        if (current.Service is null)
            await ChangeAsync(() => ecs.CreateServiceAsync(CreateRequest(revision, outputs), cancellation), cancellation);
        else
            await SwitchRevisionAsync(revision, outputs, current, cancellation);

        await foreach (var _ in new Wait("Kibana to be healthy", StartTimeout, Backoff, clock).PollsAsync(cancellation))
        {
            current = await ReadAsync(cancellation);
            if (current.HealthyTask is { } healthy && IsWanted(healthy) && whenHealthy is not null) await whenHealthy();
            if (current.HealthyTask is not null && current.LiveTasks.All(IsWanted)) return;

            var stopped = current.Tasks.Except(current.LiveTasks);
            var failedCount = stopped.Count(
                task => task.TaskDefinitionArn == revision && !earlierStoppedArns.Contains(task.TaskArn));
            if (failedCount >= MaxFailedTasks || (failedCount > 0 && current.HasRolloutFailed)) break;
        }

        throw new StageException(
            $"Kibana does not start: {current}. Elasticsearch is not affected.",
            $"find the cause with {LogsAdvice}; then run {Advice.Rerun}");

        // When the subnets change, ECS replaces a task even if its revision is the same.
        bool IsWanted(EcsTask task) => task.TaskDefinitionArn == revision && !oldSubnetTaskArns.Contains(task.TaskArn);
    }

    /// <summary>Stops the service, and waits until every task has stopped.</summary>
    /// <exception cref="StageException">A task does not stop.</exception>
    public async Task StopAsync(CancellationToken cancellation)
    {
        var before = await ReadAsync(cancellation);
        if (before.Service is not null) await UpdateAsync(new() { DesiredCount = 0 }, cancellation);

        if (!await WaitUntilAsync("Kibana's tasks to stop", state => !state.LiveTasks.Any(), cancellation))
            throw new StageException($"Kibana's tasks did not stop within {Durations.Text(StopTimeout)}.", Advice.Rerun);
    }

    /// <summary>
    /// Detaches Kibana's service from a target group before the group is deleted. If the group were deleted first, the next ECS deployment
    /// would never finish. Detaching replaces the task, but does not change Kibana's version.
    /// </summary>
    public async Task DetachFromTargetGroupAsync(string groupName, CancellationToken cancellation)
    {
        var current = await ReadAsync(cancellation);
        if (current.Balancers.Any(IsInGroup))
            await UpdateAsync(new() { LoadBalancers = [.. current.Balancers.Where(each => !IsInGroup(each))] }, cancellation);

        await WaitOrStopAsync("ECS to detach Kibana from its old target group", state => !state.Balancers.Any(IsInGroup), cancellation);

        bool IsInGroup(LoadBalancer attachment) => TargetGroupReader.NameOf(attachment.TargetGroupArn) == groupName;
    }

    /// <summary>Moves the service to these subnets and keeps its revision. AWS cannot delete an old subnet while a task uses it.</summary>
    public async Task MoveToSubnetsAsync(KibanaOutputs outputs, CancellationToken cancellation)
    {
        var current = await ReadAsync(cancellation);
        if (current.Service is null) return;
        if (!current.HasSubnetsOf(outputs)) await UpdateAsync(new() { NetworkConfiguration = NetworkOf(outputs) }, cancellation);

        await WaitOrStopAsync("ECS to move Kibana's task to the new subnets", state => state.HasSubnetsOf(outputs), cancellation);
    }

    /// <summary>Restarts a stopped service with its current revision, without waiting for the task.</summary>
    public async Task ResumeAsync(CancellationToken cancellation)
    {
        var current = await ReadAsync(cancellation);
        if (current.Service?.DesiredCount == 0) await UpdateAsync(new() { DesiredCount = 1 }, cancellation);
    }

    /// <summary>Stops the tasks and then deletes the service. AWS cannot delete Kibana's security group while a task uses it.</summary>
    public async Task DeleteAsync(CancellationToken cancellation)
    {
        await StopAsync(cancellation);

        var stopped = await ReadAsync(cancellation);
        if (stopped.Service is null) return;

        var request = new DeleteServiceRequest { Cluster = cluster, Service = KibanaComponent.Name };
        await ChangeAsync(() => ecs.DeleteServiceAsync(request, cancellation), cancellation);
    }

    /// <summary>
    /// Switches the service to the task definition revision. A stopped service is started only after ECS has removed its previous
    /// deployment. Otherwise ECS could start the old Kibana version against nodes that are already upgraded.
    /// </summary>
    private async Task SwitchRevisionAsync(string revision, KibanaOutputs outputs, KibanaState before, CancellationToken cancellation)
    {
        var request = new UpdateServiceRequest { TaskDefinition = revision, ForceNewDeployment = before.HasRolloutFailed };
        var groupsToDetach = (before.DeployedTask?.TargetGroups ?? []).Except(outputs.TargetGroups).Where(before.IsAttachedTo).ToList();
        var groupsToAttach = outputs.TargetGroups.Where(group => !before.IsAttachedTo(group)).ToList();
        var keptAttachments = before.Balancers.Where(each => !groupsToDetach.Contains(each.TargetGroupArn));
        if (groupsToDetach.Count + groupsToAttach.Count > 0)
            request.LoadBalancers = [.. keptAttachments, .. groupsToAttach.Select(AttachmentTo)];
        if (!before.HasSubnetsOf(outputs)) request.NetworkConfiguration = NetworkOf(outputs);

        await UpdateAsync(request, cancellation);
        if (before.Service?.DesiredCount == 1) return;

        if (!await WaitUntilAsync("ECS to remove Kibana's previous deployment", AreOldDeploymentsGone, cancellation))
            throw new StageException(
                $"Kibana was not started, because its service still lists the previous ECS deployment after {Durations.Text(StopTimeout)}.",
                Advice.Rerun);

        await UpdateAsync(new() { DesiredCount = 1 }, cancellation);

        bool AreOldDeploymentsGone(KibanaState state) =>
            state.Service?.Deployments is [_, ..] deployments && deployments.TrueForAll(each => each.TaskDefinition == revision);
    }

    private ValueTask<bool> WaitUntilAsync(string what, Func<KibanaState, bool> condition, CancellationToken cancellation) =>
        new Wait(what, StopTimeout, Backoff, clock).UntilAsync(async () => condition(await ReadAsync(cancellation)), cancellation);

    /// <summary>
    /// Waits until ECS has applied an update to Kibana's service and stopped the old tasks. Stops Kibana if the update fails or times out.
    /// </summary>
    private async Task WaitOrStopAsync(string what, Func<KibanaState, bool> isUpdateApplied, CancellationToken cancellation)
    {
        await foreach (var _ in new Wait(what, StopTimeout, Backoff, clock).PollsAsync(cancellation))
        {
            var current = await ReadAsync(cancellation);
            if (isUpdateApplied(current) && !current.HasOutdatedTasks) return;
            if (current.HasRolloutFailed) break;
        }

        // ECS could not replace Kibana's task. Scale the service to zero so that Deploy can continue, because Deploy may be bringing the
        // fix. Kibana is started again after the roll.
        await StopAsync(cancellation);
    }

    private static LoadBalancer AttachmentTo(string targetGroup) =>
        new() { TargetGroupArn = targetGroup, ContainerName = KibanaComponent.Name, ContainerPort = KibanaComponent.Port };

    private static NetworkConfiguration NetworkOf(KibanaOutputs outputs) => new()
    {
        AwsvpcConfiguration = new()
        {
            Subnets = [.. outputs.SubnetIds],
            SecurityGroups = [outputs.SecurityGroupId],
            AssignPublicIp = AssignPublicIp.DISABLED,
        },
    };

    private CreateServiceRequest CreateRequest(string revision, KibanaOutputs outputs) => new()
    {
        Cluster = cluster,
        ServiceName = KibanaComponent.Name,
        TaskDefinition = revision,
        DesiredCount = 1,
        LaunchType = LaunchType.FARGATE,
        LoadBalancers = [.. outputs.TargetGroups.Select(AttachmentTo)],
        HealthCheckGracePeriodSeconds = (int)StartTimeout.TotalSeconds,
        NetworkConfiguration = NetworkOf(outputs),
        // Automatic rollback is off, because an older Kibana must not open indices that a newer version has migrated.
        DeploymentConfiguration = new()
        {
            MinimumHealthyPercent = 100,
            MaximumPercent = 200,
            DeploymentCircuitBreaker = new() { Enable = true, Rollback = false },
        },
        Tags = [new() { Key = "quorum:cluster", Value = cluster }],
    };

    private Task UpdateAsync(UpdateServiceRequest request, CancellationToken cancellation)
    {
        request.Cluster = cluster;
        request.Service = KibanaComponent.Name;
        return ChangeAsync(() => ecs.UpdateServiceAsync(request, cancellation), cancellation);
    }

    private static Task<T> ChangeAsync<T>(Func<Task<T>> call, CancellationToken cancellation) => AwsFailures.Explain(
        "Kibana's service could not be changed", KibanaState.PermissionsHint,
        () => AwsFailures.Classify("ECS", call, cancellation));
}
