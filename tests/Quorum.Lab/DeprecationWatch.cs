using System.Collections.Concurrent;
using System.Diagnostics;
using Quorum.Base.Clients.Elasticsearch;

namespace Quorum.Testing;

/// <summary>
/// Collects the <c>Warning</c> headers that Elasticsearch returns for Quorum's requests in this process. A warning means that the request
/// is deprecated: it fills the users' logs now, and will fail on a later Elasticsearch version.
/// </summary>
internal sealed class DeprecationWatch : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>, IDisposable
{
    private const string HttpListener = "HttpHandlerDiagnosticListener";
    private const string ResponseEvent = "System.Net.Http.Response";

    private static readonly AsyncLocal<bool> IsTestsOwnRequest = new();

    private readonly ConcurrentDictionary<string, bool> _warnings = new(StringComparer.Ordinal);
    private readonly ConcurrentBag<IDisposable> _subscriptions = [];

    public DeprecationWatch() => _subscriptions.Add(DiagnosticListener.AllListeners.Subscribe(this));

    /// <summary>The distinct warnings, each with the call that caused it.</summary>
    public IReadOnlyList<string> Warnings => [.. _warnings.Keys.Order(StringComparer.Ordinal)];

    /// <summary>Runs a test's own setup requests through Quorum's client, and ignores their deprecation warnings.</summary>
    public static async Task<T> IgnoringAsync<T>(Func<Task<T>> requests)
    {
        IsTestsOwnRequest.Value = true;
        return await requests();
    }

    public void OnNext(DiagnosticListener listener)
    {
        if (listener.Name == HttpListener) _subscriptions.Add(listener.Subscribe(this, name => name == ResponseEvent));
    }

    public void OnNext(KeyValuePair<string, object?> diagnosticEvent)
    {
        if (diagnosticEvent.Key != ResponseEvent || IsTestsOwnRequest.Value) return;

        // The type of the event's payload is not public.
        var response = diagnosticEvent.Value?.GetType().GetProperty("Response")?.GetValue(diagnosticEvent.Value) as HttpResponseMessage;
        if (response?.RequestMessage is null) return;
        if (!response.RequestMessage.Options.TryGetValue(RunCommandState.Call, out var call)) return;
        if (!response.Headers.NonValidated.TryGetValues("Warning", out var warnings)) return;

        // No API shows that a password has changed, so a restore of the users has to search the security index itself.
        var isAccepted = (string warning) => call.Name == "POST /.security/_search" && warning.Contains("accesses system indices");
        foreach (var warning in warnings.Where(warning => !isAccepted(warning))) _warnings[$"{call.Name}: {warning}"] = true;
    }

    public void OnError(Exception error)
    {
    }

    public void OnCompleted()
    {
    }

    public void Dispose()
    {
        while (_subscriptions.TryTake(out var subscription)) subscription.Dispose();
    }
}
