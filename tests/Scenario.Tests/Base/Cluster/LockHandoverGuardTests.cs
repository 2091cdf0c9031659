using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Records;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Rollout;

namespace Quorum.Scenarios.Base.Cluster;

public sealed class LockHandoverGuardTests : GuardScenario
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Run_LongAfterTheLastHeartbeat_WaitsForSsmUnlessTheLockWasReleased(bool isReleased)
    {
        var expiry = Policy.Default.Lock.Expiry;
        var earlierLock = new SsmLock(ContextOf(Context.Settings).Records);
        await earlierLock.AcquireAsync(new("earlier", "token"), Lab.Clock.Now, expiry, Lab.Cancellation);
        if (isReleased) await earlierLock.ForceReleaseAsync(Lab.Cancellation);
        await Lab.Clock.Delay(2 * expiry, Lab.Cancellation);
        var messages = new List<string>();

        // The settings name real AWS, but the clients are those of the embedded AWS.
        var onAws = Context.Settings with { Cloud = CloudKind.Aws };
        using var context = new StageContext(onAws, Lab.Clock) { Aws = Context.Aws, Say = messages.Add };
        await using var hold = await context.Lock.HoldAsync(Lab.Cancellation);

        Assert.Equal(!isReleased, messages.Exists(message => message.Contains("so that SSM shows its last changes")));
    }
}
