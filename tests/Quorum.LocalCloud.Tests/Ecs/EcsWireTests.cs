using Amazon.ECS;
using Amazon.ECS.Model;
using Quorum.LocalCloud.Tests.Host;
using Quorum.Models.Ecs;
using Task = System.Threading.Tasks.Task;

namespace Quorum.LocalCloud.Tests.Ecs;

public sealed class EcsWireTests
{
    [Fact]
    public async Task Slot_FromDefinitionToRunningTask_AsTheSdkSeesIt()
    {
        await using var ecs = await EcsFixture.StartAsync();
        var request = EcsFixture.Definition("es");
        request.Tags = [new Tag { Key = "quorum:slot", Value = "es-a1" }];
        var created = await ecs.CreateServiceAsync("es-a1", request);
        Assert.StartsWith("ecs-svc/", created.Deployments[0].Id);
        Assert.Equal(DeploymentRolloutState.IN_PROGRESS, created.Deployments[0].RolloutState);

        var described = await ecs.Client.DescribeTaskDefinitionAsync(new() { TaskDefinition = "es", Include = [TaskDefinitionField.TAGS] });
        var definition = described.TaskDefinition;
        Assert.Equal($"arn:aws:ecs:{Graphs.Region}:000000000000:task-definition/es:1", definition.TaskDefinitionArn);
        Assert.Equal(9200, definition.ContainerDefinitions[0].PortMappings[0].HostPort);
        Assert.Equal("/var/lib/quorum/data", definition.Volumes[0].Host.SourcePath);
        Assert.Equal("quorum:slot", described.Tags.Single().Key);

        var service = await ecs.CompletedAsync("es-a1");
        Assert.Equal((1, AvailabilityZoneRebalancing.DISABLED), (service.RunningCount, service.AvailabilityZoneRebalancing));
        var task = Assert.Single(await ecs.TasksAsync("es-a1"));
        Assert.Equal(("RUNNING", "RUNNING", HealthStatus.HEALTHY), (task.LastStatus, task.DesiredStatus, task.HealthStatus));
        Assert.Equal((EcsFixture.Digest1, service.Deployments[0].Id), (task.Containers[0].ImageDigest, task.StartedBy));
        Assert.Equal((Graphs.Region + "a", null), (task.AvailabilityZone, task.StopCode));

        var launch = Assert.Single(ecs.Runtime.Launches);
        Assert.Equal(("es-a1", Graphs.Region + "a", TimeSpan.FromSeconds(240)), (launch.Slot, launch.Zone, launch.StopTimeout));
        Assert.StartsWith("127.", launch.Address);
        Assert.True(Directory.Exists(launch.VolumePath));
        Assert.Equal("es", launch.Environment["node.name"]);
        Assert.Equal("/usr/share/elasticsearch/data", Assert.Single(launch.Mounts).ContainerPath);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Roll_ByDesiredZeroThenNewRevision_FollowsTheDeploymentId()
    {
        await using var ecs = await EcsFixture.StartAsync("es-a1");
        await ecs.CreateServiceAsync("es-a1");
        await ecs.CompletedAsync("es-a1");
        var old = Assert.Single(await ecs.TasksAsync("es-a1"));
        await ecs.UpdateAsync("es-a1", desired: 0);
        var stopped = await ecs.StoppedAsync("es-a1");
        Assert.Equal(
            (old.TaskArn, 143, TaskStopCode.ServiceSchedulerInitiated),
            (stopped.TaskArn, stopped.Containers[0].ExitCode, stopped.StopCode));
        Assert.NotNull(stopped.StoppedAt);

        await ecs.Client.RegisterTaskDefinitionAsync(EcsFixture.Definition("f", "r/es@" + EcsFixture.Digest2));
        var updated = await ecs.UpdateAsync("es-a1", desired: 1, definition: "f:2");
        Assert.Equal(updated.Deployments.Single(d => d.Status == "PRIMARY").Id, (await ecs.CompletedAsync("es-a1")).Deployments[0].Id);
        Assert.Equal(EcsFixture.Digest2, Assert.Single(await ecs.TasksAsync("es-a1")).Containers[0].ImageDigest);
    }

    // The ids of what is kept come from seeded chance; a process that drew the same ones again could not start the task that came to have
    // one of them.
    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Restart_OfTheProcess_KeepsServicesAndTasksAndGivesNoIdASecondTime()
    {
        await using var ecs = await EcsFixture.StartAsync("es-a1");
        await ecs.CreateServiceAsync("es-a1");
        var seen = new HashSet<string>();
        for (var start = 0; start < 4; start++)
        {
            var service = await ecs.CompletedAsync("es-a1");
            var task = Assert.Single(await ecs.TasksAsync("es-a1")).TaskArn;
            Assert.True(seen.Add(service.Deployments[0].Id) && seen.Add(task), $"start {start}");
            var address = ecs.Runtime.Launches[^1].Address;

            await ecs.RestartAsync();
            await TestCloud.UntilAsync(async () => (await ecs.TasksAsync("es-a1")) is [{ HealthStatus.Value: "HEALTHY" }], "HEALTHY again");
            Assert.Equal(task, Assert.Single(await ecs.TasksAsync("es-a1")).TaskArn);
            Assert.Equal(service.Deployments[0].Id, (await ecs.ServiceAsync("es-a1")).Deployments[0].Id);
            Assert.Equal(address, Assert.Single(ecs.Runtime.Launches).Address);
            await ecs.UpdateAsync("es-a1", force: true);
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Service_Deleted_IsListedNoMoreButDescribedUntilItsTasksAreGone()
    {
        await using var ecs = await EcsFixture.StartAsync("es-a1");
        await ecs.CreateServiceAsync("es-a1");
        await ecs.CompletedAsync("es-a1");
        DeleteServiceRequest Request(bool force) => new() { Cluster = Graphs.Cluster, Service = "es-a1", Force = force };
        await Assert.ThrowsAsync<InvalidParameterException>(() => ecs.Client.DeleteServiceAsync(Request(force: false)));
        await ecs.Client.DeleteServiceAsync(Request(force: true));
        Assert.Empty((await ecs.Client.ListServicesAsync(new() { Cluster = Graphs.Cluster })).ServiceArns ?? []);
        await TestCloud.UntilAsync(async () => (await ecs.ServiceAsync("es-a1")).Status == "INACTIVE", "the end of the service");
    }

    [Fact]
    public async Task Errors_AreTypedAsOnAws()
    {
        await using var ecs = await EcsFixture.StartAsync("es-a1");
        var cluster = await Assert.ThrowsAsync<ClusterNotFoundException>(() => ecs.Client.ListTasksAsync(new() { Cluster = "none" }));
        Assert.Equal("ClusterNotFoundException", cluster.ErrorCode);
        Assert.True(Guid.TryParse(cluster.RequestId, out _));
        await Assert.ThrowsAsync<ServiceNotFoundException>(() => ecs.UpdateAsync("none"));
        await Assert.ThrowsAsync<ClientException>(() => ecs.Client.DescribeTaskDefinitionAsync(new() { TaskDefinition = "none" }));
        await Assert.ThrowsAsync<InvalidParameterException>(() =>
            ecs.Client.DescribeServicesAsync(new() { Cluster = Graphs.Cluster, Services = [] }));
        var missing = await ecs.Client.DescribeServicesAsync(new() { Cluster = Graphs.Cluster, Services = ["none"] });
        Assert.Equal("MISSING", Assert.Single(missing.Failures).Reason);
        var refused = await Assert.ThrowsAsync<UnsupportedFeatureException>(() => ecs.Client.CreateServiceAsync(
            new() { Cluster = Graphs.Cluster, ServiceName = "x", TaskDefinition = "f", LaunchType = "EXTERNAL" }));
        Assert.Contains("EXTERNAL", refused.Message);
    }

    [Fact]
    public async Task StartTask_OnNamedInstances_TellsOfEachWhetherItTakesTheTask()
    {
        await using var ecs = await EcsFixture.StartAsync();
        await ecs.Client.RegisterTaskDefinitionAsync(EcsFixture.Definition("f"));
        var request = new StartTaskRequest { Cluster = Graphs.Cluster, TaskDefinition = "f", StartedBy = "a-person" };
        await Assert.ThrowsAsync<InvalidParameterException>(() => ecs.Client.StartTaskAsync(request));
        var instances = (await ecs.Client.ListContainerInstancesAsync(new() { Cluster = Graphs.Cluster })).ContainerInstanceArns;
        request.ContainerInstances = [.. instances, "none"];
        ecs.Cloud.World.Do(() =>
        {
            var model = ecs.Cloud.World.Get<EcsModel>();
            model.SetAgentConnected(EcsModel.FindInstance(model.Cluster(Graphs.Cluster), instances[1])!, false);
        });

        var first = await ecs.Client.StartTaskAsync(request);
        Assert.Equal([instances[0], instances[2]], first.Tasks.Select(task => task.ContainerInstanceArn));
        Assert.All(first.Tasks, task => Assert.Equal(("family:f", "a-person"), (task.Group, task.StartedBy)));
        Assert.Equal(["AGENT", "MISSING"], first.Failures.Select(failure => failure.Reason));
        var second = await ecs.Client.StartTaskAsync(request);
        Assert.Equal(["RESOURCE:MEMORY", "AGENT", "RESOURCE:MEMORY", "MISSING"], second.Failures.Select(failure => failure.Reason));
    }

    [Fact]
    public async Task TaskDefinitions_PageByPage_ComeAll()
    {
        await using var ecs = await EcsFixture.StartAsync("es-a1");
        for (var i = 0; i < 5; i++) await ecs.Client.RegisterTaskDefinitionAsync(EcsFixture.Definition("f"));
        var arns = new List<string>();
        var request = new ListTaskDefinitionsRequest { FamilyPrefix = "f", MaxResults = 2 };
        do
        {
            var page = await ecs.Client.ListTaskDefinitionsAsync(request);
            arns.AddRange(page.TaskDefinitionArns);
            request.NextToken = page.NextToken;
        }
        while (request.NextToken is not null);
        Assert.Equal(5, arns.Distinct().Count());
    }

    /// <summary>The agent reads secrets and opens the log with the task's execution role.</summary>
    [Theory]
    [InlineData("execution", "/quorum/test", "ResourceInitializationError: ", "invalid parameters: /quorum/password")]
    [InlineData("execution", "/quorum/none", "CannotStartContainerError: ", "The specified log group does not exist")]
    [InlineData("powerless", "/quorum/test", "ResourceInitializationError: ", "not authorized to perform: ssm:GetParameters")]
    [InlineData("task", "/quorum/test", "ECS was unable to assume the role", "role/task'")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Task_WithoutWhatItNeeds_DoesNotStartAndSaysWhy(string role, string logGroup, string starts, string contains)
    {
        await using var ecs = await EcsFixture.StartAsync("es-a1");
        var definition = EcsFixture.Definition("f");
        definition.ContainerDefinitions[0].LogConfiguration.Options["awslogs-group"] = logGroup;
        definition.ContainerDefinitions[0].Secrets = [new Secret { Name = "PASSWORD", ValueFrom = "/quorum/password" }];
        var refused = await Assert.ThrowsAsync<ClientException>(() => ecs.Client.RegisterTaskDefinitionAsync(definition));
        Assert.Contains("executionRoleArn", refused.Message);

        definition.ExecutionRoleArn = $"arn:aws:iam::000000000000:role/{role}";
        await ecs.CreateServiceAsync("es-a1", definition);
        var task = await ecs.StoppedAsync("es-a1");
        Assert.Equal(TaskStopCode.TaskFailedToStart, task.StopCode);
        Assert.StartsWith(starts, task.Containers.Single().Reason);
        Assert.Contains(contains, task.Containers.Single().Reason);
    }

    [Fact]
    public async Task ContainerInstances_HaveTheSlotsAttributesAndResources()
    {
        await using var ecs = await EcsFixture.StartAsync("es-b1");
        var arns = (await ecs.Client.ListContainerInstancesAsync(new() { Cluster = Graphs.Cluster })).ContainerInstanceArns;
        var described = await ecs.Client.DescribeContainerInstancesAsync(new() { Cluster = Graphs.Cluster, ContainerInstances = arns });
        var instance = Assert.Single(described.ContainerInstances);
        Assert.Equal((true, "ACTIVE"), (instance.AgentConnected, instance.Status));
        Assert.Equal("es-b1", instance.Attributes.Single(a => a.Name == "quorum.slot").Value);
        Assert.Equal(Graphs.Region + "b", instance.Attributes.Single(a => a.Name == "ecs.availability-zone").Value);
        Assert.Equal(2048, instance.RegisteredResources.Single(r => r.Name == "CPU").IntegerValue);
    }
}
