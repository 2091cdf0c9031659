using Quorum.Models.Ecs;
using Quorum.Rollout.Observing;

namespace Quorum.Rehearsal.World;

/// <summary>Slots as the real adapter reads them from ECS.</summary>
internal static class SlotViews
{
    public static EcsSnapshot Snapshot(SimWorld world) =>
        new(world.Now, [.. Enumerable.Range(0, world.Scenario.Slots.Length).Select(slot => View(world, slot))]);

    private static SlotService View(SimWorld world, int slot)
    {
        var ready = world.Instances[slot] is { Placeable: true } instance ? instance.Spec.Ec2InstanceId : null;
        if (world.Service(slot) is not { } service) return SlotService.Absent with { InstanceReady = ready is not null };
        var (primary, stops) = (service.Primary, world.Stops);
        return new SlotService
        {
            Exists = true,
            TaskDefinition = primary.Definition.Arn,
            Version = world.VersionOf(primary.Definition.Revision),
            Roles = world.RolesOf(slot, primary.Definition.Revision),
            Desired = service.DesiredCount,
            Deployment = primary.Id,
            Rollout = primary.RolloutState switch
            {
                EcsRolloutState.Failed => RolloutState.Failed,
                EcsRolloutState.Completed => RolloutState.Completed,
                _ => RolloutState.InProgress,
            },
            DeploymentStarted = primary.CreatedAt,
            FailedTasks = Math.Max(primary.FailedTasks, stops.Ended(slot, primary)),
            LiveTasks = service.Tasks.Count,
            Task = service.Tasks.MaxBy(task => task.CreatedAt) is { } newest ? View(newest) : null,
            LastStop = stops.LastStop(slot),
            LastKilled = stops.LastKilled(slot),
            LastFailure = stops.LastFailure(slot),
            InstanceReady = ready is not null,
            ReadyInstance = ready,
        };
    }

    private static TaskView View(EcsTask task) => new(
        task.Arn,
        task.Definition.Arn,
        task.ImageDigest,
        task.DesiredStatus == EcsTaskStatus.Stopped || task.LastStatus >= EcsTaskStatus.Deactivating ? TaskPhase.Stopping
            : task.LastStatus == EcsTaskStatus.Running ? TaskPhase.Running
            : TaskPhase.Starting,
        task.Health switch
        {
            EcsHealth.Healthy => TaskHealth.Healthy,
            EcsHealth.Unhealthy => TaskHealth.Unhealthy,
            _ => TaskHealth.Unknown,
        },
        task.StartedAt,
        task.StoppingAt);
}
