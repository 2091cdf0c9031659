using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Features.Declarations.Indices;

/// <summary>Holds one request to Elasticsearch back, so that a test can act between two steps. Create it before the client.</summary>
internal sealed class PausedRequest : IDisposable
{
    private readonly AddedHandler _handler;
    private readonly TaskCompletionSource _reached = new(), _released = new();
    private readonly string _call;

    /// <param name="call">The beginning of the method and the path, such as <c>POST /_reindex</c>. Only the first match waits.</param>
    public PausedRequest(string call)
    {
        _call = call;
        _handler = new(() => new Handler(this));
    }

    /// <summary>Returns when the work has ended. It fails if the work never sends the request.</summary>
    public async Task RunAsync(Task work, Func<Task> meanwhile)
    {
        try
        {
            await await Task.WhenAny(work, _reached.Task);
            Assert.True(_reached.Task.IsCompleted, $"{_call} was not sent");
            await meanwhile();
        }
        finally
        {
            _released.SetResult();
            await work;
        }
    }

    public void Dispose() => _handler.Dispose();

    private sealed class Handler(PausedRequest pause) : DelegatingHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellation)
        {
            var matches = $"{request.Method} {request.RequestUri!.AbsolutePath}".StartsWith(pause._call, StringComparison.Ordinal);
            if (matches && pause._reached.TrySetResult()) await pause._released.Task;

            return await base.SendAsync(request, cancellation);
        }
    }
}
