namespace Quorum.Models.Ecs;

internal sealed partial class EcsModel
{
    private const int MaxThrottleDoublings = 20;

    private void KickAll(EcsCluster cluster)
    {
        foreach (var service in cluster.Services) Kick(service);
    }

    /// <summary>The scheduler looks at the service soon; several kicks make one look.</summary>
    private void Kick(EcsService service)
    {
        if (service.KickScheduled || service.Status == EcsServiceStatus.Inactive) return;
        service.KickScheduled = true;
        After(_timings.Scheduler, () => Reconcile(service));
    }

    private void Reconcile(EcsService service)
    {
        service.KickScheduled = false;
        if (service.Status == EcsServiceStatus.Inactive) return;
        var desired = service.DesiredCount;
        StopUnhealthy(service);
        StopExcess(service, desired);
        StopReplaced(service, desired);
        StartMissing(service, desired);
        CountTasks(service);
        Complete(service, desired);
        if (service.Status == EcsServiceStatus.Draining && service.Tasks.Count == 0)
        {
            service.Status = EcsServiceStatus.Inactive;
            service.Deployments.RemoveRange(1, service.Deployments.Count - 1);
        }
        Touch(service);
    }

    private void StopUnhealthy(EcsService service)
    {
        for (var i = service.Tasks.Count - 1; i >= 0; i--)
        {
            var task = service.Tasks[i];
            if (!task.Live || task.Health != EcsHealth.Unhealthy) continue;
            Say(service, $"(task {task.Id}) failed container health checks.");
            StopTask(task, "Task failed container health checks");
        }
    }

    private void StopExcess(EcsService service, int desired)
    {
        var live = 0;
        foreach (var task in service.Tasks) if (task.Live && task.Deployment == service.Primary) live++;
        for (var i = service.Tasks.Count - 1; i >= 0 && live > desired; i--)
        {
            var task = service.Tasks[i];
            if (!task.Live || task.Deployment != service.Primary) continue;
            StopByScheduler(service, task);
            live--;
        }
    }

    /// <summary>Tasks of older deployments and on draining instances go as far as the minimum healthy percent lets them.</summary>
    private void StopReplaced(EcsService service, int desired)
    {
        var primary = service.Primary;
        var replaces = primary.RolloutState != EcsRolloutState.Failed || desired == 0;
        var healthy = 0;
        foreach (var task in service.Tasks) if (CountsAsHealthy(task)) healthy++;
        var minimum = service.Spec.Configuration.MinimumTasks(desired);
        foreach (var task in service.Tasks)
        {
            if (!task.Live) continue;
            var replaced = replaces && task.Deployment != primary;
            if (!replaced && task.Instance.Status != EcsInstanceStatus.Draining) continue;
            if (CountsAsHealthy(task))
            {
                if (healthy - 1 < minimum) continue;
                healthy--;
            }
            StopByScheduler(service, task);
        }
    }

    private void StopByScheduler(EcsService service, EcsTask task)
    {
        Say(service, $"has stopped 1 running tasks: (task {task.Id}).");
        StopTask(task, $"Scaling activity initiated by (deployment {service.Primary.Id})");
    }

    private void StartMissing(EcsService service, int desired)
    {
        var primary = service.Primary;
        if (primary.RolloutState == EcsRolloutState.Failed || service.Status != EcsServiceStatus.Active) return;
        int live = 0, mine = 0;
        foreach (var task in service.Tasks)
        {
            if (!task.Live) continue;
            live++;
            if (task.Deployment == primary && task.Instance.Status != EcsInstanceStatus.Draining) mine++;
        }
        var missing = Math.Min(desired - mine, service.Spec.Configuration.MaximumTasks(desired) - live);
        if (missing <= 0) return;
        if (_queue.Now < service.NotBefore)
        {
            After(service.NotBefore - _queue.Now, () => Kick(service));
            return;
        }
        for (; missing > 0; missing--)
        {
            var (instance, reason, closest) = service.Spec.OnFargate
                ? (FargateMachine(service.Cluster, primary.Definition), "RESOURCE:ENI", null)
                : EcsPlacement.Choose(service, primary.Definition);
            service.Steady = false;
            if (instance is null)
            {
                CouldNotPlace(service, reason, closest);
                return;
            }
            var task = StartTask(instance, service, primary);
            Say(service, $"has started 1 tasks: (task {task.Id}).");
        }
    }

    /// <returns>Null when no address is free.</returns>
    private EcsInstance? FargateMachine(EcsCluster cluster, EcsTaskDefinition definition)
    {
        var taken = _tasks.Values.Where(task => task.LastStatus != EcsTaskStatus.Stopped).Select(task => task.InstanceSpec.Address);
        if (FargateAddresses().Except(taken).FirstOrDefault() is not { } address) return null;
        var spec = new EcsInstanceSpec
        {
            Ec2InstanceId = "",
            Cpu = definition.Cpu,
            Memory = definition.Memory,
            Attributes = NoVariables,
            Address = address,
        };
        return new() { Arn = "", Spec = spec, RegisteredAt = Now, Cluster = cluster };
    }

    private void CouldNotPlace(EcsService service, string reason, EcsInstance? closest)
    {
        var detail = closest is null ? "" : $" The closest matching (container-instance {LastSegment(closest.Arn)}) {Explain(reason)}.";
        Say(service, "was unable to place a task because no container instance met all of its requirements. Reason: " + reason + detail);
        service.NotBefore = _queue.Now + _timings.PlacementRetry;
        After(_timings.PlacementRetry, () => Kick(service));
        if (_options.PlacementFailureCounts) CountFailure(service, service.Primary);
    }

    private static string Explain(string reason) => reason switch
    {
        "RESOURCE:MEMORY" => "has insufficient memory available",
        "RESOURCE:CPU" => "has insufficient CPU units available",
        "RESOURCE:PORTS" => "is already using a port required by your task",
        "AGENT" => "has a disconnected agent",
        "ATTRIBUTE" => "is missing an attribute required by your task",
        _ => "does not satisfy a placement constraint",
    };

    private static void CountTasks(EcsService service)
    {
        foreach (var deployment in service.Deployments)
        {
            (deployment.Running, deployment.Pending) = (0, 0);
            // what an older deployment still wants is what it still has
            if (deployment != service.Primary) deployment.DesiredCount = 0;
        }
        (service.Running, service.PendingTasks) = (0, 0);
        foreach (var task in service.Tasks)
        {
            var deployment = task.Deployment;
            if (task.Live && deployment is not null && deployment != service.Primary) deployment.DesiredCount++;
            if (task.LastStatus == EcsTaskStatus.Running)
            {
                service.Running++;
                if (deployment is not null) deployment.Running++;
            }
            else if (task.Live && task.LastStatus < EcsTaskStatus.Running)
            {
                service.PendingTasks++;
                if (deployment is not null) deployment.Pending++;
            }
        }
    }

    private void Complete(EcsService service, int desired)
    {
        var primary = service.Primary;
        int healthy = 0, others = 0;
        foreach (var task in service.Tasks)
        {
            var mine = task.Deployment == primary;
            if (mine && CountsAsHealthy(task) && task.Instance.Status != EcsInstanceStatus.Draining) healthy++;
            else if (task.Live || !mine && task.LastStatus == EcsTaskStatus.Running) others++;
        }
        if (healthy != desired || others > 0 || primary.RolloutState == EcsRolloutState.Failed) return;
        if (primary.RolloutState == EcsRolloutState.InProgress)
        {
            primary.RolloutState = EcsRolloutState.Completed;
            primary.RolloutReason = $"ECS deployment {primary.Id} completed.";
            primary.UpdatedAt = Now;
            primary.FailedTasks = 0;
            Say(service, $"(deployment {primary.Id}) deployment completed.");
        }
        service.Deployments.RemoveRange(1, service.Deployments.Count - 1);
        if (service.Steady) return;
        service.Steady = true;
        Say(service, "has reached a steady state.");
    }

    private static bool CountsAsHealthy(EcsTask task) => task is { Live: true, LastStatus: EcsTaskStatus.Running }
        && (task.Definition.HasHealthCheck ? task.Health == EcsHealth.Healthy : task.WasHealthy);

    /// <summary>
    /// What a stopped task means for its deployment: one that never ran, or never became healthy under a health check, failed. A container
    /// that ran and exited without a health check is not counted, as on ECS.
    /// </summary>
    private void NoteStopped(EcsService service, EcsTask task)
    {
        service.Steady = false;
        var unhealthy = task.Health == EcsHealth.Unhealthy;
        if (task.StopCode == EcsStopCode.TerminationNotice || task.StopCode == EcsStopCode.ServiceSchedulerInitiated && !unhealthy) return;
        var neverRan = task.StartedAt is null;
        if (neverRan)
        {
            service.StartFailures++;
            var pause = _timings.StartThrottle * Math.Pow(2, Math.Min(service.StartFailures - 1, MaxThrottleDoublings));
            service.NotBefore = _queue.Now + (pause < _timings.StartThrottleMax ? pause : _timings.StartThrottleMax);
        }
        if (task.Deployment is { } deployment && (neverRan || unhealthy || task.Definition.HasHealthCheck && !task.WasHealthy))
            CountFailure(service, deployment);
    }

    private void CountFailure(EcsService service, EcsDeployment deployment)
    {
        deployment.FailedTasks++;
        deployment.UpdatedAt = Now;
        if (deployment != service.Primary || deployment.RolloutState != EcsRolloutState.InProgress
            || !service.Spec.Configuration.CircuitBreaker
            || deployment.FailedTasks < EcsDeploymentConfiguration.BreakerThreshold(service.DesiredCount)) return;
        deployment.RolloutState = EcsRolloutState.Failed;
        deployment.RolloutReason = "ECS deployment circuit breaker: tasks failed to start.";
        Say(service, $"(deployment {deployment.Id}) deployment failed: tasks failed to start.");
    }
}
