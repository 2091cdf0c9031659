namespace Quorum.Foundation;

internal static class ClockTimers
{
    /// <summary>Returns the timers that limit a call: the machine's, unless the clock has its own.</summary>
    public static TimeProvider Timers(this IClock clock) => clock as TimeProvider ?? SystemClock.Time;
}
