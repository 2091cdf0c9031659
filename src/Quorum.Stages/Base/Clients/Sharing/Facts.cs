namespace Quorum.Base.Clients.Sharing;

/// <summary>
/// Caches the values ("facts") that a run has read. Each fact is read on first use, and all callers then get the same value or the same
/// error. Concurrent callers share one read.
/// </summary>
/// <param name="isTransient">Returns true for a transient failure, such as a timeout. Transient failures are not cached.</param>
internal sealed class Facts(Func<DateTimeOffset> now, Func<Exception, bool> isTransient)
{
    /// <summary>How long a value is cached. It expires even if this run changes nothing, because others may change the account.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(30);

    private readonly Dictionary<FactKey, (Task Answer, DateTimeOffset At)> _cache = [];
    private int _suspensions;

    /// <summary>
    /// Whether the cache is enabled. It is enabled only during Quorum's built-in commands, so that custom build code reads fresh values.
    /// </summary>
    public bool IsCaching { get; set; }

    public async Task<T> ReadAsync<T>(FactKey key, Func<Task<T>> read, CancellationToken cancellation)
    {
        var usesCache = key.SurvivesPolls || (IsCaching && Volatile.Read(ref _suspensions) == 0);
        if (!usesCache) return await read();

        var ownRead = new TaskCompletionSource<Task<T>>();
        var result = GetOrAdd(key, ownRead.Task);
        if (result == ownRead.Task) ownRead.SetResult(ReadOnceAsync(key, read));

        try
        {
            return await result.Unwrap().WaitAsync(result == ownRead.Task ? CancellationToken.None : cancellation);
        }
        catch (OperationCanceledException) when (result != ownRead.Task && !cancellation.IsCancellationRequested)
        {
            // This caller was waiting for another caller's identical request, which has been cancelled. Send the request again.
            return await read();
        }
    }

    /// <summary>Discards the cached values that may have changed while the run was waiting.</summary>
    public void DiscardAfterPause() => Discard(key => key is { Category: not FactCategory.Caller, SurvivesPolls: false });

    /// <summary>Discards the cached values that a change to an AWS resource may have made stale.</summary>
    public void DiscardAfterWrite() =>
        Discard(key => key is { Category: not (FactCategory.Caller or FactCategory.Stack), Parameter: null });

    /// <summary>Discards all cached values that can change. Call this before checking whether a stop or a deletion is safe.</summary>
    public void Discard() => Discard(key => key.Category != FactCategory.Caller);

    public void Discard(Func<FactKey, bool> isOutdated)
    {
        lock (_cache)
        {
            foreach (var key in _cache.Keys.Where(isOutdated).ToList()) _cache.Remove(key);
        }
    }

    /// <summary>Bypasses the cache until the result is disposed.</summary>
    public IDisposable Suspend() => new Suspension(this);

    /// <summary>
    /// Clears and bypasses the cache while a program such as Pulumi or Docker makes changes that Quorum's clients cannot see.
    /// </summary>
    public IDisposable SuspendForExternalWrites()
    {
        var suspension = new Suspension(this) { DiscardsOnDispose = true };
        Discard();
        return suspension;
    }

    /// <summary>Returns the cached task for this key. If it is missing or has expired, caches and returns the given task.</summary>
    private Task<T> GetOrAdd<T>(FactKey key, Task<T> ownRead)
    {
        lock (_cache)
        {
            var isKnown = _cache.TryGetValue(key, out var known);
            if (isKnown && (key.Category == FactCategory.Stack || now() - known.At < Lifetime)) return (Task<T>)known.Answer;

            _cache[key] = (ownRead, now());
            return ownRead;
        }
    }

    private async Task<T> ReadOnceAsync<T>(FactKey key, Func<Task<T>> read)
    {
        try
        {
            return await read();
        }
        catch (Exception failure) when (failure is OperationCanceledException || key.SurvivesPolls || isTransient(failure))
        {
            Discard(known => known == key);
            throw;
        }
    }

    private sealed class Suspension : IDisposable
    {
        private readonly Facts _readCache;

        public Suspension(Facts cache)
        {
            _readCache = cache;
            Interlocked.Increment(ref cache._suspensions);
        }

        public bool DiscardsOnDispose { get; init; }

        public void Dispose()
        {
            if (DiscardsOnDispose) _readCache.Discard();
            Interlocked.Decrement(ref _readCache._suspensions);
        }
    }
}
