using Amazon.ECS;
using Amazon.ECS.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Running;
using Quorum.Base.Stack.Company;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Rollout.Driving;
using Task = System.Threading.Tasks.Task;

namespace Quorum.Operations.Destroying;

/// <summary>
/// Deletes the ECS services, because ECS cannot delete a cluster that has services. Pulumi does not manage the services, because the roll
/// creates them.
/// </summary>
internal sealed class ClusterShutdown(StageContext context, ResourceGraph stack)
{
    /// <summary>How long to wait for ECS to stop the tasks or remove the services. This is longer than a node's stop timeout.</summary>
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private string ClusterName => context.Settings.EcsClusterName;

    /// <summary>False if the stack has no ECS cluster of this name. One that exists anyway belongs to somebody else.</summary>
    private bool IsInStack => IsInStackAs(AwsTypes.EcsCluster, ClusterName);

    /// <summary>Returns the services that the shutdown deletes.</summary>
    /// <exception cref="StageException">The ECS cluster has a service that is neither Quorum's nor in the stack.</exception>
    public async Task<IReadOnlyList<Service>> RequireOwnServicesAsync(CancellationToken cancellation)
    {
        if (!IsInStack) return [];

        var services = await AwsFailures.Explain(
            "The ECS cluster's services could not be read",
            "ecs:Describe*, ecs:List*",
            () => context.EcsCluster.ServicesAsync(cancellation));
        var foreign = services
            .Where(service => service.Status == "ACTIVE" && !ForeignResources.IsOurs(service, context.Settings.ClusterName))
            .Select(service => service.ServiceName)
            .Where(name => !IsInStackAs(AwsTypes.EcsService, name))
            .ToList();
        if (foreign.Count == 0) return services;

        throw new StageException(
            $"Nothing was deleted, because the ECS cluster {ClusterName} has services that Quorum did not create: {Words.List(foreign)}.",
            $"ask their owners to delete them or move them to another ECS cluster, then {Advice.Rerun}");
    }

    public async Task RunAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        if (!IsInStack) return;

        var services = await RequireOwnServicesAsync(cancellation);
        foreach (var service in services)
        {
            progress.Report(new(service.ServiceName, "stopping"));
            await SlotGuard.DeleteServiceAsync(context, service.ServiceName, cancellation);
        }

        await new DisconnectedInstances(context).DeregisterAllAsync(cancellation);
        await WaitForTasksAsync(cancellation);
        await WaitForServicesAsync([.. services.Select(service => service.ServiceName)], cancellation);
    }

    private bool IsInStackAs(string type, string name) => stack.OfType(type).Any(resource => resource.Text("name") == name);

    private async Task WaitForTasksAsync(CancellationToken cancellation)
    {
        List<Amazon.ECS.Model.Task> liveTasks = [];
        var wait = new Wait("the slots' tasks to stop", TimeLimit, PollInterval, context.Clock);
        if (await wait.UntilAsync(HaveStoppedAsync, cancellation)) return;

        var groups = Words.List(liveTasks.Select(task => task.Group));
        throw new StageException(
            $"{Words.Count(liveTasks.Count, "task")} of {ClusterName} did not stop "
                + $"within {TimeLimit.TotalMinutes:0} minutes: {groups}",
            "check the ECS agents on the tasks' instances, then run the same command again: it continues where it stopped");

        async Task<bool> HaveStoppedAsync()
        {
            liveTasks = await LiveTasksAsync(cancellation);
            return liveTasks.Count == 0;
        }
    }

    /// <summary>
    /// Waits until the deleted services are inactive. A service keeps draining for a while after its last task stops, which blocks deleting
    /// the cluster.
    /// </summary>
    private async Task WaitForServicesAsync(IReadOnlyList<string> services, CancellationToken cancellation)
    {
        var wait = new Wait("ECS to remove the services", TimeLimit, PollInterval, context.Clock);
        if (await wait.UntilAsync(AreInactiveAsync, cancellation)) return;

        var failure = $"ECS did not remove the services of {ClusterName} within {TimeLimit.TotalMinutes:0} minutes.";
        throw new StageException(failure, Advice.Rerun);

        async Task<bool> AreInactiveAsync()
        {
            var known = await context.EcsCluster.ServicesAsync(services, cancellation);
            return known.All(service => service.Status == "INACTIVE");
        }
    }

    private async Task<List<Amazon.ECS.Model.Task>> LiveTasksAsync(CancellationToken cancellation)
    {
        try
        {
            var tasks = await context.EcsCluster.TasksAsync(
                [DesiredStatus.RUNNING, DesiredStatus.STOPPED], cancellation);
            return [.. tasks.Where(task => task.LastStatus != DesiredStatus.STOPPED.Value)];
        }
        catch (RefusedPortException e) when (e.InnerException is ClusterNotFoundException)
        {
            return [];
        }
    }
}
