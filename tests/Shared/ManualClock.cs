using Quorum.Foundation;

namespace Quorum.Testing;

/// <summary>A clock that moves only when the test advances it, or when the code under test waits. Every delay ends at once.</summary>
internal sealed class ManualClock : IClock
{
    public static readonly DateTimeOffset Start = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);

    private readonly Lock _lock = new();

    public DateTimeOffset Now { get; set; } = Start;

    /// <summary>Multiplies each delay, so that a long timeout is reached after few polls.</summary>
    public int DelayFactor { get; init; } = 1;

    /// <summary>If set, this function decides when a delay ends, and delays do not move the clock.</summary>
    public Func<TimeSpan, CancellationToken, Task>? OnDelay { get; init; }

    public void Advance(TimeSpan time)
    {
        lock (_lock) Now += time;
    }

    public Task Delay(TimeSpan time, CancellationToken cancellation) =>
        OnDelay?.Invoke(time, cancellation) ?? SkipAsync(time, cancellation);

    private async Task SkipAsync(TimeSpan time, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        Advance(time * DelayFactor);
        // A short real delay, so that clients that wait for each other do not spin.
        await Task.Delay(1, CancellationToken.None);
    }
}
