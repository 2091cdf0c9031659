using Amazon.ECS;
using Amazon.ECS.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster.Slots;
using Quorum.Foundation;
using Quorum.Infra.Config;
using Task = System.Threading.Tasks.Task;

namespace Quorum.Operations.Roll;

/// <summary>Empties a stopped slot's data volume with a task on its instance.</summary>
internal sealed class VolumeWipe(IAmazonECS ecs, string cluster, IClock clock)
{
    /// <summary>
    /// The script that empties the data folder. Its task definition outlives this run and could be started again. The script therefore
    /// refuses to run after its deadline, on another slot's volume, or while a node is running. Its arguments are the data folder, the slot
    /// and the deadline.
    /// </summary>
    internal const string Script = """
        set -eu
        cd "$1"
        [ ! -s .quorum-slot ] || [ "$(cat .quorum-slot)" = "$2" ]
        [ "$(date +%s)" -lt "$3" ]
        if command -v flock >/dev/null; then exec 9>>.quorum-lock; flock --nonblock 9; fi
        shopt -s dotglob nullglob
        for entry in *; do
          case "$entry" in lost+found | .quorum-slot | .quorum-lock) ;; *) rm -rf -- "$entry" ;; esac
        done
        """;

    private const string Name = "quorum-wipe";
    private const int MemoryMiB = 16;

    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(10);

    private readonly EcsClusterReader _cluster = new(ecs, cluster);

    /// <summary>Returns true while an earlier wipe task or an image pull is still running.</summary>
    public async Task<bool> IsInProgressAsync(string clusterName, CancellationToken cancellation)
    {
        var tasks = await _cluster.TasksAsync([DesiredStatus.RUNNING], cancellation);
        return tasks.Any(task => task.TaskDefinitionArn.Contains($"/{Family(clusterName)}:", StringComparison.Ordinal));
    }

    /// <param name="instance">EC2 id of the slot's instance.</param>
    /// <param name="revision">A task definition of the slot. Its image runs the script.</param>
    /// <exception cref="StageException">The wipe failed, so the volume might still contain data.</exception>
    public async Task RunAsync(
        string clusterName, string slot, string instance, string revision, CancellationToken cancellation)
    {
        Remedy checkSlot = $"check the slot with {Advice.Status}";
        var slotDefinition = await _cluster.DefinitionAsync(revision, cancellation);
        if (slotDefinition is null) throw WipeError($"task definition {revision} does not exist any more", checkSlot);

        var request = WipeDefinition(clusterName, slot, slotDefinition);
        var wipeRevision = await new TaskDefinitions(ecs, _cluster).RegisterAsync(request, cancellation);

        var instances = await _cluster.InstancesAsync(cancellation);
        var targets = instances
            .Where(each => each.Ec2InstanceId == instance && each.Status == "ACTIVE")
            .Select(each => each.ContainerInstanceArn);
        var tasks = new InstanceTasks(ecs, cluster, clock) { What = $"the volume of {slot} to be emptied" };
        var results = await tasks.RunAsync(wipeRevision, targets, TimeLimit, cancellation);

        if (results is not [var result])
            throw WipeError($"instance {instance} is gone", $"when the slot has a new instance: {Advice.Rerun}");
        if (result.End != InstanceTaskEnd.Done)
            throw WipeError(
                result.Reason,
                $"check that the slot's own volume is attached to {instance} and that no container uses it, then {Advice.Rerun}");

        StageException WipeError(string why, Remedy remedy) =>
            new($"The volume of {slot} could not be emptied: {why}. The slot stays stopped.", remedy);
    }

    private RegisterTaskDefinitionRequest WipeDefinition(string clusterName, string slot, TaskDefinition slotDefinition)
    {
        var deadline = (clock.Now + TimeLimit).ToUnixTimeSeconds();
        return new()
        {
            Family = Family(clusterName),
            ExecutionRoleArn = slotDefinition.ExecutionRoleArn,
            NetworkMode = NetworkMode.Host,
            RequiresCompatibilities = [Compatibility.EC2.Value],
            Volumes = [new() { Name = Name, Host = new() { SourcePath = TaskDefinitionSpec.HostDataPath } }],
            ContainerDefinitions =
            [
                new()
                {
                    Name = Name,
                    Image = TaskDefinitionSpec.ContainerOf(slotDefinition)!.Image,
                    MemoryReservation = MemoryMiB,
                    EntryPoint = ["/bin/bash", "-c", Script.ReplaceLineEndings("\n"), Name],
                    Command = [TaskDefinitionSpec.ContainerDataPath, slot, $"{deadline}"],
                    MountPoints = [new() { SourceVolume = Name, ContainerPath = TaskDefinitionSpec.ContainerDataPath }],
                },
            ],
        };
    }

    // The deploy role may start standalone ECS tasks from only one task definition family: the family that pulls images before a roll. The
    // wipe task therefore uses that family too.
    private static string Family(string clusterName) => TaskDefinitionSpec.Family(clusterName, SlotSpec.ImagePull);
}
