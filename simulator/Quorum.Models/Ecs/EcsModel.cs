using Quorum.Models.Kernel;

namespace Quorum.Models.Ecs;

/// <summary>
/// ECS on EC2 capacity in virtual time: clusters, container instances, task definitions, services with their deployments, placement, tasks.
/// Synchronous and single-threaded; every consequence is an action in the event queue, so two runs with equal inputs are equal.
/// The runtime's answers come in through <see cref="ITaskEvents"/>.
/// </summary>
internal sealed partial class EcsModel(
    EventQueue queue, SeededRandom random, EcsTimings timings, EcsOptions options, ITaskRuntime runtime,
    ITaskPreparation? preparation = null)
    : ITaskEvents
{
    private const int HexDigits = 16;
    private readonly EventQueue _queue = queue;
    private readonly SeededRandom _random = random.Fork("ecs");
    private readonly EcsTimings _timings = timings;
    private readonly EcsOptions _options = options;
    private readonly ITaskPreparation _preparation = preparation ?? NoPreparation.Instance;
    private readonly List<EcsCluster> _clusters = [];
    private readonly SortedDictionary<string, List<EcsTaskDefinition>> _families = new(StringComparer.Ordinal);
    private readonly Dictionary<string, EcsTask> _tasks = new(StringComparer.Ordinal);

    /// <summary>Region in all ARNs made from now on.</summary>
    public string Region { get; set; } = options.Region;

    /// <summary>Called for everything of <see cref="Parts"/> that was made, changed or removed, with its ARN.</summary>
    public Action<EcsKind, string>? Changed { get; set; }

    /// <summary>Called once for each task that reached STOPPED, e.g. by a rehearsal's checks.</summary>
    public Action<EcsTask>? TaskStopped { get; set; }

    /// <summary>The addresses that tasks on Fargate can get.</summary>
    public Func<IEnumerable<string>> FargateAddresses { get; set; } = () => [];

    public DateTimeOffset Now => _options.Epoch + _queue.Now;

    public IReadOnlyList<EcsCluster> Clusters => _clusters;

    private string ArnPrefix => $"arn:aws:ecs:{Region}:{_options.Account}:";

    // ---- clusters -------------------------------------------------------------------------------------------------------------

    /// <summary>Creates a cluster, or returns the one with that name: CreateCluster is idempotent.</summary>
    public EcsCluster CreateCluster(string name)
    {
        if (FindCluster(name) is { } existing) return existing;
        var cluster = new EcsCluster($"{ArnPrefix}cluster/{name}", name, Now);
        _clusters.Add(cluster);
        Touch(cluster);
        return cluster;
    }

    /// <summary>The names of the deleted clusters, which ECS goes on describing as INACTIVE.</summary>
    public HashSet<string> DeletedClusters { get; } = [];

    public void TagCluster(EcsCluster cluster, IEnumerable<(string Key, string Value)> tags)
    {
        foreach (var (key, value) in tags) (cluster.Tags ??= [])[key] = value;
        Touch(cluster);
    }

    /// <summary>By name or ARN; null is the cluster named <c>default</c>.</summary>
    public EcsCluster? FindCluster(string? nameOrArn)
    {
        var name = LastSegment(nameOrArn is null or "" ? "default" : nameOrArn);
        foreach (var cluster in _clusters) if (cluster.Name == name) return cluster;
        return null;
    }

    /// <exception cref="EcsException">Something is left in it.</exception>
    public void DeleteCluster(EcsCluster cluster)
    {
        if (cluster.Services.Exists(service => service.Status != EcsServiceStatus.Inactive))
            throw new EcsException("ClusterContainsServicesException", "The Cluster cannot be deleted while Services are active.");
        if (cluster.Instances.Count > 0)
            throw new EcsException(
                "ClusterContainsContainerInstancesException",
                "The Cluster cannot be deleted while Container Instances are active or draining.");
        if (cluster.Tasks.Values.Any(task => task.LastStatus != EcsTaskStatus.Stopped))
            throw new EcsException("ClusterContainsTasksException", "The Cluster cannot be deleted while Tasks are active.");
        _clusters.Remove(cluster);
        DeletedClusters.Add(cluster.Name);
        Touch(cluster);
        foreach (var service in cluster.Services) Touch(service);
        foreach (var task in cluster.Tasks.Keys) Changed?.Invoke(EcsKind.Task, task);
    }

    /// <exception cref="EcsException">ClusterNotFoundException.</exception>
    public EcsCluster Cluster(string? nameOrArn) => FindCluster(nameOrArn) ?? throw EcsException.ClusterNotFound();

    // ---- container instances --------------------------------------------------------------------------------------------------

    /// <summary>
    /// An agent registers. An instance that is already here by its EC2 id keeps its ARN and its registration's attributes.
    /// </summary>
    public EcsInstance RegisterInstance(EcsCluster cluster, EcsInstanceSpec spec)
    {
        if (cluster.Instances.Find(each => each.Spec.Ec2InstanceId == spec.Ec2InstanceId && !each.Terminated) is { } existing)
        {
            SetAgentConnected(existing, true);
            return existing;
        }
        var instance = new EcsInstance
        {
            Arn = $"{ArnPrefix}container-instance/{cluster.Name}/{NewId()}",
            Spec = spec,
            RegisteredAt = Now,
            Cluster = cluster,
        };
        cluster.Instances.Add(instance);
        KickAll(cluster);
        Touch(instance);
        return instance;
    }

    /// <summary>By ARN, id or EC2 instance id.</summary>
    public static EcsInstance? FindInstance(EcsCluster cluster, string arnOrId)
    {
        var id = LastSegment(arnOrId);
        foreach (var instance in cluster.Instances)
        {
            if (instance.Arn == arnOrId || instance.Spec.Ec2InstanceId == id || instance.Arn.EndsWith("/" + id, StringComparison.Ordinal))
                return instance;
        }
        return null;
    }

    /// <summary>ACTIVE ↔ DRAINING. Draining replaces service tasks within the minimum healthy percent and places none.</summary>
    public void SetInstanceStatus(EcsInstance instance, EcsInstanceStatus status)
    {
        if (status == EcsInstanceStatus.Inactive || instance.Status == EcsInstanceStatus.Inactive)
            throw EcsException.Invalid("Container instance status should be one of [ACTIVE, DRAINING].");
        instance.Status = status;
        instance.Version++;
        KickAll(instance.Cluster);
        Touch(instance);
    }

    /// <summary>
    /// The agent loses or regains the control plane; its containers go on. Stops asked for meanwhile happen on reconnection.
    /// </summary>
    public void SetAgentConnected(EcsInstance instance, bool connected)
    {
        if (instance.Terminated || instance.AgentConnected == connected || instance.Status == EcsInstanceStatus.Inactive) return;
        instance.AgentConnected = connected;
        instance.AgentLost = !connected;
        instance.Version++;
        if (connected)
        {
            foreach (var task in instance.Tasks.ToArray())
            {
                if (task.DesiredStatus == EcsTaskStatus.Stopped) BeginStop(task);
                else if (task is { LastStatus: EcsTaskStatus.Pending, HoldsHost: false }) Accept(task);
            }
            KickAll(instance.Cluster);
        }
        Touch(instance);
    }

    /// <summary>The machine is gone at once: containers die now, ECS notices after <see cref="EcsTimings.InstanceLossNoticed"/>.</summary>
    public void TerminateInstance(EcsInstance instance)
    {
        if (instance.Status == EcsInstanceStatus.Inactive) return;
        instance.AgentConnected = false;
        instance.Terminated = true;
        instance.Version++;
        foreach (var task in instance.Tasks.ToArray())
        {
            task.Pending?.Dispose();
            if (!task.InRuntime) continue;
            task.InRuntime = false;
            runtime.Kill(task.Arn);
        }
        After(_timings.InstanceLossNoticed, () =>
        {
            if (instance.AgentLost) EndTasks(instance, "terminated");
            else if (instance.Status != EcsInstanceStatus.Inactive) RemoveInstance(instance, "terminated");
        });
        Touch(instance);
    }

    /// <summary>At once, with its tasks.</summary>
    public void DeregisterInstance(EcsInstance instance) =>
        RemoveInstance(instance, "deregistered");

    private void RemoveInstance(EcsInstance instance, string how)
    {
        instance.Status = EcsInstanceStatus.Inactive;
        instance.Cluster.Instances.Remove(instance);
        EndTasks(instance, how);
    }

    private void EndTasks(EcsInstance instance, string how)
    {
        foreach (var task in instance.Tasks.ToArray())
        {
            task.DesiredStatus = EcsTaskStatus.Stopped;
            task.StopCode ??= EcsStopCode.TerminationNotice;
            task.StoppedReason ??= $"Host EC2 (instance {instance.Spec.Ec2InstanceId}) {how}.";
            Finish(task);
        }
        KickAll(instance.Cluster);
        Touch(instance);
    }

    // ---- task definitions -----------------------------------------------------------------------------------------------------

    /// <summary>Families with their revisions in order.</summary>
    public IReadOnlyDictionary<string, List<EcsTaskDefinition>> Families => _families;

    /// <summary>Always a new revision.</summary>
    public EcsTaskDefinition RegisterTaskDefinition(EcsTaskDefinitionSpec spec)
    {
        if (!spec.Containers.Any(c => c.Essential))
            throw EcsException.Client("A task definition must have at least one essential container.");
        foreach (var container in spec.Containers)
        {
            var wrong = spec.Memory is null && container is { Memory: 0, MemoryReservation: 0 }
                ? "At least one of 'memory' or 'memoryReservation' must be specified."
                : container.Memory > 0 && container.MemoryReservation > container.Memory
                    ? "'memoryReservation' cannot be greater than 'memory'."
                    : null;
            if (wrong is not null) throw EcsException.Client($"Invalid setting for container '{container.Name}'. {wrong}");
        }
        if (spec.Containers.DistinctBy(c => c.Name).Count() != spec.Containers.Count)
            throw EcsException.Client("Container names must be unique within a task definition.");
        foreach (var constraint in spec.PlacementConstraints) constraint.Check();
        var revision = 1 + (_families.TryGetValue(spec.Family, out var revisions) ? revisions[^1].Revision : 0);
        var definition = new EcsTaskDefinition($"{ArnPrefix}task-definition/{spec.Family}:{revision}", revision, spec, Now);
        Add(definition);
        Changed?.Invoke(EcsKind.Definition, definition.Arn);
        return definition;
    }

    /// <summary>By family (its latest active revision), <c>family:revision</c> or ARN; null when there is none.</summary>
    public EcsTaskDefinition? FindTaskDefinition(string name)
    {
        var text = LastSegment(name);
        var colon = text.LastIndexOf(':');
        if (!_families.TryGetValue(colon < 0 ? text : text[..colon], out var revisions)) return null;
        if (colon < 0) return revisions.FindLast(each => !each.IsInactive);
        // Numbers count from 1 without a gap.
        return int.TryParse(text.AsSpan(colon + 1), out var revision) ? revisions.ElementAtOrDefault(revision - 1) : null;
    }

    public EcsTaskDefinition TaskDefinition(string name) =>
        FindTaskDefinition(name) ?? throw EcsException.Client("Unable to describe task definition.");

    public EcsTaskDefinition ActiveTaskDefinition(string name) =>
        TaskDefinition(name) is { IsInactive: false } active ? active : throw EcsException.Client("TaskDefinition is inactive");

    public EcsTaskDefinition DeregisterTaskDefinition(string name)
    {
        var definition = TaskDefinition(name);
        definition.IsInactive = true;
        Changed?.Invoke(EcsKind.Definition, definition.Arn);
        return definition;
    }

    // ---- shared ---------------------------------------------------------------------------------------------------------------

    private static string LastSegment(string nameOrArn)
    {
        var slash = nameOrArn.LastIndexOf('/');
        return slash < 0 ? nameOrArn : nameOrArn[(slash + 1)..];
    }

    private IDisposable After(TimeSpan delay, Action action) =>
        _queue.After(_timings.Jitter > 0 ? delay * (1 + _random.NextDouble() * _timings.Jitter) : delay, action);

    private string NewId() => string.Create(2 * HexDigits, _random, static (span, random) =>
    {
        random.NextUInt64().TryFormat(span[..HexDigits], out _, "x16");
        random.NextUInt64().TryFormat(span[HexDigits..], out _, "x16");
    });

    private string NewNumber()
    {
        const ulong digits19 = 1_000_000_000_000_000_000UL;
        return (digits19 + _random.NextUInt64() % (8 * digits19)).ToString(System.Globalization.CultureInfo.InvariantCulture);
    }

    private void Touch(EcsCluster cluster) => Changed?.Invoke(EcsKind.Cluster, cluster.Arn);

    private void Touch(EcsInstance instance) => Changed?.Invoke(EcsKind.Instance, instance.Arn);

    private void Touch(EcsService service) => Changed?.Invoke(EcsKind.Service, service.Arn);

    /// <summary>With its service, whose deployments and events go with its tasks.</summary>
    private void Touch(EcsTask task)
    {
        Changed?.Invoke(EcsKind.Task, task.Arn);
        if (task.Service is { } service) Touch(service);
    }
}
