using Amazon.ECS;
using Amazon.ECS.Model;
using Quorum.Aws;
using Quorum.Infra.Components;
using EcsTask = Amazon.ECS.Model.Task;

namespace Quorum.Roll;

/// <summary>Kibana as ECS sees it.</summary>
/// <param name="Service">Null when there is none.</param>
/// <param name="Runs">What the service's revision runs; null without a service.</param>
/// <param name="Tasks">Also those that have stopped within the hour.</param>
internal sealed record KibanaState(Service? Service, KibanaTask? Runs, IReadOnlyList<EcsTask> Tasks)
{
    public const string Rights = "the policy deploy-kibana, which an administrator's ProvisionInfra attaches";

    /// <summary>Those that have not stopped yet.</summary>
    public IEnumerable<EcsTask> Left => Tasks.Where(task => task.LastStatus != DesiredStatus.STOPPED.Value);

    /// <summary>The newest task that answers; null when none does.</summary>
    public EcsTask? Healthy => Left.Where(task => task.DesiredStatus == DesiredStatus.RUNNING.Value)
        .Where(task => task.HealthStatus == HealthStatus.HEALTHY).MaxBy(task => task.CreatedAt);

    public bool HasGivenUp => Service?.Deployments?.Find(each => each.Status == "PRIMARY")?.RolloutState == DeploymentRolloutState.FAILED;

    /// <summary>Of <see cref="Healthy"/>.</summary>
    public string? Address => Healthy?.Containers?.FirstOrDefault()?.NetworkInterfaces?.FirstOrDefault()?.PrivateIpv4Address;

    /// <summary>Null when it is healthy, on its service's revision.</summary>
    public string? Trouble =>
        Service is null ? "it is not deployed"
        : Service.DesiredCount == 0 ? "it is stopped"
        : Healthy?.TaskDefinitionArn == Service.TaskDefinition ? null
        : $"{(Healthy is null ? "no task is healthy" : "the former task still serves, and the new one is not healthy")}{LastEnd}";

    private string LastEnd =>
        Tasks.Except(Left).Where(task => task.TaskDefinitionArn == Service?.TaskDefinition).MaxBy(task => task.CreatedAt) is { } ended
            ? $" (the last one stopped: {ended.Containers?.FirstOrDefault()?.Reason ?? ended.StoppedReason})"
            : "";

    public static async Task<KibanaState> ReadAsync(EcsClusterReader ecs, CancellationToken cancellation)
    {
        var tasks = ecs.TasksAsync([DesiredStatus.RUNNING, DesiredStatus.STOPPED], cancellation);
        var service = (await ecs.ServicesAsync([Kibana.Name], cancellation)).FirstOrDefault(each => each.Status == "ACTIVE");
        var revision = service is null ? null : await ecs.DefinitionAsync(service.TaskDefinition, cancellation);
        return new(
            service,
            revision is null ? null : KibanaTask.Of(revision),
            [.. (await tasks).Where(task => task.Group == $"service:{Kibana.Name}")]);
    }

    public override string ToString() => Trouble ?? $"{Runs?.Version}, healthy";
}
