using Quorum.Rollout;
using Quorum.Rollout.Driving;

namespace Quorum.Tests.Rollout;

public sealed class LockLeaseTests
{
    [Theory]
    [InlineData(20, true)]
    [InlineData(67, true)]
    [InlineData(68, false)]
    [InlineData(149, false)]
    [InlineData(-3600, false)]
    public void Term_SecondsAfterItsHeartbeat_ExpiresWellBeforeTheLock(int seconds, bool isValid)
    {
        var clock = new ManualClock();
        var lease = new LockLease(clock.Now, new LockPolicy(), clock);

        clock.Now += TimeSpan.FromSeconds(seconds);

        Assert.Equal(isValid, Record.Exception(lease.ThrowIfStale) is null);
    }
}
