namespace Quorum.Clients.Sharing;

/// <summary>
/// Caches the values ("facts") that a run has read. Each fact is read on first use, and all callers then get the same value or the same
/// error. Concurrent callers share one read.
/// </summary>
/// <param name="isTransient">Returns true for a transient failure, such as a timeout. Transient failures are not cached.</param>
internal sealed class Facts(Func<DateTimeOffset> now, Func<Exception, bool> isTransient)
{
    /// <summary>How long a value is cached. It expires even if this run changes nothing, because others may change the account.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(30);

    private readonly Dictionary<FactKey, (Task Answer, DateTimeOffset At)> _known = [];
    private int _suspensions;

    /// <summary>
    /// Whether the cache is enabled. It is enabled only during Quorum's built-in commands, so that custom build code reads fresh values.
    /// </summary>
    public bool AreShared { get; set; }

    public async Task<T> ReadAsync<T>(FactKey question, Func<Task<T>> read, CancellationToken cancellation)
    {
        var isKept = question.OutlastsPolls || (AreShared && Volatile.Read(ref _suspensions) == 0);
        if (!isKept) return await read();

        var own = new TaskCompletionSource<Task<T>>();
        var result = Claim(question, own.Task);
        if (result == own.Task) own.SetResult(ReadOnceAsync(question, read));

        try
        {
            return await result.Unwrap().WaitAsync(result == own.Task ? CancellationToken.None : cancellation);
        }
        catch (OperationCanceledException) when (result != own.Task && !cancellation.IsCancellationRequested)
        {
            // This caller was waiting for another caller's identical request, which has been cancelled. Send the request again.
            return await read();
        }
    }

    /// <summary>Discards the cached values that may have changed while the run was waiting.</summary>
    public void DiscardAfterPause() => Discard(question => question is { Topic: not FactCategory.Caller, OutlastsPolls: false });

    /// <summary>Discards the cached values that a change to an AWS resource may have made stale.</summary>
    public void DiscardAfterWrite() =>
        Discard(question => question is { Topic: not (FactCategory.Caller or FactCategory.Stack), Parameter: null });

    /// <summary>Discards all cached values that can change. Call this before checking whether a stop or a deletion is safe.</summary>
    public void Discard() => Discard(question => question.Topic != FactCategory.Caller);

    public void Discard(Func<FactKey, bool> isOutdated)
    {
        lock (_known)
        {
            foreach (var question in _known.Keys.Where(isOutdated).ToList()) _known.Remove(question);
        }
    }

    /// <summary>Bypasses the cache until the result is disposed.</summary>
    public IDisposable Suspend() => new Suspension(this);

    /// <summary>
    /// Clears and bypasses the cache while a program such as Pulumi or Docker makes changes that Quorum's clients cannot see.
    /// </summary>
    public IDisposable SuspendForAWriter()
    {
        var suspension = new Suspension(this) { Discards = true };
        Discard();
        return suspension;
    }

    /// <summary>Returns the cached task for this key. If it is missing or has expired, caches and returns the given task.</summary>
    private Task<T> Claim<T>(FactKey question, Task<T> own)
    {
        lock (_known)
        {
            var isKnown = _known.TryGetValue(question, out var known);
            if (isKnown && (question.Topic == FactCategory.Stack || now() - known.At < Lifetime)) return (Task<T>)known.Answer;

            _known[question] = (own, now());
            return own;
        }
    }

    private async Task<T> ReadOnceAsync<T>(FactKey question, Func<Task<T>> read)
    {
        try
        {
            return await read();
        }
        catch (Exception failure) when (failure is OperationCanceledException || question.OutlastsPolls || isTransient(failure))
        {
            Discard(known => known == question);
            throw;
        }
    }

    private sealed class Suspension : IDisposable
    {
        private readonly Facts _facts;

        public Suspension(Facts facts)
        {
            _facts = facts;
            Interlocked.Increment(ref facts._suspensions);
        }

        public bool Discards { get; init; }

        public void Dispose()
        {
            if (Discards) _facts.Discard();
            Interlocked.Decrement(ref _facts._suspensions);
        }
    }
}
