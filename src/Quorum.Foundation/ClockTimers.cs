namespace Quorum.Foundation;

internal static class ClockTimers
{
    /// <summary>Returns the timers to use for timeouts: the clock's own if it has any, otherwise the system timers.</summary>
    public static TimeProvider Timers(this IClock clock) => clock as TimeProvider ?? (clock as IHasTimers)?.Timers ?? SystemClock.Time;
}

/// <summary>A clock that wraps another clock and exposes the wrapped clock's timers.</summary>
internal interface IHasTimers
{
    TimeProvider Timers { get; }
}
