using Amazon.ECS.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Running;
using Quorum.Rollout;
using Quorum.Rollout.Driving;
using Quorum.Rollout.Observing;
using Task = System.Threading.Tasks.Task;

namespace Quorum.Base.Cluster.Slots;

/// <summary>
/// Deregisters container instances whose agent is disconnected. If such an instance is terminated, ECS keeps it registered forever and
/// refuses to delete the cluster.
/// </summary>
internal sealed class DisconnectedInstances(StageContext context)
{
    /// <summary>Deregisters the slots' container instances that no longer exist in EC2.</summary>
    /// <returns>A description of each deregistered instance, for use in messages.</returns>
    public async Task<IReadOnlyList<string>> DeregisterDeadAsync(CancellationToken cancellation)
    {
        var disconnected = await FindAsync(cancellation);
        var slotInstances = disconnected.FindAll(instance => EcsClusterReader.SlotOf(instance) is not null);
        if (slotInstances.Count == 0) return [];

        context.Facts.Discard();
        var alive = await context.Aws.Ec2.InstancesAsync(
            context.Settings.ClusterName, TaggedInstances.SlotTag, [], ["pending", "running", "stopping", "stopped"], cancellation);
        var aliveIds = alive.Select(instance => instance.InstanceId);
        var dead = slotInstances.ExceptBy(aliveIds, instance => instance.Ec2InstanceId).ToList();

        foreach (var instance in dead) await DeregisterAsync(instance, cancellation);
        return dead.ConvertAll(
            instance => $"the terminated instance {instance.Ec2InstanceId} of {EcsClusterReader.SlotOf(instance)}");
    }

    /// <summary>
    /// Deregisters every disconnected instance before the cluster is destroyed. This includes running instances, because they are about to
    /// be terminated.
    /// </summary>
    public async Task DeregisterAllAsync(CancellationToken cancellation)
    {
        foreach (var instance in await FindAsync(cancellation)) await DeregisterAsync(instance, cancellation);
    }

    /// <summary>
    /// Returns a wrapper that terminates an instance, and also deregisters it from ECS if its agent was disconnected. Otherwise ECS would
    /// not release the instance's task immediately.
    /// </summary>
    public IInstancePort Wrap(IInstancePort port) => new DeregisteringPort(this, port);

    private async Task<List<ContainerInstance>> FindAsync(CancellationToken cancellation)
    {
        try
        {
            var instances = await context.EcsCluster.InstancesAsync(cancellation);
            return [.. instances.Where(instance => instance.AgentConnected != true)];
        }
        catch (RefusedPortException e) when (e.InnerException is ClusterNotFoundException)
        {
            return [];
        }
    }

    private async Task DeregisterAsync(ContainerInstance instance, CancellationToken cancellation)
    {
        // Force is needed, because ECS still counts the instance's tasks as running.
        var request = new DeregisterContainerInstanceRequest
        {
            Cluster = context.Settings.EcsClusterName,
            ContainerInstance = instance.ContainerInstanceArn,
            Force = true,
        };
        await AwsFailures.Classify(
            $"ecs:DeregisterContainerInstance {instance.Ec2InstanceId}",
            () => context.Aws.Ecs.DeregisterContainerInstanceAsync(request, cancellation),
            cancellation);
    }

    private sealed class DeregisteringPort(DisconnectedInstances disconnected, IInstancePort port) : IInstancePort
    {
        public ValueTask<InstanceSnapshot> ReadAsync(Goal goal, CancellationToken cancellation) => port.ReadAsync(goal, cancellation);

        public async ValueTask TerminateAsync(string instanceId, CancellationToken cancellation)
        {
            // List the disconnected instances before terminating. Afterwards, an agent that was healthy would appear disconnected too.
            var disconnectedBefore = await disconnected.FindAsync(cancellation);
            await port.TerminateAsync(instanceId, cancellation);
            foreach (var instance in disconnectedBefore.Where(each => each.Ec2InstanceId == instanceId))
                await disconnected.DeregisterAsync(instance, cancellation);
        }
    }
}
