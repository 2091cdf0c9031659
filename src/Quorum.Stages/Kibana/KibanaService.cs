using Amazon.ECS;
using Amazon.ECS.Model;
using Quorum.Aws;
using Quorum.Clients.Aws;
using Quorum.Foundation;
using Quorum.Infra.Kibana;
using Quorum.Stack.Graph;
using EcsTask = Amazon.ECS.Model.Task;
using Task = System.Threading.Tasks.Task;

namespace Quorum.Kibana;

/// <summary>Starts and stops Kibana's ECS service, and waits for it. Each step can be repeated.</summary>
internal sealed class KibanaService(IAmazonECS ecs, string cluster, IClock clock)
{
    /// <summary>
    /// Quorum stops waiting for Kibana after this many tasks have failed. Quorum counts the failures itself, because the ECS circuit
    /// breaker, which has the same limit, works only while an ECS deployment is in progress.
    /// </summary>
    private const int FailedTasks = 3;

    /// <summary>
    /// How long Kibana may take to start, and the grace period of its health check. Migrating many saved objects takes a long time, during
    /// which ECS must not stop the task as unhealthy.
    /// </summary>
    private static readonly TimeSpan StartLimit = TimeSpan.FromMinutes(30);

    private static readonly TimeSpan StopLimit = TimeSpan.FromMinutes(10);

    private static readonly Func<int, TimeSpan> Pauses =
        Wait.Growing(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(5));

    private readonly EcsClusterReader _reader = new(ecs, cluster);

    public static Advice Logs => Advice.Logs.With("--logs-of", KibanaComponent.Name);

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
    public async Task RunAsync(string revision, KibanaOutputs place, CancellationToken cancellation, Func<Task>? whenHealthy = null)
    {
        var now = await ReadAsync(cancellation);
        var stoppedBefore = now.Tasks.Except(now.Left).Select(task => task.TaskArn).ToHashSet();
        var inPreviousSubnets = now.HasSubnetsOf(place) ? [] : now.Left.Select(task => task.TaskArn).ToHashSet();
        if (now.Service is null)
            await ChangeAsync(() => ecs.CreateServiceAsync(Creation(revision, place), cancellation), cancellation);
        else
            await SwitchAsync(revision, place, now, cancellation);

        await foreach (var _ in new Wait("Kibana to be healthy", StartLimit, Pauses, clock).PollsAsync(cancellation))
        {
            now = await ReadAsync(cancellation);
            if (now.Healthy is { } healthy && IsWanted(healthy) && whenHealthy is not null) await whenHealthy();
            if (now.Healthy is not null && now.Left.All(IsWanted)) return;

            var stopped = now.Tasks.Except(now.Left);
            var failed = stopped.Count(
                task => task.TaskDefinitionArn == revision && !stoppedBefore.Contains(task.TaskArn));
            if (failed >= FailedTasks || (failed > 0 && now.HasGivenUp)) break;
        }

        throw new StageException(
            $"Kibana does not start: {now}. Elasticsearch is not affected.", $"find the cause with {Logs}; then run {Advice.Again}");

        // When the subnets change, ECS replaces a task even if its revision is the same.
        bool IsWanted(EcsTask task) => task.TaskDefinitionArn == revision && !inPreviousSubnets.Contains(task.TaskArn);
    }

    /// <summary>Stops the service, and waits until every task has stopped.</summary>
    /// <exception cref="StageException">A task does not stop.</exception>
    public async Task StopAsync(CancellationToken cancellation)
    {
        var before = await ReadAsync(cancellation);
        if (before.Service is not null) await UpdateAsync(new() { DesiredCount = 0 }, cancellation);

        var wait = new Wait("Kibana's tasks to stop", StopLimit, Pauses, clock);
        if (!await wait.UntilAsync(HaveStoppedAsync, cancellation))
            throw new StageException($"Kibana's tasks did not stop within {Durations.Text(StopLimit)}.", Advice.Again);

        async Task<bool> HaveStoppedAsync()
        {
            var now = await ReadAsync(cancellation);
            return !now.Left.Any();
        }
    }

    /// <summary>
    /// Detaches Kibana's service from a target group before the group is deleted. If the group were deleted first, the next ECS deployment
    /// would never finish. Detaching replaces the task, but does not change Kibana's version.
    /// </summary>
    public async Task LeaveAsync(string groupName, CancellationToken cancellation)
    {
        var now = await ReadAsync(cancellation);
        if (now.Balancers.Any(Leaves))
            await UpdateAsync(new() { LoadBalancers = [.. now.Balancers.Where(each => !Leaves(each))] }, cancellation);

        await WaitOrStopAsync("ECS to detach Kibana from its old target group", state => !state.Balancers.Any(Leaves), cancellation);

        bool Leaves(LoadBalancer membership) => TargetGroupReader.NameOf(membership.TargetGroupArn) == groupName;
    }

    /// <summary>Moves the service to these subnets and keeps its revision. AWS cannot delete an old subnet while a task uses it.</summary>
    public async Task MoveAsync(KibanaOutputs place, CancellationToken cancellation)
    {
        var now = await ReadAsync(cancellation);
        if (now.Service is null) return;
        if (!now.HasSubnetsOf(place)) await UpdateAsync(new() { NetworkConfiguration = NetworkOf(place) }, cancellation);

        await WaitOrStopAsync("ECS to move Kibana's task to the new subnets", state => state.HasSubnetsOf(place), cancellation);
    }

    /// <summary>Restarts a stopped service with its current revision, without waiting for the task.</summary>
    public async Task ResumeAsync(CancellationToken cancellation)
    {
        var now = await ReadAsync(cancellation);
        if (now.Service?.DesiredCount == 0) await UpdateAsync(new() { DesiredCount = 1 }, cancellation);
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
    private async Task SwitchAsync(string revision, KibanaOutputs place, KibanaState before, CancellationToken cancellation)
    {
        var request = new UpdateServiceRequest { TaskDefinition = revision, ForceNewDeployment = before.HasGivenUp };
        var leaving = (before.Runs?.TargetGroups ?? []).Except(place.TargetGroups).Where(before.HasJoined).ToList();
        var joining = place.TargetGroups.Where(group => !before.HasJoined(group)).ToList();
        var staying = before.Balancers.Where(each => !leaving.Contains(each.TargetGroupArn));
        if (leaving.Count + joining.Count > 0) request.LoadBalancers = [.. staying, .. joining.Select(Membership)];
        if (!before.HasSubnetsOf(place)) request.NetworkConfiguration = NetworkOf(place);

        await UpdateAsync(request, cancellation);
        if (before.Service?.DesiredCount == 1) return;

        var wait = new Wait("ECS to remove Kibana's previous deployment", StopLimit, Pauses, clock);
        if (!await wait.UntilAsync(IsAloneAsync, cancellation))
            throw new StageException(
                $"Kibana was not started, because its service still lists the previous ECS deployment after {Durations.Text(StopLimit)}.",
                Advice.Again);

        await UpdateAsync(new() { DesiredCount = 1 }, cancellation);

        async Task<bool> IsAloneAsync()
        {
            var now = await ReadAsync(cancellation);
            var deployments = now.Service?.Deployments ?? [];
            return deployments.Count > 0 && deployments.TrueForAll(deployment => deployment.TaskDefinition == revision);
        }
    }

    /// <summary>
    /// Waits until ECS has applied an update to Kibana's service and stopped the old tasks. Stops Kibana if the update fails or times out.
    /// </summary>
    private async Task WaitOrStopAsync(string what, Func<KibanaState, bool> hasChanged, CancellationToken cancellation)
    {
        await foreach (var _ in new Wait(what, StopLimit, Pauses, clock).PollsAsync(cancellation))
        {
            var now = await ReadAsync(cancellation);
            if (hasChanged(now) && !now.HasFormerTasks) return;
            if (now.HasGivenUp) break;
        }

        // ECS could not replace Kibana's task. Scale the service to zero so that Deploy can continue, because Deploy may be bringing the
        // fix. Kibana is started again after the roll.
        await StopAsync(cancellation);
    }

    private static LoadBalancer Membership(string targetGroup) =>
        new() { TargetGroupArn = targetGroup, ContainerName = KibanaComponent.Name, ContainerPort = KibanaComponent.Port };

    private static NetworkConfiguration NetworkOf(KibanaOutputs place) => new()
    {
        AwsvpcConfiguration = new()
        {
            Subnets = [.. place.SubnetIds],
            SecurityGroups = [place.SecurityGroupId],
            AssignPublicIp = AssignPublicIp.DISABLED,
        },
    };

    private CreateServiceRequest Creation(string revision, KibanaOutputs place) => new()
    {
        Cluster = cluster,
        ServiceName = KibanaComponent.Name,
        TaskDefinition = revision,
        DesiredCount = 1,
        LaunchType = LaunchType.FARGATE,
        LoadBalancers = [.. place.TargetGroups.Select(Membership)],
        HealthCheckGracePeriodSeconds = (int)StartLimit.TotalSeconds,
        NetworkConfiguration = NetworkOf(place),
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
        "Kibana's service could not be changed", KibanaState.Permissions,
        () => AwsFailures.Classify("ECS", call, cancellation));
}
