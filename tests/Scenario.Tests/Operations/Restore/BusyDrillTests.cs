using Quorum.Base.Cluster;
using Quorum.Base.Running;

namespace Quorum.Scenarios.Operations.Restore;

public sealed class BusyDrillTests : LabScenario
{
    /// <summary>The nightly workflow opens no GitHub issue when another run's lock blocks the drill.</summary>
    [Fact]
    public async Task RestoreDrill_WhileAnotherRunHoldsTheLock_IsBusy()
    {
        using var other = new StageContext(Lab.Settings, Lab.Clock);
        await using var hold = await other.Lock.HoldAsync(Lab.Cancellation);

        var drill = await Lab.RunAsync("RestoreDrill");

        Assert.False(drill.Succeeded);
        Assert.Contains($"is changing {Lab.ClusterName}", Lab.LastResults.LockedMessage, StringComparison.Ordinal);
    }
}
