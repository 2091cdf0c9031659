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
    public void Term_SecondsAfterItsHeartbeat_ExpiresWellBeforeTheLock(int seconds, bool holds)
    {
        var clock = new ManualClock();
        var term = new LockLease(clock.Now, new LockPolicy(), clock);

        clock.Now += TimeSpan.FromSeconds(seconds);

        Assert.Equal(holds, Record.Exception(term.Require) is null);
    }
}
