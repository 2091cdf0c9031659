using Quorum.Foundation;

namespace Quorum.Base.Clients.Access;

/// <summary>Batches concurrent requests into one SSM command.</summary>
/// <param name="send">Sends a batch and returns one response for each request, in the same order.</param>
internal sealed class RequestQueue(
    Func<IReadOnlyList<BastionRequest>, CancellationToken, Task<IReadOnlyList<BastionResponse>>> send,
    int concurrency,
    IClock clock)
{
    /// <summary>
    /// How long to wait for another request before sending a batch. In a new process, JIT compilation can make concurrent requests arrive
    /// tens of milliseconds apart.
    /// </summary>
    internal static readonly TimeSpan QuietPeriod = TimeSpan.FromMilliseconds(41);

    /// <summary>Limits the batch size, because each request uses a thread and a connection on the small bastion instance.</summary>
    private const int MaxRequestsPerBatch = 48;

    private const int MaxPauses = 10;

    private readonly SemaphoreSlim _commandLimit = new(concurrency);
    private readonly List<PendingRequest> _waiting = [];
    private bool _isCollecting;

    /// <summary>Whether each request gets its own SSM command, for a bastion that accepts only one request at a time.</summary>
    public bool IsBatchingDisabled { get; set; }

    /// <summary>Queues a request and returns its response. A request that is cancelled while it is queued is never sent.</summary>
    public async Task<BastionResponse> EnqueueAsync(BastionRequest request, CancellationToken cancellation)
    {
        var waiting = new PendingRequest(request, new(TaskCreationOptions.RunContinuationsAsynchronously));
        await using var cancelled = cancellation.Register(() => waiting.Response.TrySetCanceled(cancellation));

        lock (_waiting)
        {
            _waiting.Add(waiting);
            if (!_isCollecting) _ = Task.Run(CollectBatchAsync, CancellationToken.None);
            _isCollecting = true;
        }

        return await waiting.Response.Task;
    }

    private async Task CollectBatchAsync()
    {
        await WaitForQuietPeriodAsync();

        while (true)
        {
            await _commandLimit.WaitAsync();
            var (batch, isLast) = TakeBatch();
            _ = SendAsync(batch);
            if (isLast) return;
        }
    }

    private async Task WaitForQuietPeriodAsync()
    {
        var lastQueueLength = -1;
        for (var pauses = 0; pauses < MaxPauses && lastQueueLength != _waiting.Count; pauses++)
        {
            lastQueueLength = _waiting.Count;
            await clock.Delay(QuietPeriod, CancellationToken.None);
        }
    }

    private (List<PendingRequest> Batch, bool IsLast) TakeBatch()
    {
        lock (_waiting)
        {
            _waiting.RemoveAll(each => each.Response.Task.IsCompleted);

            var batch = _waiting.Take(1).ToList();
            foreach (var next in _waiting.Skip(1))
            {
                if (MayJoin(batch, next)) batch.Add(next);
            }

            _waiting.RemoveAll(batch.Contains);
            _isCollecting = _waiting.Count > 0;
            return (batch, !_isCollecting);
        }
    }

    private bool MayJoin(List<PendingRequest> batch, PendingRequest next)
    {
        if (batch.Count >= MaxRequestsPerBatch) return false;

        var characters = batch.Append(next).Sum(each => each.Request.CharacterCount);
        if (characters > CurlScript.MaxBodyCharacters) return false;

        return !IsBatchingDisabled && next.Request.MayBatchWith(batch[0].Request);
    }

    private async Task SendAsync(List<PendingRequest> batch)
    {
        using var allCancelled = new CancellationTokenSource();
        var sending = batch.Count == 0 ? Task.CompletedTask : SendBatchAsync(batch, allCancelled.Token);

        // Wait for all requests. WhenAny is used to suppress their exceptions here, because each request's caller handles its own.
        var allAnswered = Task.WhenAll(batch.Select(each => each.Response.Task));
        await Task.WhenAny(allAnswered);

        await allCancelled.CancelAsync();
        await sending;
        _commandLimit.Release();
    }

    private async Task SendBatchAsync(List<PendingRequest> batch, CancellationToken allCancelled)
    {
        try
        {
            var answers = await send([.. batch.Select(each => each.Request)], allCancelled);
            foreach (var (waiting, answer) in batch.Zip(answers)) waiting.Response.TrySetResult(answer);
        }
        catch (Exception failure)
        {
            foreach (var waiting in batch) waiting.Response.TrySetException(failure);
        }
    }

    private sealed record PendingRequest(BastionRequest Request, TaskCompletionSource<BastionResponse> Response);
}
