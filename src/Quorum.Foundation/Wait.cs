using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace Quorum.Foundation;

/// <summary>
/// Polls for a condition until a timeout. All waiting uses this class, so that the progress display can show every long wait.
/// </summary>
/// <param name="subject">The text that follows "waiting for" in the progress display, e.g. <c>the bastion's agent</c>.</param>
/// <param name="pollDelay">Returns the pause after the poll with the given number, starting at 1.</param>
internal sealed class Wait(string subject, TimeSpan timeout, Func<int, TimeSpan> pollDelay, IClock clock)
{
    /// <summary>Disables the timeout, for a caller that decides itself when to stop waiting.</summary>
    public static readonly TimeSpan NoTimeout = TimeSpan.MaxValue;

    /// <summary>
    /// The waits that are in progress, with their start times. The progress display creates this dictionary, and reads it to print its
    /// "waiting for" lines.
    /// </summary>
    public static readonly AsyncLocal<ConcurrentDictionary<Wait, DateTimeOffset>?> Active = new();

    private const double BackoffFactor = 1.5;

    private object? _lastProgress;
    private DateTimeOffset _lastProgressAt;

    public Wait(string subject, TimeSpan timeout, TimeSpan pollDelay, IClock clock) : this(subject, timeout, _ => pollDelay, clock)
    {
    }

    /// <summary>Returns an exponential backoff, for an operation that may take seconds or an hour.</summary>
    public static Func<int, TimeSpan> ExponentialBackoff(TimeSpan first, TimeSpan longest) =>
        polls => first * Math.Min(Math.Pow(BackoffFactor, polls - 1), longest / first);

    /// <summary>
    /// Records the progress of a long operation, such as a snapshot. Each change in progress resets this wait's timeout. The wait still
    /// stops before the CI job times out or the AWS credentials expire.
    /// </summary>
    /// <returns>True if the progress has changed since the previous call.</returns>
    public bool RecordProgress(object state)
    {
        var hasProgressed = _lastProgress?.Equals(state) == false;
        _lastProgress = state;
        if (!hasProgressed) return false;

        _lastProgressAt = clock.Now;
        RunDeadline.Current?.HasProgressed = true;
        return true;
    }

    public StageProgress Describe(TimeSpan waited)
    {
        var timeoutText = timeout == NoTimeout || _lastProgress is not null ? "" : $" of at most {Durations.Text(timeout)}";
        return new($"waiting for {subject}", Durations.Text(waited) + timeoutText);
    }

    /// <summary>
    /// Yields the elapsed time before each poll. The first poll is immediate. The sequence stops when a poll finishes after the timeout.
    /// </summary>
    public async IAsyncEnumerable<TimeSpan> PollsAsync([EnumeratorCancellation] CancellationToken cancellation)
    {
        var startedAt = _lastProgressAt = clock.Now;
        var activeWaits = Active.Value;
        activeWaits?.TryAdd(this, startedAt);
        try
        {
            for (var polls = 1; ; polls++)
            {
                yield return clock.Now - startedAt;
                if (clock.Now - _lastProgressAt >= timeout) yield break;

                if (_lastProgress is not null) RunDeadline.Current?.RequireTime(clock.Now, TimeSpan.Zero, $"the wait for {subject}");
                await clock.Delay(pollDelay(polls), cancellation);
            }
        }
        finally
        {
            activeWaits?.TryRemove(this, out _);
        }
    }

    /// <returns>False if the wait timed out.</returns>
    public ValueTask<bool> UntilAsync(Func<Task<bool>> condition, CancellationToken cancellation) =>
        PollsAsync(cancellation).AnyAsync(async (_, _) => await condition(), CancellationToken.None);
}
