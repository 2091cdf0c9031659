using Quorum.Foundation;

namespace Quorum.Base.Clients.Sharing;

/// <summary>The clock of a run. It discards cached reads after each delay, so that every poll gets fresh values.</summary>
internal sealed class PollingClock(IClock clock, Func<Facts> getCache) : IClock, IHasTimers
{
    public DateTimeOffset Now => clock.Now;

    public TimeProvider Timers => clock.Timers();

    public async Task Delay(TimeSpan time, CancellationToken cancellation)
    {
        await clock.Delay(time, cancellation);
        getCache().DiscardAfterPause();
    }
}
