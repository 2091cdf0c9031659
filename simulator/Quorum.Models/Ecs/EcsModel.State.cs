using System.Text.Json;
using System.Text.Json.Serialization;

namespace Quorum.Models.Ecs;

/// <summary>What a model consists of, in an order in which each kind refers to earlier ones only.</summary>
internal enum EcsKind { Definition, Cluster, Instance, Service, Task }

internal sealed partial class EcsModel
{
    /// <summary>How the parts of a model are kept: each by itself, with the ARNs of what it refers to.</summary>
    public static readonly JsonSerializerOptions Json = new()
    {
        Converters = { new JsonStringEnumConverter() },
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        IgnoreReadOnlyProperties = true,
    };

    /// <summary>All parts, in the order in which <see cref="Import"/> can take them.</summary>
    public IEnumerable<(EcsKind Kind, string Arn)> Parts() =>
        _families.Values.SelectMany(f => f).Select(d => (EcsKind.Definition, d.Arn))
            .Concat(_clusters.SelectMany(c => c.Instances.Select(i => (EcsKind.Instance, i.Arn)).Prepend((EcsKind.Cluster, c.Arn))
                .Concat(c.Services.Select(s => (EcsKind.Service, s.Arn))).Concat(c.Tasks.Keys.Select(arn => (EcsKind.Task, arn)))));

    /// <returns>Null when there is no such thing any more.</returns>
    public object? Part(EcsKind kind, string arn) => kind switch
    {
        EcsKind.Definition => FindTaskDefinition(arn),
        EcsKind.Cluster => FindCluster(arn),
        EcsKind.Instance => ClusterOf(arn)?.Instances.Find(i => i.Arn == arn),
        EcsKind.Service => ClusterOf(arn)?.Services.Find(s => s.Arn == arn),
        _ => _tasks.GetValueOrDefault(arn),
    };

    /// <summary>
    /// Fills an empty model and goes on as the agents of restarted machines would: tasks that ran start again on their volumes under the
    /// same ARN; tasks that were stopping have stopped (the machine's restart killed them).
    /// </summary>
    /// <param name="parts">As <see cref="Json"/> writes them.</param>
    public void Import(IEnumerable<(EcsKind Kind, JsonElement Part)> parts)
    {
        foreach (var (kind, part) in parts.OrderBy(each => each.Kind))
        {
            switch (kind)
            {
                case EcsKind.Definition: Add(Read<EcsTaskDefinition>(part)); break;
                case EcsKind.Cluster: _clusters.Add(Read<EcsCluster>(part)); break;
                case EcsKind.Instance: Add(Read<EcsInstance>(part)); break;
                case EcsKind.Service: Add(Read<EcsService>(part)); break;
                default: Add(Read<EcsTask>(part)); break;
            }
        }
        foreach (var cluster in _clusters)
        {
            foreach (var task in cluster.Tasks.Values.ToArray()) Resume(task);
            foreach (var instance in cluster.Instances.Where(i => i.Terminated).ToArray()) RemoveInstance(instance, "terminated");
            foreach (var service in cluster.Services) CountTasks(service);
            KickAll(cluster);
        }
    }

    private static T Read<T>(JsonElement part) => part.Deserialize<T>(Json) ?? throw new JsonException("a part is null");

    /// <summary>Cluster of an instance, a service or a task: <c>…:task/CLUSTER/ID</c>.</summary>
    private EcsCluster? ClusterOf(string arn) => FindCluster(arn[..arn.LastIndexOf('/')]);

    private void Add(EcsTaskDefinition definition)
    {
        if (!_families.TryGetValue(definition.Family, out var revisions)) _families.Add(definition.Family, revisions = []);
        revisions.Add(definition);
    }

    private void Add(EcsInstance instance)
    {
        instance.Cluster = ClusterOf(instance.Arn)!;
        instance.AgentConnected = !instance.Terminated;
        instance.Cluster.Instances.Add(instance);
    }

    private void Add(EcsService service)
    {
        foreach (var deployment in service.Deployments) deployment.Definition = TaskDefinition(deployment.DefinitionArn);
        service.Cluster = ClusterOf(service.Arn)!;
        service.Cluster.Services.Add(service);
    }

    private void Add(EcsTask task)
    {
        // A stopped task is stored for a while after its cluster was deleted.
        if (ClusterOf(task.Arn) is not { } cluster) return;

        task.Definition = TaskDefinition(task.DefinitionArn);
        // the instance of a stopped task may be long gone
        task.Instance = cluster.Instances.Find(i => i.Arn == task.InstanceArn) ?? new EcsInstance
        {
            Arn = task.InstanceArn,
            Spec = task.InstanceSpec,
            RegisteredAt = task.CreatedAt,
            Cluster = cluster,
            Status = EcsInstanceStatus.Inactive,
        };
        task.Service = cluster.Services.Find(s => GroupOf(s) == task.Group);
        task.Deployment = task.Service?.Deployments.Find(d => d.Id == task.StartedBy);
        _tasks.Add(task.Arn, task);
        cluster.Tasks.Add(task.Arn, task);
        if (task.LastStatus == EcsTaskStatus.Stopped) return;
        task.Instance.Tasks.Add(task);
        task.Service?.Tasks.Add(task);
    }

    private void Resume(EcsTask task)
    {
        if (task.LastStatus == EcsTaskStatus.Stopped)
        {
            After(_timings.StoppedTaskKept - (Now - (task.StoppedAt ?? Now)), () => Forget(task));
            return;
        }
        if (!task.Live)
        {
            if (task.StartedAt is not null) task.ExitCode ??= KilledExitCode;
            Finish(task);
            return;
        }
        if (task.LastStatus < EcsTaskStatus.Running)
        {
            Provisioned(task);
            return;
        }
        task.HoldsHost = true;
        task.Health = EcsHealth.Unknown;
        // in the queue, not now: the runtime is registered after the state was read
        task.Pending = After(TimeSpan.Zero, () => Launch(task));
        if (!task.Definition.HasHealthCheck && !task.WasHealthy) After(_timings.HealthyWithoutCheck, () => Healthy(task));
    }
}
