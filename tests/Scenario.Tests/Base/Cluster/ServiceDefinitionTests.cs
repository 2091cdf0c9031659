using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Cluster.Slots;
using Quorum.Features.Secrets;
using Quorum.Models.Ecs;
using Quorum.Operations.Rotation;

namespace Quorum.Scenarios.Base.Cluster;

/// <summary>Tests the checks that read the task definitions of the ECS services.</summary>
public sealed class ServiceDefinitionTests : GuardScenario
{
    [Fact]
    public async Task Slot_WhoseTaskDefinitionWasDeleted_CountsAsHavingOutdatedCertificates()
    {
        Lab.World.Do(() => Lab.World.Get<EcsModel>().Families[TaskDefinitionSpec.Family(Lab.ClusterName, "es-b1")].Clear());
        var cluster = await Context.FindClusterAsync(Lab.Cancellation);

        Assert.Equal(["es-b1"], await new CertificatesInEcs(cluster).OutdatedSlotsAsync(TlsState.First, Lab.Cancellation));
    }

    [Fact]
    public async Task Service_ThatIsForeignOrBeingDeleted_NeedsNoParameters()
    {
        var ecs = Context.Aws.Ecs;
        await ecs.RegisterTaskDefinitionAsync(
            new() { Family = "shop", ContainerDefinitions = [new() { Name = "shop", Image = "shop", Memory = 64 }] });
        await ecs.CreateServiceAsync(new() { Cluster = Lab.ClusterName, ServiceName = "shop", TaskDefinition = "shop", DesiredCount = 0 });

        // The cached list still has the service that another run then deletes.
        var reader = ContextOf(Context.Settings);
        reader.Facts.IsCaching = true;
        await reader.Aws.Ecs.ListServicesAsync(new() { Cluster = Lab.ClusterName });
        await SlotGuard.DeleteServiceAsync(Context, "es-b1", Lab.Cancellation);

        var containers = await LostParameters.ContainersAsync(reader, Lab.Cancellation);

        Assert.Equal([TaskDefinitionSpec.ContainerName, TaskDefinitionSpec.ContainerName], containers.Select(container => container.Name));
    }
}
