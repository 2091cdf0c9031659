using Amazon.ECS;
using Quorum.Base.Clients.Aws;
using Quorum.LocalCloud.Tests.Host;

namespace Quorum.LocalCloud.Tests.Ecs;

public sealed class StoppedTaskTests
{
    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Tasks_ReadTwice_DescribesOnlyTheRunningOneAgain()
    {
        await using var ecs = await EcsFixture.StartAsync();
        await ecs.CreateServiceAsync("es-a1");
        await ecs.CreateServiceAsync("es-b1");
        await ecs.CompletedAsync("es-a1");
        await ecs.CompletedAsync("es-b1");
        await ecs.UpdateAsync("es-a1", desired: 0);
        await ecs.StoppedAsync("es-a1");
        var reader = new EcsClusterReader(ecs.Client, Graphs.Cluster);

        var first = await reader.TasksAsync([DesiredStatus.RUNNING, DesiredStatus.STOPPED], default);
        var second = await reader.TasksAsync([DesiredStatus.RUNNING, DesiredStatus.STOPPED], default);

        Assert.Equal(2, second.Count);
        Assert.Equal("STOPPED", Assert.Single(second, first.Contains).LastStatus);
        Assert.Equal("RUNNING", Assert.Single(await reader.TasksAsync([DesiredStatus.RUNNING], default)).LastStatus);
    }
}
