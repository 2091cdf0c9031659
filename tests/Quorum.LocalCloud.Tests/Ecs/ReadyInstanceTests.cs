using Quorum.Base.Clients.Aws;
using Quorum.LocalCloud.Tests.Host;
using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Tests.Ecs;

public sealed class ReadyInstanceTests
{
    [Fact]
    public async Task Read_WhenNothingHasChanged_ReusesTheDescription()
    {
        await using var ecs = await EcsFixture.StartAsync("es-a1");
        var reader = new EcsClusterReader(ecs.Client, Graphs.Cluster);

        var first = Assert.Single(await reader.ReadyInstancesAsync(default));
        var second = Assert.Single(await reader.ReadyInstancesAsync(default));

        Assert.Same(first, second);
    }

    [Fact]
    public async Task Read_AfterAnInstanceDisconnectsOrDrains_SeesTheChangeAtOnce()
    {
        await using var ecs = await EcsFixture.StartAsync("es-a1", "es-b1");
        var reader = new EcsClusterReader(ecs.Client, Graphs.Cluster);
        var world = ecs.Cloud.World;
        var model = world.Get<EcsModel>();
        var ready = await reader.ReadyInstancesAsync(default);
        var arn = ready.Single(each => EcsClusterReader.SlotOf(each) == "es-a1").ContainerInstanceArn;
        var instance = world.Do(() => EcsModel.FindInstance(model.Cluster(Graphs.Cluster), arn)!);

        world.Do(() => model.SetAgentConnected(instance, false));
        Assert.Equal("es-b1", await ReadySlotsAsync(reader));

        world.Do(() => model.SetAgentConnected(instance, true));
        Assert.Equal("es-a1 es-b1", await ReadySlotsAsync(reader));

        world.Do(() => model.SetInstanceStatus(instance, EcsInstanceStatus.Draining));
        Assert.Equal("es-b1", await ReadySlotsAsync(reader));
    }

    private static async Task<string> ReadySlotsAsync(EcsClusterReader reader)
    {
        var instances = await reader.ReadyInstancesAsync(default);
        return string.Join(' ', instances.Select(EcsClusterReader.SlotOf).Order(StringComparer.Ordinal));
    }
}
