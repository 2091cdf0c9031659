namespace Quorum.Foundation;

/// <summary>The only source of time and the only way to wait, so that a rehearsal can run the same code in virtual time.</summary>
internal interface IClock
{
    DateTimeOffset Now { get; }

    Task Delay(TimeSpan time, CancellationToken cancellation);
}

internal sealed class SystemClock : IClock
{
    public static readonly SystemClock Instance = new();

    /// <summary>A story in virtual time sets this, so that code which was not given its clock fails at once.</summary>
    internal static bool IsBarred { get; set; }

    public DateTimeOffset Now => Time.GetUtcNow();

    internal static TimeProvider Time =>
        IsBarred
            ? throw new InvalidOperationException(
                "The real clock was used in a test that simulates time. Pass the test's IClock to the calling code.")
            : TimeProvider.System;

    public Task Delay(TimeSpan time, CancellationToken cancellation) => Task.Delay(time, Time, cancellation);
}
