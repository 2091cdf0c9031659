using Quorum.Models.Ecs;

namespace Quorum.Models.Tests.Ecs;

public sealed class DeploymentTests
{
    [Fact]
    public void Service_Created_RunsItsTaskAndCompletesItsDeployment()
    {
        var world = new EcsWorld();
        world.Register();
        var service = world.Service("f");
        Assert.Equal(EcsRolloutState.InProgress, service.Primary.RolloutState);
        world.Run(5);
        Assert.Equal(EcsRolloutState.Completed, service.Primary.RolloutState);
        Assert.Equal((1, 0), (service.Running, service.PendingTasks));
        Assert.Contains(service.Events, e => e.Message.Contains("steady state"));
    }

    [Fact]
    public void Update_InPlace_StopsFirstAndShowsTwoDeploymentsMeanwhile()
    {
        var world = new EcsWorld();
        world.Register();
        var service = world.Service("f");
        world.Run(5);
        var first = Assert.Single(service.Tasks);
        var second = world.Register();
        world.Model.UpdateService(world.Cluster, "svc", new EcsServiceUpdate { TaskDefinition = second.Arn });
        world.Run(0.15);
        Assert.Equal(2, service.Deployments.Count);
        Assert.Equal(second, service.Primary.Definition);
        Assert.Equal(EcsTaskStatus.Stopped, first.DesiredStatus);
        world.Run(5);
        Assert.Single(service.Deployments);
        Assert.Equal(EcsTaskStatus.Stopped, first.LastStatus);
        Assert.Equal((143, EcsStopCode.ServiceSchedulerInitiated), (first.ExitCode, first.StopCode));
        Assert.Equal(second, Assert.Single(service.Tasks).Definition);
        Assert.Equal(1, world.MostOnOneAddress);
    }

    [Fact]
    public void Update_OfCountOnly_MintsNoDeployment()
    {
        var world = new EcsWorld();
        world.Register();
        var service = world.Service("f");
        world.Run(5);
        var id = service.Primary.Id;
        world.Model.UpdateService(world.Cluster, "svc", new EcsServiceUpdate { DesiredCount = 0 });
        world.Run(5);
        Assert.Empty(service.Tasks);
        world.Model.UpdateService(world.Cluster, "svc", new EcsServiceUpdate { DesiredCount = 1, TaskDefinition = "f:1" });
        world.Run(5);
        Assert.Equal(id, service.Primary.Id);
        world.Model.UpdateService(world.Cluster, "svc", new EcsServiceUpdate { ForceNewDeployment = true });
        Assert.NotEqual(id, service.Primary.Id);
    }

    [Theory]
    [InlineData(66, 100, 2, 3)]
    [InlineData(100, 200, 3, 6)]
    [InlineData(50, 150, 2, 4)]
    public void Update_OfThree_KeepsBothBoundsAllTheTime(int minimum, int maximum, int least, int most)
    {
        var world = new EcsWorld(slots: 6);
        world.Register(port: 0);
        var service = world.Service("f", desired: 3, minimum: minimum, maximum: maximum);
        world.Run(10);
        world.Model.UpdateService(world.Cluster, "svc", new EcsServiceUpdate { TaskDefinition = world.Register(port: 0).Arn });
        var until = world.Queue.Now + TimeSpan.FromMinutes(15);
        while (world.Queue.NextDue < until && world.Queue.Step())
        {
            Assert.InRange(service.Tasks.Count(t => t.Live && t.WasHealthy), least, most);
            Assert.InRange(service.Tasks.Count(t => t.Live), 0, most);
        }
        Assert.Equal(EcsRolloutState.Completed, service.Primary.RolloutState);
        Assert.All(service.Tasks, t => Assert.Equal(2, t.Definition.Revision));
    }

    [Fact]
    public void Breaker_Tripped_FailsAndStartsNoMore()
    {
        var world = new EcsWorld();
        world.Register();
        var service = world.Service("f", breaker: true);
        world.Run(5);
        world.Fate = _ => "fail";
        world.Model.UpdateService(world.Cluster, "svc", new EcsServiceUpdate { TaskDefinition = world.Register().Arn });
        world.Run(60);
        Assert.Equal(EcsRolloutState.Failed, service.Primary.RolloutState);
        Assert.Equal(2, service.Primary.Definition.Revision);
        Assert.Empty(service.Tasks);
        Assert.Equal(3, world.Launches.Count(l => l.Revision == 2));
    }

    [Theory]
    [InlineData(false, EcsRolloutState.InProgress)]
    [InlineData(true, EcsRolloutState.Failed)]
    internal void Breaker_CrashAfterRunning_CountsOnlyWithAHealthCheck(bool healthCheck, EcsRolloutState expected)
    {
        var world = new EcsWorld { Fate = _ => "crash" };
        world.Register(healthCheck: healthCheck);
        var service = world.Service("f", breaker: true);
        world.Run(30);
        Assert.Equal(expected, service.Primary.RolloutState);
    }

    [Fact]
    public void Breaker_NoCapacity_LooksLikeFailureAsOnEc2()
    {
        var world = new EcsWorld(slots: 0);
        world.Register();
        var service = world.Service("f", breaker: true);
        world.Run(10);
        Assert.Equal(EcsRolloutState.Failed, service.Primary.RolloutState);
        Assert.Contains(service.Events, e => e.Message.Contains("was unable to place a task"));
    }

    [Fact]
    public void Unhealthy_Container_IsReplacedByTheService()
    {
        var world = new EcsWorld();
        world.Fate = _ => world.Launches.Count == 1 ? "sick" : "run";
        world.Register(healthCheck: true);
        var service = world.Service("f");
        world.Run(10);
        Assert.Equal(2, world.Launches.Count);
        var stopped = world.Cluster.Tasks[world.Launches[0].TaskArn];
        Assert.Equal("Task failed container health checks", stopped.StoppedReason);
        Assert.Equal(EcsHealth.Healthy, Assert.Single(service.Tasks).Health);
    }

    [Fact]
    public void NewerDeployment_SupersedesTheRunningOne()
    {
        var world = new EcsWorld();
        world.Register();
        var service = world.Service("f");
        world.Run(5);
        world.Model.UpdateService(world.Cluster, "svc", new EcsServiceUpdate { TaskDefinition = world.Register().Arn });
        world.Run(0.3);
        world.Model.UpdateService(world.Cluster, "svc", new EcsServiceUpdate { TaskDefinition = world.Register().Arn });
        world.Run(10);
        Assert.Equal(3, Assert.Single(service.Tasks).Definition.Revision);
        Assert.Single(service.Deployments);
    }

}
