using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;
using Quorum.Models.Kernel;

namespace Quorum.LocalCloud.Foundation;

/// <summary>
/// Everything in one embedded AWS: all models, one lock, and one event queue driven by the real clock. Models are read and changed only
/// inside <see cref="Do{T}"/>, and nothing waits for I/O there.
/// </summary>
internal sealed class World : IStatePart, IDisposable
{
    public const string Account = "000000000000";

    /// <summary>Folder whose folders play buckets.</summary>
    public const string Buckets = "buckets";

    private static readonly TimeSpan Never = Timeout.InfiniteTimeSpan;

    private readonly Lock _gate = new();
    private readonly ITimer _timer;
    private readonly ConcurrentDictionary<Type, object> _parts = [];
    private readonly DateTimeOffset _epoch;
    private long _startedAt;
    private long _lastRequest;
    private TimeSpan? _armed;
    private bool _inside;
    private bool _started = true;
    private bool _disposed;

    public World(HostOptions options, HostLog log)
    {
        Options = options;
        Log = log;
        Time = options.Machine?.Time ?? TimeProvider.System;
        _epoch = Time.GetUtcNow();
        _startedAt = Time.GetTimestamp();
        var chance = new SeededRandom(options.Seed);
        // Ids come from these numbers and are kept. Each later start has its own, so that nothing new gets the id of something kept.
        Random = Directory.Exists(Path.Combine(options.Folder, StateStore.FolderName)) ? chance.Fork($"start {_epoch.UtcTicks}") : chance;
        State = new StateStore(this);
        _timer = Time.CreateTimer(_ => Pump(), null, Never, Never);
    }

    public HostOptions Options { get; }

    public string Folder => Options.Folder;

    public HostLog Log { get; }

    /// <summary>Virtual time; starts at zero with the process and follows the real clock.</summary>
    public EventQueue Queue { get; } = new();

    /// <summary>The clock that drives the queue. Whatever waits outside the queue waits by it.</summary>
    internal TimeProvider Time { get; }

    public SeededRandom Random { get; }

    public StateStore State { get; }

    /// <summary>The port the process listens on; known once it listens.</summary>
    public int Port { get; internal set; }

    /// <summary>The one region of this world. Null until something is made in it.</summary>
    public string? Region { get; private set; }

    /// <summary>The part of the state that has the region.</summary>
    string IStatePart.Name => "world";

    /// <summary>Wall-clock time of the queue's zero.</summary>
    public DateTimeOffset Epoch => _epoch;

    /// <summary>Wall-clock time as the models see it: it stands still within one <see cref="Do{T}"/>.</summary>
    public DateTimeOffset UtcNow => _epoch + Queue.Now;

    public TimeSpan SinceLastRequest => Stopwatch.GetElapsedTime(Interlocked.Read(ref _lastRequest));

    /// <summary>The first change settles which region this world plays.</summary>
    public void SettleRegion(string region)
    {
        if (Region is not null) return;
        Region = region;
        State.Changed("world");
    }

    void IStatePart.Write(Utf8JsonWriter writer) => JsonSerializer.Serialize(writer, new { region = Region });

    void IStatePart.Read(JsonElement json) => Region = json.GetProperty("region").GetString();

    /// <summary>Restarts the idle timeout.</summary>
    public void Touch() => Interlocked.Exchange(ref _lastRequest, Stopwatch.GetTimestamp());

    /// <summary>Runs everything that is due, then <paramref name="action"/>, under the lock. Re-entrant from the same thread.</summary>
    public T Do<T>(Func<T> action)
    {
        lock (_gate)
        {
            // The outer call advances the clock. Running other events in the middle of it would break their order.
            if (_inside) return action();
            _inside = true;
            try
            {
                Advance();
                return action();
            }
            finally
            {
                Arm();
                _inside = false;
            }
        }
    }

    public void Do(Action action) => Do(() => { action(); return true; });

    /// <summary>Adds an object that other areas find by type: a model, a lookup, a runtime.</summary>
    public void Set<T>(T part) where T : class => _parts[typeof(T)] = part;

    public T Get<T>() where T : class => Find<T>() ?? throw new InvalidOperationException($"The world has no {typeof(T).Name}.");

    public T? Find<T>() where T : class => (T?)_parts.GetValueOrDefault(typeof(T));

    /// <summary>The parts that hold something outside this process's memory: sockets, child processes.</summary>
    internal IReadOnlyList<IAsyncDisposable> Disposables() => [.. _parts.Values.OfType<IAsyncDisposable>().Distinct()];

    public void Dispose()
    {
        State.Dispose();
        lock (_gate) _disposed = true;
        _timer.Dispose();
    }

    private void Pump()
    {
        lock (_gate)
        {
            if (_disposed) return;
            _armed = null;
        }
        Do(static () => true);
    }

    /// <summary>Stops the clock until <see cref="Start"/>: state is read before every area is registered.</summary>
    internal void Hold()
    {
        lock (_gate) _started = false;
        State.Add(this);
    }

    /// <summary>Starts the clock. Everything is registered and the port is known.</summary>
    internal void Start()
    {
        lock (_gate)
        {
            _started = true;
            _startedAt = Time.GetTimestamp();
            State.Started();
        }
        Do(static () => true);
    }

    private void Advance()
    {
        if (!_started) return;
        try
        {
            Queue.RunUntil(Time.GetElapsedTime(_startedAt));
        }
        catch (Exception e)
        {
            // One failing event must not stop the clock for all others. It is a defect, so the log gets all of it.
            Log.Write("event failed: " + e);
        }
    }

    private void Arm()
    {
        if (_disposed || !_started) return;
        State.SaveSoonIfDirty();
        if (Queue.NextDue is not { } due)
        {
            if (_armed is not null) _timer.Change(Never, Never);
            _armed = null;
            return;
        }
        // Setting a timer is expensive, and most calls do not change what is due next.
        if (_armed == due) return;
        _armed = due;
        var wait = due - Time.GetElapsedTime(_startedAt);
        var milliseconds = Math.Ceiling(Math.Clamp(wait.TotalMilliseconds, 0, MaxTimerMilliseconds));
        _timer.Change(TimeSpan.FromMilliseconds(milliseconds), Never);
    }

    private const double MaxTimerMilliseconds = 60_000;
}
