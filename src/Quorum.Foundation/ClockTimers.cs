namespace Quorum.Foundation;

internal static class ClockTimers
{
    /// <summary>Returns the timers that limit a call: the machine's, unless the clock has its own.</summary>
    public static TimeProvider Timers(this IClock clock) => clock as TimeProvider ?? (clock as IHasTimers)?.Timers ?? SystemClock.Time;
}

/// <summary>A clock that wraps another one, and has its timers.</summary>
internal interface IHasTimers
{
    TimeProvider Timers { get; }
}
