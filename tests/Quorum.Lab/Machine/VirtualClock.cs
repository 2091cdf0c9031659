using Quorum.Foundation;

namespace Quorum.Testing.Machine;

/// <summary>
/// The one clock of the runner and the embedded AWS. All their work runs on the only thread of the pool, and time jumps
/// to the next timer when none is left. So a run takes the same steps each time, however busy the machine is.
/// </summary>
internal sealed class VirtualClock : TimeProvider, IClock, IThreadPoolWorkItem
{
    private readonly PriorityQueue<VirtualTimer, (DateTimeOffset Due, long Turn)> _timers = new();
    private long _turns;
    private Task _work = Task.CompletedTask;

    public DateTimeOffset Now { get; private set; } = new(2026, 12, 1, 12, 1, 0, TimeSpan.Zero);

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    /// <summary>Runs the work in virtual time, and blocks until it has ended.</summary>
    public T Run<T>(Func<Task<T>> work)
    {
        if (!ThreadPool.SetMinThreads(1, 1) || !ThreadPool.SetMaxThreads(1, 1))
            throw new InvalidOperationException("The thread pool cannot be limited to one thread.");

        var running = Task.Run(work);
        _work = running;
        ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        return running.GetAwaiter().GetResult();
    }

    /// <summary>Drops every timer, and sets the time.</summary>
    public void Reset(DateTimeOffset now)
    {
        _timers.Clear();
        Now = now;
    }

    public Task Delay(TimeSpan time, CancellationToken cancellation) => Task.Delay(time, this, cancellation);

    public override DateTimeOffset GetUtcNow() => Now;

    public override long GetTimestamp() => Now.UtcTicks;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new VirtualTimer(this, () => callback(state), Runner.Current);
        timer.Change(dueTime, period);
        return timer;
    }

    void IThreadPoolWorkItem.Execute()
    {
        if (_work.IsCompleted) return;

        if (ThreadPool.PendingWorkItemCount == 0) FireNext();
        ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
    }

    private void FireNext()
    {
        while (_timers.TryDequeue(out var timer, out var at))
        {
            if (!timer.IsSetFor(at.Turn)) continue;

            Now = at.Due;
            timer.Fire();
            return;
        }
    }

    private sealed class VirtualTimer(VirtualClock clock, Action callback, Runner? owner) : ITimer
    {
        private long _turn;
        private TimeSpan _period;

        public bool IsSetFor(long turn) => turn == _turn && owner is not { IsDead: true };

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            _turn = ++clock._turns;
            _period = period;
            if (dueTime != Timeout.InfiniteTimeSpan) clock._timers.Enqueue(this, (clock.Now + dueTime, _turn));
            return true;
        }

        public void Fire()
        {
            if (_period > TimeSpan.Zero) Change(_period, _period);
            callback();
        }

        public void Dispose() => _turn = 0;

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
