namespace Quorum.Models.Ecs;

internal sealed partial class EcsModel
{
    private static readonly IReadOnlyDictionary<string, string> NoVariables = new Dictionary<string, string>();
    private const int KilledExitCode = 137;

    public EcsTask? FindTask(EcsCluster cluster, string arnOrId)
    {
        if (_tasks.TryGetValue(arnOrId, out var task)) return task.Cluster == cluster ? task : null;
        return arnOrId.Contains('/', StringComparison.Ordinal)
            ? null
            : cluster.Tasks.GetValueOrDefault($"{ArnPrefix}task/{cluster.Name}/{arnOrId}");
    }

    /// <summary>Starts a task that belongs to no service, on an instance of the caller's choice.</summary>
    /// <returns>The task, or ECS's word for why the instance does not take it.</returns>
    public (EcsTask? Task, string? Refusal) StartTask(EcsInstance instance, EcsTaskDefinition definition, string startedBy) =>
        EcsPlacement.Misfit(instance, definition, []) is { } misfit
            ? (null, misfit)
            : (AddTask(instance, definition, startedBy, $"family:{definition.Family}"), null);

    private EcsTask StartTask(EcsInstance instance, EcsService service, EcsDeployment deployment) =>
        AddTask(instance, deployment.Definition, deployment.Id, GroupOf(service), service, deployment);

    private EcsTask AddTask(
        EcsInstance instance, EcsTaskDefinition definition, string startedBy, string group, EcsService? service = null,
        EcsDeployment? deployment = null)
    {
        string arn;
        do arn = $"{ArnPrefix}task/{instance.Cluster.Name}/{NewId()}";
        while (_tasks.ContainsKey(arn)); // tasks that were restored may have come from the same chance
        var task = new EcsTask
        {
            Arn = arn,
            DefinitionArn = definition.Arn,
            InstanceArn = instance.Arn,
            InstanceSpec = instance.Spec,
            StartedBy = startedBy,
            Group = group,
            CreatedAt = Now,
            Definition = definition,
            Instance = instance,
            Service = service,
            Deployment = deployment,
        };
        _tasks.Add(task.Arn, task);
        instance.Cluster.Tasks.Add(task.Arn, task);
        instance.Tasks.Add(task);
        service?.Tasks.Add(task);
        Provisioned(task);
        Touch(task);
        return task;
    }

    private void Provisioned(EcsTask task)
    {
        Advance(task, EcsTaskStatus.Pending);
        if (task.Instance.AgentConnected) Accept(task);
    }

    /// <summary>The agent starts it when the machine itself has room; until then it stays PENDING.</summary>
    private void Accept(EcsTask task)
    {
        if (task.HoldsHost || !task.Live || !task.Instance.HostHasRoom(task)) return;
        task.HoldsHost = true;
        task.PullStartedAt = Now;
        Touch(task);
        task.Pending = After(_timings.Pull, () => Launch(task));
    }

    private void Launch(EcsTask task)
    {
        task.Pending = null;
        if (!task.Live) return;
        var prepared = _preparation.Prepare(task);
        if (prepared.Failure is { } failure)
        {
            FailToStart(task, failure);
            return;
        }
        task.PullStoppedAt = Now;
        task.ImageDigest = prepared.Image.Digest;
        task.InRuntime = true;
        Touch(task);
        runtime.Start(LaunchOf(task, prepared), this);
    }

    private static TaskLaunch LaunchOf(EcsTask task, TaskPreparation prepared)
    {
        var container = task.Definition.Main;
        var instance = task.Instance;
        return new TaskLaunch(
            task.Arn,
            task.Definition.Family,
            task.Definition.Revision,
            container.Image,
            prepared.Image,
            container.Environment,
            prepared.Secrets,
            instance.Slot,
            instance.Zone,
            instance.Spec.Address,
            instance.Spec.VolumeId,
            instance.Spec.VolumePath,
            task.Definition.Memory,
            task.StopTimeout)
        {
            FargatePort = instance.IsFargate ? container.HostPorts is [var port, ..] ? port : 0 : null,
            CpuUnits = container.Cpu,
            Ulimits = container.Ulimits,
            SecurityOptions = container.SecurityOptions,
            Mounts = container.Mounts,
            HealthCheck = container.HealthCheck,
            // The driver's own naming: prefix, container, task.
            Log = container.Log is { } log ? log with { Stream = $"{log.Stream}/{container.Name}/{task.Id}" } : null,
            Command = container.Command,
            EntryPoint = container.EntryPoint,
        };
    }

    // ---- what the runtime says --------------------------------------------------------------------------------------------------

    public void Running(string taskArn)
    {
        if (!_tasks.TryGetValue(taskArn, out var task) || !task.InRuntime || !task.Live || task.LastStatus >= EcsTaskStatus.Running) return;
        task.StartedAt = Now;
        Advance(task, EcsTaskStatus.Running);
        if (task.Service is not { } service) return;
        service.StartFailures = 0;
        if (!task.Definition.HasHealthCheck) After(_timings.HealthyWithoutCheck, () => Healthy(task));
        Kick(service);
    }

    public void Health(string taskArn, bool healthy)
    {
        if (!_tasks.TryGetValue(taskArn, out var task) || !task.InRuntime || !task.Definition.HasHealthCheck) return;
        var verdict = healthy ? EcsHealth.Healthy : EcsHealth.Unhealthy;
        if (task.Health == verdict) return;
        task.Health = verdict;
        task.Version++;
        if (healthy) Healthy(task);
        else if (task.Service is { } service) Kick(service);
        Touch(task);
    }

    public void Exited(string taskArn, int exitCode, string? reason)
    {
        if (!_tasks.TryGetValue(taskArn, out var task) || !task.InRuntime) return;
        task.InRuntime = false;
        task.ExitCode = exitCode;
        // A remark from its lifetime, such as UlimitsNotSet, would be taken for the cause of its end.
        task.ContainerReason = reason;
        if (task.Live)
        {
            task.DesiredStatus = EcsTaskStatus.Stopped;
            task.StopCode = EcsStopCode.EssentialContainerExited;
            task.StoppedReason = "Essential container in task exited";
            task.StoppingAt = Now;
        }
        Ended(task);
    }

    public void Limited(string taskArn, IReadOnlyList<string> ulimits)
    {
        if (!_tasks.TryGetValue(taskArn, out var task) || !task.InRuntime) return;
        task.ContainerReason =
            $"UlimitsNotSet: {string.Join(", ", ulimits)} of the task definition exceed what this machine allows; the engine's own are "
                + "in force";
        Touch(task);
    }

    public void StartFailed(string taskArn, string reason)
    {
        if (!_tasks.TryGetValue(taskArn, out var task) || !task.InRuntime) return;
        task.InRuntime = false;
        FailToStart(task, reason);
    }

    private void FailToStart(EcsTask task, string reason)
    {
        if (task.Live)
        {
            task.DesiredStatus = EcsTaskStatus.Stopped;
            task.StopCode = EcsStopCode.TaskFailedToStart;
            task.StoppedReason =
                reason.StartsWith("ResourceInitializationError", StringComparison.Ordinal)
                || reason.StartsWith("CannotPull", StringComparison.Ordinal)
                    ? reason
                    : "Task failed to start";
            task.StoppingAt = Now;
        }
        task.ContainerReason = reason;
        Ended(task);
    }

    private void Healthy(EcsTask task)
    {
        if (!task.Live || task.LastStatus != EcsTaskStatus.Running) return;
        task.WasHealthy = true;
        if (task.Deployment is { } deployment) deployment.FailedTasks = 0;
        Touch(task);
        if (task.Service is { } service) Kick(service);
    }

    // ---- stopping ---------------------------------------------------------------------------------------------------------------

    private void StopTask(EcsTask task, string reason)
    {
        if (!task.Live) return;
        task.DesiredStatus = EcsTaskStatus.Stopped;
        task.StopCode = EcsStopCode.ServiceSchedulerInitiated;
        task.StoppedReason = reason;
        task.StoppingAt = Now;
        task.Version++;
        if (task.Instance.AgentConnected) BeginStop(task);
        if (task.Service is { } service) Kick(service);
        Touch(task);
    }

    private void BeginStop(EcsTask task)
    {
        if (task.LastStatus >= EcsTaskStatus.Deactivating) return;
        task.Pending?.Dispose();
        if (!task.InRuntime)
        {
            Ended(task);
            return;
        }
        Advance(task, EcsTaskStatus.Stopping);
        task.Pending = After(task.StopTimeout + _timings.StopGrace, () =>
        {
            if (!task.InRuntime) return;
            runtime.Kill(task.Arn);
            Exited(task.Arn, KilledExitCode, null);
        });
        runtime.Stop(task.Arn, task.StopTimeout);
    }

    /// <summary>The container is gone, or never was.</summary>
    private void Ended(EcsTask task)
    {
        task.Pending?.Dispose();
        task.ExecutionStoppedAt = Now;
        Advance(task, EcsTaskStatus.Deprovisioning);
        task.Pending = After(_timings.Deprovisioning, () => Finish(task));
    }

    private void Finish(EcsTask task)
    {
        if (task.LastStatus == EcsTaskStatus.Stopped) return;
        task.Pending?.Dispose();
        task.Pending = null;
        task.HoldsHost = false;
        task.InRuntime = false;
        task.ExecutionStoppedAt ??= Now;
        task.StoppedAt = Now;
        Advance(task, EcsTaskStatus.Stopped);
        task.Instance.Tasks.Remove(task);
        // the machine has room again: the agent looks at what waits, oldest first
        foreach (var waiting in task.Instance.Tasks.ToArray())
        {
            if (waiting is { LastStatus: EcsTaskStatus.Pending, HoldsHost: false } && task.Instance.AgentConnected) Accept(waiting);
        }
        if (task.Service is { } service)
        {
            service.Tasks.Remove(task);
            NoteStopped(service, task);
            Touch(service);
            Kick(service);
        }
        After(_timings.StoppedTaskKept, () => Forget(task));
        TaskStopped?.Invoke(task);
    }

    private void Forget(EcsTask task)
    {
        _tasks.Remove(task.Arn);
        task.Cluster.Tasks.Remove(task.Arn);
        Touch(task);
    }

    private void Advance(EcsTask task, EcsTaskStatus status)
    {
        task.LastStatus = status;
        task.Version++;
        if (task.Service is { } service) CountTasks(service);
        Touch(task);
    }
}
