using Amazon.ECS;
using Amazon.ECS.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Foundation;
using Quorum.Infra.Config;
using Quorum.Rollout;
using Quorum.Rollout.Driving;
using Task = System.Threading.Tasks.Task;

namespace Quorum.Base.Cluster.Slots;

/// <summary>
/// Brings a new image to the slots' instances while every slot still runs: a slot is then down for a restart and not for a download, and an
/// image that cannot be pulled stops nothing. ECS has no call for it, but an agent pulls for any task, so one runs that ends at once.
/// <c>src/Quorum.Infra/userdata/slot.sh</c> makes the agents keep the image.
/// </summary>
internal sealed class ImagePull(IAmazonECS ecs, string cluster, IClock clock)
{
    /// <summary>Reserved, not a limit. Elasticsearch leaves more than this of any instance.</summary>
    private const int MemoryMiB = 16;

    /// <summary>An agent gives up by itself when a registry sends nothing for a minute.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);

    private readonly EcsClusterReader _cluster = new(ecs, cluster);

    /// <summary>
    /// Ends when the instances have the image. One that is away, or has no room for the task, gets it when its slot starts.
    /// </summary>
    /// <exception cref="RefusedPortException">An instance cannot pull or run the image.</exception>
    /// <exception cref="TransientPortException">Trying again may help.</exception>
    public async Task RunAsync(Goal goal, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var images = await FindNewAsync(goal, cancellation);
        if (images.Count == 0) return;
        progress.Report(new("image", "being pulled by the slots' instances"));
        var slots = (await _cluster.InstancesAsync(cancellation))
            .Where(instance => instance.Status == "ACTIVE" && images.ContainsKey(EcsClusterReader.SlotOf(instance) ?? ""))
            .ToDictionary(instance => instance.ContainerInstanceArn, instance => EcsClusterReader.SlotOf(instance)!);
        var tasks = new List<InstanceTask>();
        foreach (var instances in slots.Keys.GroupBy(instance => images[slots[instance]]))
        {
            var revision = await RegisterAsync(goal.ClusterName, instances.Key, cancellation);
            tasks.AddRange(await new InstanceTasks(ecs, cluster, clock) { What = "the slots' instances to pull the image" }
                .RunAsync(revision, instances, Limit, cancellation));
        }
        var failed = tasks.Where(task => task.End == InstanceTaskEnd.Failed).GroupBy(task => task.Reason, task => slots[task.Instance]);
        if (failed.Any())
            throw new RefusedPortException(
                "the new image cannot be pulled, so this run stopped no slot. The pull failed on the EC2 instances of "
                    + string.Join("; ", failed.Select(each => $"{string.Join(", ", each)}: {each.Key}")));
        foreach (var slot in images.Keys.Except(tasks.Where(task => task.End == InstanceTaskEnd.Done).Select(task => slots[task.Instance])))
            progress.Report(new(
                slot, "could not pull the image in advance, and will pull it at start-up",
                Detail: tasks.Find(task => slots[task.Instance] == slot)?.Reason ?? "it has no ACTIVE ECS container instance"));
    }

    /// <returns>Slot → the image that it gets and does not have, and the role that pulls it.</returns>
    private async Task<Dictionary<string, (string Image, string Role)>> FindNewAsync(Goal goal, CancellationToken cancellation)
    {
        var found = new Dictionary<string, (string, string)>(StringComparer.Ordinal);
        var targets = goal.Slots.ToDictionary(slot => slot.Name, slot => slot.Target);
        foreach (var service in await _cluster.ServicesAsync(targets.Keys, cancellation))
        {
            if (targets[service.ServiceName] is not { } target || service.Status != "ACTIVE" || service.TaskDefinition == target) continue;
            var next = await _cluster.DefinitionAsync(target, cancellation);
            var present = await _cluster.DefinitionAsync(service.TaskDefinition, cancellation);
            if (TaskDefinitionSpec.ContainerOf(next)?.Image is { } image && image != TaskDefinitionSpec.ContainerOf(present)?.Image)
                found.Add(service.ServiceName, (image, next!.ExecutionRoleArn));
        }
        return found;
    }

    /// <summary>A definition of its own: the slot's wants nearly all of the instance's memory, which the slot has.</summary>
    private async Task<string> RegisterAsync(string clusterName, (string Image, string Role) pulled, CancellationToken cancellation)
    {
        var wanted = new RegisterTaskDefinitionRequest
        {
            Family = TaskDefinitionSpec.Family(clusterName, SlotSpec.ImagePull),
            ExecutionRoleArn = pulled.Role,
            NetworkMode = NetworkMode.Host,
            RequiresCompatibilities = [Compatibility.EC2.Value],
            ContainerDefinitions =
            [
                new() { Name = SlotSpec.ImagePull, Image = pulled.Image, MemoryReservation = MemoryMiB, EntryPoint = ["/bin/true"] },
            ],
        };
        var definitions = new TaskDefinitions(ecs, _cluster);
        return await definitions.FindAsync(wanted, null, cancellation) ?? await definitions.RegisterAsync(wanted, cancellation);
    }
}
