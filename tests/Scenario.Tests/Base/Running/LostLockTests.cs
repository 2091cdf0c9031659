using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster;
using Quorum.Base.Running;
using Quorum.Rollout.Driving;

namespace Quorum.Scenarios.Base.Running;

/// <summary>ECS does not enforce Quorum's cluster lock, so a run that may have lost the lock must stop sending changes.</summary>
public sealed class LostLockTests : LabScenario
{
    [Fact]
    public async Task Run_ThatHasLostTheLock_StillReadsButStopsNoSlot()
    {
        using var context = new StageContext(Lab.Settings, Lab.Clock);
        Assert.Throws<InvalidOperationException>(() => context.Lock.BorrowingOwner);
        await using var hold = await context.Lock.HoldAsync(Lab.Cancellation);
        var inner = await context.Lock.HoldAsync(Lab.Cancellation);
        await inner.DisposeAsync();
        Assert.NotNull(await context.Store.HolderAsync(Lab.Clock.Now, Lab.Cancellation));

        await context.Store.AcquireAsync(new("a colleague", "colleague"), Lab.Clock.Now, expiry: TimeSpan.MinValue, Lab.Cancellation);
        while (context.Lock.LostTo is null) await Lab.PauseAsync();

        await AssertStopIsNotSentAsync(context.Aws, "a colleague has the lock");
    }

    [Fact]
    public async Task Call_WhoseLockExpiresJustBeforeSending_IsNotSent()
    {
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        aws.GetLockCheck = () => Task.FromResult<Action?>(() => throw new TransientPortException("too late"));

        await AssertStopIsNotSentAsync(aws, "too late");
    }

    private async Task AssertStopIsNotSentAsync(AwsClients aws, string expectedReason)
    {
        var cluster = Lab.Settings.EcsClusterName;

        var refusal = await Assert.ThrowsAsync<TransientPortException>(
            () => aws.Ecs.UpdateServiceAsync(new() { Cluster = cluster, Service = "es-c1", DesiredCount = 0 }, Lab.Cancellation));

        Assert.Contains(expectedReason, refusal.Message, StringComparison.Ordinal);
        var services = await new EcsClusterReader(aws.Ecs, cluster).ServicesAsync(["es-c1"], Lab.Cancellation);
        Assert.Equal(1, Assert.Single(services).DesiredCount);
    }
}
