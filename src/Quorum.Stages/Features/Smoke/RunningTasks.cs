using Amazon.ECS;
using Quorum.Base.Clients.Aws;

namespace Quorum.Features.Smoke;

/// <param name="TaskDefinition">Family and revision, e.g. <c>quorum-local-es-a1:4</c>.</param>
/// <param name="Digest">Digest that the container runs; null while ECS does not know it yet.</param>
/// <param name="Status">ECS's last status, e.g. <c>RUNNING</c>.</param>
/// <param name="ServiceRevision">Family and revision the service wants.</param>
internal sealed record RunningTask(
    string Slot, string TaskDefinition, string? Digest, string Status, string ServiceRevision, bool DeploymentUnderWay, string Reason = "");

/// <summary>What ECS runs in the slots: which revision, which digest.</summary>
internal static class RunningTasks
{
    /// <param name="slots">Slot names; each is the name of its service.</param>
    public static async Task<IReadOnlyList<RunningTask>> ReadAsync(
        IAmazonECS ecs, string cluster, IEnumerable<string> slots, CancellationToken cancellation)
    {
        var reader = new EcsClusterReader(ecs, cluster);
        var services = await reader.ServicesAsync(slots, cancellation);
        var tasks = (await reader.TasksAsync([DesiredStatus.RUNNING], cancellation)).ToLookup(task => task.Group, StringComparer.Ordinal);
        return
        [
            .. from service in services
               let deployments = service.Deployments ?? []
               let deploys = deployments.Count > 1 || deployments.Exists(each => each.RolloutState == DeploymentRolloutState.IN_PROGRESS)
               from task in tasks[$"service:{service.ServiceName}"]
               let containers = task.Containers ?? []
               select new RunningTask(
                   service.ServiceName,
                   LastPart(task.TaskDefinitionArn),
                   containers.Find(container => container.ImageDigest is not null)?.ImageDigest,
                   task.LastStatus ?? "",
                   LastPart(service.TaskDefinition),
                   deploys,
                   containers.Find(container => container.Reason is { Length: > 0 })?.Reason ?? ""),
        ];
    }

    // arn:aws:ecs:region:account:task-definition/family:3 → family:3
    private static string LastPart(string? arn) => arn is null ? "" : arn[(arn.LastIndexOf('/') + 1)..];
}
