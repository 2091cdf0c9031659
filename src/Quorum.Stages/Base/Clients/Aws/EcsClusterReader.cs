using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Amazon.ECS;
using Amazon.ECS.Model;
using Quorum.Base.Clients.Sharing;
using Quorum.Rollout.Driving;
using EcsTask = Amazon.ECS.Model.Task;

namespace Quorum.Base.Clients.Aws;

/// <summary>
/// Reads one ECS cluster: every page, and as many items per call as ECS allows. A failed call arrives as
/// <see cref="TransientPortException"/> or <see cref="RefusedPortException"/>.
/// </summary>
internal sealed class EcsClusterReader(IAmazonECS ecs, string cluster)
{
    private const int ServicesPerPage = 100, ServicesPerCall = 10, TasksPerCall = 100, InstancesPerCall = 100;

    /// <summary>By ARN. The stages of one run share a client, and so what it has read.</summary>
    private static readonly ConditionalWeakTable<IAmazonECS, ConcurrentDictionary<string, TaskDefinition>> Revisions = [];

    private readonly ConcurrentDictionary<string, TaskDefinition> _revisions = Revisions.GetOrCreateValue(ecs);

    /// <summary>By ARN. ECS lists a stopped task for an hour, and the task never changes again.</summary>
    private Dictionary<string, EcsTask> _stoppedTasks = [];

    private ImmutableArray<ContainerInstance> _readyInstances = [];

    /// <summary>Returns true if the ECS cluster exists, and lacks the tag of the given Quorum cluster.</summary>
    public async Task<bool> IsForeignAsync(string owner, CancellationToken cancellation)
    {
        var request = new DescribeClustersRequest { Clusters = [cluster], Include = ["TAGS"] };
        var response = await AskAsync(() => ecs.DescribeClustersAsync(request, cancellation), cancellation);

        // A deleted cluster stays INACTIVE for a while, without its tags.
        return response.Clusters is [{ Status: not "INACTIVE" } found]
            && found.Tags?.Find(tag => tag.Key == TaggedInstances.ClusterTag)?.Value != owner;
    }

    /// <returns>All services; none when the cluster does not exist.</returns>
    public async Task<IReadOnlyList<Service>> ServicesAsync(CancellationToken cancellation)
    {
        try
        {
            var arns = await PagesAsync(
                next => ecs.ListServicesAsync(new() { Cluster = cluster, MaxResults = ServicesPerPage, NextToken = next }, cancellation),
                page => (page.ServiceArns, page.NextToken),
                cancellation);

            // Others ask by name, and only equal questions share their answer.
            return await ServicesAsync(arns.Select(arn => arn.Split('/')[^1]), cancellation);
        }
        catch (RefusedPortException e) when (e.InnerException is ClusterNotFoundException)
        {
            return [];
        }
    }

    /// <param name="services">Names or ARNs.</param>
    /// <returns>Those that ECS knows; a deleted one is INACTIVE for a while.</returns>
    public Task<IReadOnlyList<Service>> ServicesAsync(IEnumerable<string> services, CancellationToken cancellation) => DescribeAsync(
        services,
        ServicesPerCall,
        some => ecs.DescribeServicesAsync(new() { Cluster = cluster, Services = some }, cancellation),
        answer => answer.Services,
        cancellation);

    /// <param name="statuses">Desired statuses. STOPPED also finds tasks that are still stopping.</param>
    public async Task<IReadOnlyList<EcsTask>> TasksAsync(IEnumerable<DesiredStatus> statuses, CancellationToken cancellation)
    {
        var arns = new HashSet<string>(StringComparer.Ordinal);
        foreach (var status in statuses)
            arns.UnionWith(await PagesAsync(
                next => ecs.ListTasksAsync(new() { Cluster = cluster, DesiredStatus = status, NextToken = next }, cancellation),
                page => (page.TaskArns, page.NextToken),
                cancellation));

        var stopped = _stoppedTasks;
        var described = await TasksAsync(arns.Where(arn => !stopped.ContainsKey(arn)), cancellation);
        List<EcsTask> tasks = [.. described, .. arns.Where(stopped.ContainsKey).Select(arn => stopped[arn])];
        _stoppedTasks = tasks.Where(task => task is { LastStatus: "STOPPED", StoppedAt: not null }).ToDictionary(task => task.TaskArn);
        return tasks;
    }

    /// <returns>Those that ECS knows: one that was just started may not be visible yet.</returns>
    public Task<IReadOnlyList<EcsTask>> TasksAsync(IEnumerable<string> arns, CancellationToken cancellation) => DescribeAsync(
        arns,
        TasksPerCall,
        some => ecs.DescribeTasksAsync(new() { Cluster = cluster, Tasks = some }, cancellation),
        answer => answer.Tasks,
        cancellation);

    public async Task<IReadOnlyList<ContainerInstance>> InstancesAsync(CancellationToken cancellation) =>
        await InstancesAsync(await InstanceArnsAsync(status: null, filter: null, cancellation), cancellation);

    /// <summary>
    /// Returns the instances that can start a task. A roll needs them at every poll, and their descriptions are large, so they are
    /// described again only when the list changes. Their task counts and free resources may therefore be out of date.
    /// </summary>
    internal async Task<IReadOnlyList<ContainerInstance>> ReadyInstancesAsync(CancellationToken cancellation)
    {
        var listed = await InstanceArnsAsync(ContainerInstanceStatus.ACTIVE, "agentConnected==true", cancellation);
        var known = _readyInstances;
        var isUnchanged = listed.ToHashSet().SetEquals(known.Select(instance => instance.ContainerInstanceArn));
        if (isUnchanged) return known;

        var described = await InstancesAsync(listed, cancellation);
        return _readyInstances = [.. described.Where(instance => instance is { Status: "ACTIVE", AgentConnected: true })];
    }

    private Task<List<string>> InstanceArnsAsync(ContainerInstanceStatus? status, string? filter, CancellationToken cancellation) =>
        PagesAsync(
            next => ecs.ListContainerInstancesAsync(
                new() { Cluster = cluster, Status = status, Filter = filter, NextToken = next }, cancellation),
            page => (page.ContainerInstanceArns, page.NextToken),
            cancellation);

    private Task<IReadOnlyList<ContainerInstance>> InstancesAsync(List<string> arns, CancellationToken cancellation) => DescribeAsync(
        arns,
        InstancesPerCall,
        some => ecs.DescribeContainerInstancesAsync(new() { Cluster = cluster, ContainerInstances = some }, cancellation),
        answer => answer.ContainerInstances,
        cancellation);

    /// <summary>A revision's content never changes, so it is read once. Its status may be out of date.</summary>
    public async Task<TaskDefinition?> DefinitionAsync(string revision, CancellationToken cancellation) =>
        _revisions.GetValueOrDefault(revision) ?? await FreshDefinitionAsync(revision, cancellation);

    /// <returns>The definitions in the order of the revisions, with null for one that does not exist.</returns>
    public Task<TaskDefinition?[]> DefinitionsAsync(IEnumerable<string> revisions, CancellationToken cancellation) =>
        Concurrently.SelectAsync(revisions, revision => DefinitionAsync(revision, cancellation), cancellation);

    /// <param name="name">A revision, or a family for its newest active revision.</param>
    /// <returns>Null when it does not exist, or no longer.</returns>
    public async Task<TaskDefinition?> FreshDefinitionAsync(string name, CancellationToken cancellation)
    {
        try
        {
            var request = new DescribeTaskDefinitionRequest { TaskDefinition = name };
            var answer = await AskAsync(() => ecs.DescribeTaskDefinitionAsync(request, cancellation), cancellation, $" {name}");
            return _revisions[answer.TaskDefinition.TaskDefinitionArn] = answer.TaskDefinition;
        }
        catch (RefusedPortException e) when (e.InnerException is ClientException)
        {
            return null;
        }
    }

    /// <returns>ARNs of the family's newest active revisions, the newest first.</returns>
    public async Task<IReadOnlyList<string>> NewestRevisionsAsync(string family, int count, CancellationToken cancellation)
    {
        var request = new ListTaskDefinitionsRequest { FamilyPrefix = family, Sort = SortOrder.DESC, MaxResults = count };
        var page = await AskAsync(() => ecs.ListTaskDefinitionsAsync(request, cancellation), cancellation);
        return [.. (page.TaskDefinitionArns ?? []).Take(count)];
    }

    /// <returns>Null when the instance belongs to no slot.</returns>
    public static string? SlotOf(ContainerInstance instance) => AttributeOf(instance, "quorum.slot");

    /// <summary>The agent registers every instance with it.</summary>
    /// <returns>E.g. <c>m6i.large</c>.</returns>
    public static string TypeOf(ContainerInstance instance) => AttributeOf(instance, "ecs.instance-type") ?? "";

    private static string? AttributeOf(ContainerInstance instance, string name) =>
        instance.Attributes?.Find(attribute => attribute.Name == name)?.Value;

    /// <param name="about">Behind the call's name in a failure.</param>
    private static Task<T> AskAsync<T>(Func<Task<T>> call, CancellationToken cancellation, string about = "") =>
        AwsFailures.Classify($"ecs:{typeof(T).Name.Replace("Response", "", StringComparison.Ordinal)}{about}", call, cancellation);

    private static async Task<List<string>> PagesAsync<T>(
        Func<string?, Task<T>> read, Func<T, (List<string>? Arns, string? Next)> content, CancellationToken cancellation)
    {
        var pages = await Pages.ReadAllAsync(next => AskAsync(() => read(next), cancellation), page => content(page).Next);
        return [.. pages.SelectMany(page => content(page).Arns ?? [])];
    }

    private static async Task<IReadOnlyList<TItem>> DescribeAsync<T, TItem>(
        IEnumerable<string> names, int atOnce, Func<List<string>, Task<T>> read, Func<T, List<TItem>?> content,
        CancellationToken cancellation)
    {
        var answers =
            await Concurrently.SelectAsync(names.Chunk(atOnce), some => AskAsync(() => read([.. some]), cancellation), cancellation);
        return [.. answers.SelectMany(answer => content(answer) ?? [])];
    }
}
