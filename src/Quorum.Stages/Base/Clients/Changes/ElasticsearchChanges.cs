namespace Quorum.Base.Clients.Changes;

/// <summary>Calls a listener before each write to Elasticsearch. Any request that is not known to be harmless counts as a write.</summary>
internal sealed class ElasticsearchChanges(WriteNotifier notifier) : DelegatingHandler
{
    /// <summary>APIs that make no visible change, although they are not called with GET.</summary>
    private static readonly string[] HarmlessApis =
    [
        "_analyze", "_count", "_flush", "_has_privileges", "_mget", "_pit", "_query", "_refresh", "_search",
        "_simulate", "_simulate_index", "_verify",
    ];

    public static Change Of(HttpMethod method, string path)
    {
        if (method == HttpMethod.Get || method == HttpMethod.Head) return Change.None;

        return path.Split('/', StringSplitOptions.RemoveEmptyEntries) switch
        {
            var parts when parts.Any(HarmlessApis.Contains) => Change.None,
            ["_cluster", "allocation", "explain"] => Change.None,
            ["_snapshot", .., "_restore" or "_mount"] => Change.Lasting,
            ["_snapshot" or "_slm", ..] => Change.Prepares,
            _ => Change.Lasting,
        };
    }

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        await notifier.NotifyAsync(Of(request.Method, request.RequestUri!.AbsolutePath));
        return await base.SendAsync(request, cancellationToken);
    }
}
