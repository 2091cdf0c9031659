using Quorum.Foundation;

namespace Quorum.Testing.Machine;

/// <summary>
/// The virtual clock shared by the runner and the embedded AWS. All their work runs on a single pool thread, and time jumps to the next
/// timer when no work is queued. This makes runs deterministic, however busy the machine is.
/// </summary>
internal sealed class VirtualClock : TimeProvider, IClock
{
    private const int MaxPollMultiplier = 10;

    public static readonly DateTimeOffset StartTime = new(2026, 12, 1, 12, 1, 0, TimeSpan.Zero);

    /// <summary>The longest delay that counts as a polling interval. Only polling intervals are lengthened.</summary>
    private static readonly TimeSpan MaxPollInterval = TimeSpan.FromMilliseconds(500);

    private readonly PriorityQueue<VirtualTimer, (DateTimeOffset Due, long Sequence)> _timers = new();
    private long _lastSequence;
    private Pump? _pump;

    public DateTimeOffset Now { get; private set; } = StartTime;

    /// <summary>The time of the last call that changed something. A scenario polls less often the longer nothing changes.</summary>
    public DateTimeOffset LastChange { get; set; }

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    /// <summary>
    /// Limits the thread pool to one thread, and continues on that thread. Virtual time advances until <see cref="Stop"/> is called.
    /// </summary>
    public async Task StartAsync()
    {
        if (!ThreadPool.SetMinThreads(1, 1) || !ThreadPool.SetMaxThreads(1, 1))
            throw new InvalidOperationException("The thread pool cannot be limited to one thread.");

        // Surplus threads leave the pool when their work is done. Yield at least once, so that the caller's thread can leave too.
        do
        {
            await Task.Delay(TimeSpan.FromMilliseconds(1));
        }
        while (HasOtherThreadsAtWork());

        ThreadPool.UnsafeQueueUserWorkItem(_pump = new(this), preferLocal: false);
    }

    public void Stop()
    {
        _pump = null;
        ThreadPool.SetMaxThreads(short.MaxValue, short.MaxValue);
        ThreadPool.SetMinThreads(Environment.ProcessorCount, 1);
    }

    /// <summary>Drops every timer, and sets the time.</summary>
    public void Reset(DateTimeOffset now)
    {
        _timers.Clear();
        Now = LastChange = now;
    }

    /// <summary>Advances the time in one jump. Timers that were due in the skipped period fire late.</summary>
    public void JumpForward(TimeSpan time) => Now = LastChange = Now + time;

    public Task Delay(TimeSpan time, CancellationToken cancellation)
    {
        var isPoll = time > TimeSpan.Zero && time <= MaxPollInterval;
        var multiplier = Runner.Current?.PollMultiplier ?? Math.Clamp((Now - LastChange).TotalSeconds, 1, MaxPollMultiplier);
        return Task.Delay(isPoll ? time * multiplier : time, this, cancellation);
    }

    public override DateTimeOffset GetUtcNow() => Now;

    public override long GetTimestamp() => Now.UtcTicks;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new VirtualTimer(this, () => callback(state), Runner.Current);
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>
    /// Returns whether another pool thread is busy. The pool reports only its available threads, so the limit is raised to two for the
    /// check.
    /// </summary>
    private static bool HasOtherThreadsAtWork()
    {
        ThreadPool.SetMaxThreads(2, 1);
        ThreadPool.GetAvailableThreads(out var availableThreads, out _);
        ThreadPool.SetMaxThreads(1, 1);
        return availableThreads == 0;
    }

    private void FireNext()
    {
        while (_timers.TryDequeue(out var timer, out var schedule))
        {
            if (!timer.IsSetFor(schedule.Sequence)) continue;

            if (schedule.Due > Now) Now = schedule.Due;
            timer.Fire();
            return;
        }
    }

    /// <summary>A work item that keeps requeuing itself, and advances the clock whenever no other work is queued.</summary>
    private sealed class Pump(VirtualClock clock) : IThreadPoolWorkItem
    {
        public void Execute()
        {
            if (clock._pump != this) return;

            if (ThreadPool.PendingWorkItemCount == 0) clock.FireNext();
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }
    }

    private sealed class VirtualTimer(VirtualClock clock, Action callback, Runner? owner) : ITimer
    {
        private long _sequence;
        private TimeSpan _period;

        public bool IsSetFor(long sequence) => sequence == _sequence && owner is not { IsDead: true };

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            _sequence = ++clock._lastSequence;
            _period = period;
            if (dueTime != Timeout.InfiniteTimeSpan) clock._timers.Enqueue(this, (clock.Now + dueTime, _sequence));
            return true;
        }

        public void Fire()
        {
            if (_period > TimeSpan.Zero) Change(_period, _period);
            callback();
        }

        public void Dispose() => _sequence = 0;

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
