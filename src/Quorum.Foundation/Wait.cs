using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace Quorum.Foundation;

/// <summary>
/// The one way to wait for something: look, pause and look again, until a limit. A wait is never silent, because the
/// progress display shows every one that lasts.
/// </summary>
/// <param name="what">Completes "waiting for", e.g. <c>the bastion's agent</c>.</param>
/// <param name="pause">Gives the pause after a look. The first look is number 1.</param>
internal sealed class Wait(string what, TimeSpan limit, Func<int, TimeSpan> pause, IClock clock)
{
    /// <summary>The limit of a wait that ends by a rule of its own.</summary>
    public static readonly TimeSpan NoLimit = TimeSpan.MaxValue;

    /// <summary>
    /// The waits that are under way, each with its start time. The display of the running command sets this, and each
    /// wait of that command adds itself while it lasts.
    /// </summary>
    public static readonly AsyncLocal<ConcurrentDictionary<Wait, DateTimeOffset>?> UnderWay = new();

    private const double Growth = 1.5;

    private object? _work;
    private DateTimeOffset _movedAt;

    public Wait(string what, TimeSpan limit, TimeSpan pause, IClock clock) : this(what, limit, _ => pause, clock)
    {
    }

    /// <summary>Returns growing pauses, for something that may take a moment or an hour.</summary>
    public static Func<int, TimeSpan> Growing(TimeSpan first, TimeSpan longest) =>
        looks => first * Math.Min(Math.Pow(Growth, looks - 1), longest / first);

    /// <summary>
    /// Makes this a wait for long work, such as a snapshot. Its limit then counts from the last change of the work's state, and it ends
    /// before the run's job does.
    /// </summary>
    /// <returns>True when the state differs from the last one.</returns>
    public bool NoteWork(object state)
    {
        var hasMoved = _work?.Equals(state) == false;
        _work = state;
        if (!hasMoved) return false;

        _movedAt = clock.Now;
        RunEnd.Current?.HasProgressed = true;
        return true;
    }

    public StageProgress Describe(TimeSpan waited)
    {
        var ofLimit = limit == NoLimit || _work is not null ? "" : $" of at most {Durations.Text(limit)}";
        return new($"waiting for {what}", Durations.Text(waited) + ofLimit);
    }

    /// <summary>
    /// Yields the time waited so far before each look. The first look is at once, and the last one ends after the
    /// limit.
    /// </summary>
    public async IAsyncEnumerable<TimeSpan> LooksAsync([EnumeratorCancellation] CancellationToken cancellation)
    {
        var began = _movedAt = clock.Now;
        var shown = UnderWay.Value;
        shown?.TryAdd(this, began);
        try
        {
            for (var looks = 1; ; looks++)
            {
                yield return clock.Now - began;
                if (clock.Now - _movedAt >= limit) yield break;

                if (_work is not null) RunEnd.Current?.Require(clock.Now, TimeSpan.Zero, $"the wait for {what}");
                await clock.Delay(pause(looks), cancellation);
            }
        }
        finally
        {
            shown?.TryRemove(this, out _);
        }
    }

    /// <returns>False when the limit came first.</returns>
    public ValueTask<bool> UntilAsync(Func<Task<bool>> holds, CancellationToken cancellation) =>
        LooksAsync(cancellation).AnyAsync(async (_, _) => await holds(), CancellationToken.None);
}
