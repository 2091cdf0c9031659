using Pulumi.Automation;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Running;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;

namespace Quorum.Scenarios.Operations.Roll;

/// <summary>Tests the safety checks for an infrastructure plan that changes or deletes the volume of slot es-c1.</summary>
public sealed class SlotGuardTests : LabScenario
{
    [Fact]
    public async Task Service_OfARemovedSlot_IsDeletedAlone()
    {
        using var context = new StageContext(Lab.Settings.WithInfraOptions("zoneLetters=a,b,d"), Lab.Clock);
        var guard = new SlotGuard(context);
        await guard.RequireAsync(Plan(OperationType.Delete), Lab.Cancellation);

        await guard.DeleteServicesAsync(Lab.Cancellation);

        var services = await context.EcsCluster.ServicesAsync(Lab.Cancellation);
        Assert.Equal(["es-a1", "es-b1"], services.Where(each => each.Status == "ACTIVE").Select(each => each.ServiceName).Order());
    }

    [Fact]
    public async Task Volume_WhileTheClusterIsSilent_MayGrowButNotGo()
    {
        await Lab.StopAsync("es-a1", "es-b1", "es-c1");
        using var context = new StageContext(Lab.Settings, Lab.Clock);
        var guard = new SlotGuard(context);

        await guard.RequireAsync(Plan(OperationType.Update), Lab.Cancellation);
        var refusal = await Assert.ThrowsAsync<StageException>(() => guard.RequireAsync(Plan(OperationType.Delete), Lab.Cancellation));

        Assert.Contains("could not be queried to check whether that is safe", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    [FromNothing]
    public async Task Volume_OfAClusterThatNeverFormed_IsDeletedWithoutACheck()
    {
        await Lab.MustAsync("LocalUp");
        using var context = new StageContext(Lab.Settings, Lab.Clock);
        var guard = new SlotGuard(context);

        await guard.RequireAsync(Plan(OperationType.Delete), Lab.Cancellation);

        Assert.Empty(guard.Gone);
    }

    private static PlannedStep[] Plan(OperationType operation) => [new("urn:x::es-c1-data", AwsTypes.Volume, operation)];
}
