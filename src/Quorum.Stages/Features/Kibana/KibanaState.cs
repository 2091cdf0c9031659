using Amazon.ECS;
using Amazon.ECS.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Stack.Graph;
using Quorum.Infra.Kibana;
using EcsTask = Amazon.ECS.Model.Task;

namespace Quorum.Features.Kibana;

/// <summary>The state of Kibana's ECS service and its tasks.</summary>
/// <param name="Service">Null when the ECS service does not exist.</param>
/// <param name="DeployedTask">The image and configuration in the service's task definition, or null if there is no service.</param>
/// <param name="Tasks">The service's tasks, including those that have stopped within the hour.</param>
internal sealed record KibanaState(Service? Service, KibanaTask? DeployedTask, IReadOnlyList<EcsTask> Tasks)
{
    public const string PermissionsHint =
        "GitHub's deploy role needs the IAM policy deploy-kibana; if it is missing, ask an AWS administrator to run ProvisionInfra";

    /// <summary>The tasks that have not stopped yet.</summary>
    public IEnumerable<EcsTask> LiveTasks => Tasks.Where(task => task.LastStatus != DesiredStatus.STOPPED.Value);

    /// <summary>The newest healthy task, or null if no task is healthy.</summary>
    public EcsTask? HealthyTask => LiveTasks
        .Where(task => task.DesiredStatus == DesiredStatus.RUNNING.Value && task.HealthStatus == HealthStatus.HEALTHY)
        .MaxBy(task => task.CreatedAt);

    public IReadOnlyList<LoadBalancer> Balancers => Service?.LoadBalancers ?? [];

    public bool IsAttachedTo(string targetGroup) => Balancers.Any(each => each.TargetGroupArn == targetGroup);

    public bool HasSubnetsOf(KibanaOutputs outputs) =>
        outputs.SubnetIds.ToHashSet().SetEquals(Service?.NetworkConfiguration?.AwsvpcConfiguration?.Subnets ?? []);

    /// <summary>
    /// True while tasks of an earlier ECS deployment are running. Changing subnets or target groups starts a new deployment even if the
    /// revision is the same.
    /// </summary>
    public bool HasOutdatedTasks => LiveTasks.Any(task => task.StartedBy != PrimaryDeployment?.Id);

    public bool HasRolloutFailed => PrimaryDeployment?.RolloutState == DeploymentRolloutState.FAILED;

    /// <summary>The private address of the <see cref="HealthyTask"/> task.</summary>
    public string? Address =>
        HealthyTask?.Containers?.FirstOrDefault()?.NetworkInterfaces?.FirstOrDefault()?.PrivateIpv4Address;

    /// <summary>A description of Kibana's problem, or null when a task with the service's revision is healthy.</summary>
    public string? Problem
    {
        get
        {
            if (Service is null) return "the service is not deployed";
            if (Service.DesiredCount == 0) return "the service is stopped";
            if (HealthyTask?.TaskDefinitionArn == Service.TaskDefinition) return null;

            var problem = HealthyTask is null
                ? "no task is healthy"
                : "the new task is not healthy, and the old task still serves requests";
            return problem + DescribeLastStop();
        }
    }

    private Deployment? PrimaryDeployment => Service?.Deployments?.Find(each => each.Status == "PRIMARY");

    public static async Task<KibanaState> ReadAsync(EcsClusterReader ecs, CancellationToken cancellation)
    {
        var tasks = ecs.TasksAsync([DesiredStatus.RUNNING, DesiredStatus.STOPPED], cancellation);
        var services = await ecs.ServicesAsync([KibanaComponent.Name], cancellation);
        var service = services.FirstOrDefault(each => each.Status == "ACTIVE");
        var revision = service is null ? null : await ecs.DefinitionAsync(service.TaskDefinition, cancellation);
        var deployedTask = revision is null ? null : KibanaTask.Of(revision);

        var ownTasks = (await tasks).Where(task => task.Group == $"service:{KibanaComponent.Name}");
        return new(service, deployedTask, [.. ownTasks]);
    }

    public override string ToString() => Problem ?? $"{DeployedTask?.Version}, healthy";

    private string DescribeLastStop()
    {
        var last = Tasks.Except(LiveTasks)
            .Where(task => task.TaskDefinitionArn == Service?.TaskDefinition)
            .MaxBy(task => task.CreatedAt);
        if (last is null) return "";

        var reason = last.Containers?.FirstOrDefault()?.Reason ?? last.StoppedReason;
        return $" (the most recent task to stop gave this reason: {reason})";
    }
}
