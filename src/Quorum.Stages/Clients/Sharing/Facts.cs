namespace Quorum.Clients.Sharing;

/// <summary>
/// What a run has read. A fact is read when it is first needed, and all readers then get the same value, or the same reason why it
/// could not be read. Parallel readers share one read.
/// </summary>
/// <param name="mayPass">Recognises a failure that another attempt may not have, such as a time-out. Those are not kept.</param>
internal sealed class Facts(Func<DateTimeOffset> now, Func<Exception, bool> mayPass)
{
    /// <summary>Others change the account too, so even a run that neither writes nor polls reads a fact again after this time.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(30);

    private readonly Dictionary<Question, (Task Answer, DateTimeOffset At)> _known = [];
    private int _suspensions;

    /// <summary>The runner sets this for the time of a command. A team's own code thus always gets fresh answers.</summary>
    public bool AreShared { get; set; }

    public async Task<T> ReadAsync<T>(Question question, Func<Task<T>> read, CancellationToken cancellation)
    {
        var isKept = question.OutlastsPolls || (AreShared && Volatile.Read(ref _suspensions) == 0);
        if (!isKept) return await read();

        var own = new TaskCompletionSource<Task<T>>();
        var answer = Claim(question, own.Task);
        if (answer == own.Task) own.SetResult(ReadOnceAsync(question, read));

        try
        {
            return await answer.Unwrap().WaitAsync(answer == own.Task ? CancellationToken.None : cancellation);
        }
        catch (OperationCanceledException) when (answer != own.Task && !cancellation.IsCancellationRequested)
        {
            // The first reader was cancelled, but this one still needs the answer.
            return await read();
        }
    }

    /// <summary>Discards the facts that may have changed while the run was waiting.</summary>
    public void DiscardAfterPause() => Discard(question => question is { Topic: not Topic.Caller, OutlastsPolls: false });

    /// <summary>Discards the facts that the write of a resource may have changed.</summary>
    public void DiscardAfterWrite() => Discard(question => question is { Topic: not (Topic.Caller or Topic.Stack), Parameter: null });

    /// <summary>Discards everything that can change. Call it before the reads that decide on a stop or a deletion.</summary>
    public void Discard() => Discard(question => question.Topic != Topic.Caller);

    public void Discard(Func<Question, bool> isOutdated)
    {
        lock (_known)
        {
            foreach (var question in _known.Keys.Where(isOutdated).ToList()) _known.Remove(question);
        }
    }

    /// <summary>Until the result is disposed of, every read goes to AWS.</summary>
    public IDisposable Suspend() => new Suspension(this);

    /// <summary>Suspends the facts while another program writes, such as Pulumi or Docker, because no client of ours sees that.</summary>
    public IDisposable SuspendForAWriter()
    {
        var suspension = new Suspension(this) { Discards = true };
        Discard();
        return suspension;
    }

    /// <returns>The answer that is known or under way, or else the caller's own.</returns>
    private Task<T> Claim<T>(Question question, Task<T> own)
    {
        lock (_known)
        {
            var isKnown = _known.TryGetValue(question, out var known);
            if (isKnown && (question.Topic == Topic.Stack || now() - known.At < Lifetime)) return (Task<T>)known.Answer;

            _known[question] = (own, now());
            return own;
        }
    }

    private async Task<T> ReadOnceAsync<T>(Question question, Func<Task<T>> read)
    {
        try
        {
            return await read();
        }
        catch (Exception failure) when (failure is OperationCanceledException || question.OutlastsPolls || mayPass(failure))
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
