using System.Collections.Concurrent;
using System.Diagnostics;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Operations.Restore.Lifecycles;

/// <summary>Runs a command so slowly that ILM polls between its restore request and its next change.</summary>
internal sealed class SlowRestore(Lab lab) : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>
{
    private const string ResponseEvent = "System.Net.Http.Response";

    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(5);

    private readonly ConcurrentBag<IDisposable> _subscriptions = [];

    /// <returns>The command's writes. They are known only in memory.</returns>
    public async Task<List<Write>> RunAsync(string command)
    {
        // A runner delays only requests in memory. On real nodes, the response to the restore request is held up instead.
        var runner = new Runner { WriteLatency = Delay };
        if (lab.IsReal) _subscriptions.Add(DiagnosticListener.AllListeners.Subscribe(this));
        try
        {
            await runner.RunAsync(() => lab.MustAsync(command));
            return runner.Writes;
        }
        finally
        {
            while (_subscriptions.TryTake(out var subscription)) subscription.Dispose();
        }
    }

    public void OnNext(DiagnosticListener listener)
    {
        if (listener.Name == "HttpHandlerDiagnosticListener") _subscriptions.Add(listener.Subscribe(this, name => name == ResponseEvent));
    }

    public void OnNext(KeyValuePair<string, object?> diagnosticEvent)
    {
        var response = diagnosticEvent.Value?.GetType().GetProperty("Response")?.GetValue(diagnosticEvent.Value) as HttpResponseMessage;
        if (response?.RequestMessage?.RequestUri?.Segments is [.., "_restore"]) lab.Clock.Delay(Delay, lab.Cancellation).Wait();
    }

    public void OnError(Exception error)
    {
    }

    public void OnCompleted()
    {
    }
}
