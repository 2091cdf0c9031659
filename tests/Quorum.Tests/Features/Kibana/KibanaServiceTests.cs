using Amazon.ECS;
using Amazon.ECS.Model;
using Quorum.Base.Cluster.Slots;
using Quorum.Features.Kibana;
using Quorum.Tests.Base.Clients.Access;
using EcsTask = Amazon.ECS.Model.Task;
using Task = System.Threading.Tasks.Task;

namespace Quorum.Tests.Features.Kibana;

/// <summary>
/// Tests starting a stopped Kibana service. When the desired count is raised, the fake ECS also starts a task of the previous deployment if
/// that deployment is still listed.
/// </summary>
public sealed class KibanaServiceTests
{
    private const string Previous = "kibana:1", Next = "kibana:2";

    private readonly List<EcsTask> _startedTasks = [];
    private string _revision = Previous;
    private int _count;
    private int _pollsLeftWithOldDeployment;

    [Fact]
    public async Task Run_AfterTheStopOfAnUpgrade_NeverStartsThePreviousRevision()
    {
        var service = new KibanaService(Scripted.Client<IAmazonECS>(Respond), "q", new ManualClock());

        await service.RunAsync(Next, outputs: new("role", "group", []), default);

        Assert.Equal([Next], _startedTasks.Select(task => task.TaskDefinitionArn));
    }

    /// <summary>The previous run was killed after it set the task definition, but before it raised the desired count.</summary>
    [Fact]
    public async Task Run_WhileThePreviousDeploymentIsStillListed_NeverStartsThePreviousRevision()
    {
        Update(new() { TaskDefinition = Next });
        var service = new KibanaService(Scripted.Client<IAmazonECS>(Respond), "q", new ManualClock());

        await service.RunAsync(Next, outputs: new("role", "group", []), default);

        Assert.Equal([Next], _startedTasks.Select(task => task.TaskDefinitionArn));
    }

    private object Respond(object request) => request switch
    {
        UpdateServiceRequest update => Update(update),
        DescribeServicesRequest => new DescribeServicesResponse { Services = [Poll()] },
        DescribeTaskDefinitionRequest requested =>
            new DescribeTaskDefinitionResponse { TaskDefinition = Definition(requested.TaskDefinition) },
        ListTasksRequest => new ListTasksResponse { TaskArns = _startedTasks.ConvertAll(task => task.TaskArn) },
        DescribeTasksRequest => new DescribeTasksResponse { Tasks = _startedTasks },
        _ => throw new NotSupportedException(request.GetType().Name),
    };

    private UpdateServiceResponse Update(UpdateServiceRequest request)
    {
        if (request.TaskDefinition is not null && request.TaskDefinition != _revision)
        {
            _revision = request.TaskDefinition;
            _pollsLeftWithOldDeployment = 3;
        }

        if (request.DesiredCount > _count)
        {
            _count = request.DesiredCount.Value;
            if (_pollsLeftWithOldDeployment > 0) Start(Previous, "STOPPED");
            Start(_revision, "RUNNING");
        }
        return new();
    }

    private Service Poll()
    {
        List<Deployment> deployments = [new() { Status = "PRIMARY", TaskDefinition = _revision }];
        if (_pollsLeftWithOldDeployment > 0)
        {
            _pollsLeftWithOldDeployment--;
            deployments.Add(new() { Status = "ACTIVE", TaskDefinition = Previous });
        }
        return new() { Status = "ACTIVE", TaskDefinition = _revision, DesiredCount = _count, Deployments = deployments };
    }

    private void Start(string revision, string status) => _startedTasks.Add(new()
    {
        TaskArn = $"task/{_startedTasks.Count}",
        TaskDefinitionArn = revision,
        Group = "service:kibana",
        LastStatus = status,
        DesiredStatus = status,
        HealthStatus = HealthStatus.HEALTHY,
    });

    private static TaskDefinition Definition(string revision) => new()
    {
        TaskDefinitionArn = revision,
        ContainerDefinitions = [new() { Image = "kibana", DockerLabels = new() { [TaskDefinitionSpec.VersionLabel] = "9.1.0" } }],
        RuntimePlatform = new() { CpuArchitecture = "X86_64" },
    };
}
