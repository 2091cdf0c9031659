using Amazon.ECS;
using Amazon.ECS.Model;
using Quorum.Aws;
using Quorum.Clients.Aws;
using Quorum.Features.Provisioning;
using Quorum.Foundation;
using Quorum.Infra.Kibana;
using Task = System.Threading.Tasks.Task;

namespace Quorum.Features.Kibana;

/// <summary>Starts and stops Kibana's ECS service, and waits for it. Each step can be repeated.</summary>
internal sealed class KibanaService(IAmazonECS ecs, string cluster, IClock clock)
{
    /// <summary>
    /// ECS's circuit breaker gives up after this many failed tasks, but it counts only during a deployment.
    /// </summary>
    private const int FailedTasks = 3;

    /// <summary>A migration of many saved objects takes long, and ECS must not end it for its health.</summary>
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
    /// Starts the revision, and waits until it is healthy and every other task has stopped. A former task keeps serving
    /// until then.
    /// </summary>
    /// <param name="whenHealthy">Runs before the wait for former tasks, which ECS keeps until the balancers accept the new one.</param>
    /// <exception cref="StageException">It does not become healthy.</exception>
    public async Task RunAsync(string revision, KibanaOutputs place, CancellationToken cancellation, Func<Task>? whenHealthy = null)
    {
        var now = await ReadAsync(cancellation);
        var stoppedBefore = now.Tasks.Except(now.Left).Select(task => task.TaskArn).ToHashSet();
        if (now.Service is null)
            await ChangeAsync(() => ecs.CreateServiceAsync(Creation(revision, place), cancellation), cancellation);
        else
            await SwitchAsync(revision, place, now, cancellation);

        await foreach (var _ in new Wait("Kibana to be healthy", StartLimit, Pauses, clock).LooksAsync(cancellation))
        {
            now = await ReadAsync(cancellation);
            if (now.Healthy?.TaskDefinitionArn == revision && whenHealthy is not null) await whenHealthy();
            if (now.Healthy is not null && now.Left.All(task => task.TaskDefinitionArn == revision)) return;

            var stopped = now.Tasks.Except(now.Left);
            var failed = stopped.Count(
                task => task.TaskDefinitionArn == revision && !stoppedBefore.Contains(task.TaskArn));
            if (failed >= FailedTasks || (failed > 0 && now.HasGivenUp)) break;
        }

        throw new StageException(
            $"Kibana does not start: {now}. Elasticsearch stays as it is.", $"{Logs} tells why; then {Advice.Again}");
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
    /// Takes the service out of a target group that is about to be deleted, because a deployment of ECS never ends when
    /// its former task's group is gone. The revision stays, so the tasks that overlap have one version.
    /// </summary>
    public async Task LeaveAsync(string groupName, CancellationToken cancellation)
    {
        var now = await ReadAsync(cancellation);
        if (now.Balancers.Any(Leaves))
            await UpdateAsync(new() { LoadBalancers = [.. now.Balancers.Where(each => !Leaves(each))] }, cancellation);

        await foreach (var _ in new Wait("Kibana to leave its load balancer", StopLimit, Pauses, clock).LooksAsync(cancellation))
        {
            now = await ReadAsync(cancellation);
            if (!now.Balancers.Any(Leaves) && !now.HasFormerTasks) return;
            if (now.HasGivenUp) break;
        }

        // A Kibana that cannot start must not hold up the deployment that cures it. It is started again after the roll.
        await StopAsync(cancellation);

        bool Leaves(LoadBalancer membership) => TargetGroupReader.NameOf(membership.TargetGroupArn) == groupName;
    }

    /// <summary>Lets a stopped service start again with the revision that it has, and does not wait for it.</summary>
    public async Task ResumeAsync(CancellationToken cancellation)
    {
        var now = await ReadAsync(cancellation);
        if (now.Service?.DesiredCount == 0) await UpdateAsync(new() { DesiredCount = 1 }, cancellation);
    }

    /// <summary>
    /// Stops the tasks first and then deletes the service, because AWS deletes no security group that a task uses.
    /// </summary>
    public async Task DeleteAsync(CancellationToken cancellation)
    {
        await StopAsync(cancellation);

        var stopped = await ReadAsync(cancellation);
        if (stopped.Service is null) return;

        var request = new DeleteServiceRequest { Cluster = cluster, Service = KibanaComponent.Name };
        await ChangeAsync(() => ecs.DeleteServiceAsync(request, cancellation), cancellation);
    }

    /// <summary>
    /// ECS may give a higher count to the former deployment, and an older Kibana must not start after the nodes were
    /// upgraded. So a stopped service gets its revision first, and its count only when no other revision is left.
    /// </summary>
    private async Task SwitchAsync(string revision, KibanaOutputs place, KibanaState before, CancellationToken cancellation)
    {
        var request = new UpdateServiceRequest { TaskDefinition = revision, ForceNewDeployment = before.HasGivenUp };
        var leaving = (before.Runs?.TargetGroups ?? []).Except(place.TargetGroups).Where(before.HasJoined).ToList();
        var joining = place.TargetGroups.Where(group => !before.HasJoined(group)).ToList();
        var staying = before.Balancers.Where(each => !leaving.Contains(each.TargetGroupArn));
        if (leaving.Count + joining.Count > 0) request.LoadBalancers = [.. staying, .. joining.Select(Membership)];

        await UpdateAsync(request, cancellation);
        if (before.Service?.DesiredCount == 1) return;

        var wait = new Wait("ECS to drop Kibana's former revision", StopLimit, Pauses, clock);
        if (!await wait.UntilAsync(IsAloneAsync, cancellation))
            throw new StageException(
                $"ECS has not dropped Kibana's former revision within {Durations.Text(StopLimit)}.", Advice.Again);

        await UpdateAsync(new() { DesiredCount = 1 }, cancellation);

        async Task<bool> IsAloneAsync()
        {
            var now = await ReadAsync(cancellation);
            var deployments = now.Service?.Deployments ?? [];
            return deployments.Count > 0 && deployments.TrueForAll(deployment => deployment.TaskDefinition == revision);
        }
    }

    private static LoadBalancer Membership(string targetGroup) =>
        new() { TargetGroupArn = targetGroup, ContainerName = KibanaComponent.Name, ContainerPort = KibanaComponent.Port };

    private CreateServiceRequest Creation(string revision, KibanaOutputs place) => new()
    {
        Cluster = cluster,
        ServiceName = KibanaComponent.Name,
        TaskDefinition = revision,
        DesiredCount = 1,
        LaunchType = LaunchType.FARGATE,
        LoadBalancers = [.. place.TargetGroups.Select(Membership)],
        HealthCheckGracePeriodSeconds = (int)StartLimit.TotalSeconds,
        NetworkConfiguration = new()
        {
            AwsvpcConfiguration = new()
            {
                Subnets = [.. place.SubnetIds],
                SecurityGroups = [place.SecurityGroupId],
                AssignPublicIp = AssignPublicIp.DISABLED,
            },
        },
        // ECS must not roll back: an older Kibana may not open what a newer one has migrated.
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
        "Kibana's service could not be changed", KibanaState.Rights,
        () => AwsFailures.Classify("ECS", call, cancellation));
}
