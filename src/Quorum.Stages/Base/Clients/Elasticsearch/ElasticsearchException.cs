using System.Net;

namespace Quorum.Base.Clients.Elasticsearch;

/// <summary>A failed call to Elasticsearch. Holds neither request bodies nor credentials, so that it can be logged.</summary>
/// <param name="status">HTTP status of the answer; null when there was no complete answer.</param>
/// <param name="type">
/// Elasticsearch's error type, e.g. <c>master_not_discovered_exception</c>; or one of the <c>Type…</c> constants here.
/// </param>
/// <param name="node">Address that was asked last.</param>
internal sealed class ElasticsearchException(
    string call,
    Uri node,
    HttpStatusCode? status,
    string type,
    string reason,
    Exception? inner = null
) : Exception($"{call} on {node.Authority}: {(status is { } code ? $"{(int)code} " : "")}{type}: {reason}", inner)
{
    /// <summary>There was no connection, so the call had no effect.</summary>
    public const string TypeUnreachable = "unreachable";

    /// <summary>There was no complete answer: the call may or may not have had an effect.</summary>
    public const string TypeNoAnswer = "no_answer";

    /// <summary>An answer that is not the JSON this call returns.</summary>
    public const string TypeUnreadable = "unreadable_answer";

    public const string TypeTooLarge = "answer_too_large";

    /// <summary>AWS did not take the request to the node, so the call had no effect.</summary>
    internal const string TypeThrottled = "throttled";

    /// <summary>The answer says that some nodes, shards or items are missing from it.</summary>
    internal const string TypePartial = "partial_answer";

    /// <summary>Elasticsearch responded, but could not invalidate some of the API keys.</summary>
    internal const string TypeNotInvalidated = "not_invalidated";

    /// <summary>Method and path without the query, e.g. <c>GET /_cluster/health</c>.</summary>
    public string Call { get; } = call;

    public HttpStatusCode? Status { get; } = status;

    public string Type { get; } = type;

    public string Reason { get; } = reason;

    /// <summary>The reason of the innermost <c>caused_by</c>; null when there is none.</summary>
    public string? Cause { get; init; }

    internal string MessageWithCause => Cause is null || Reason.EndsWith(Cause, StringComparison.Ordinal) ? Message : $"{Message}: {Cause}";

    /// <summary>
    /// No complete answer, or one that may be another in a moment. 9.x says 429 of some timeouts, after which a call may still take effect.
    /// </summary>
    public bool IsTemporary =>
        Type == TypePartial
        || Status is not { } code || (int)code >= 500 || code is HttpStatusCode.RequestTimeout or HttpStatusCode.TooManyRequests;

    /// <summary>Elasticsearch responded with an error that it would also give to a retry.</summary>
    public bool IsRefusal => !IsTemporary && (int?)Status >= 400;

    /// <summary>True when the call cannot have changed anything: no connection was made, or Elasticsearch refused it for good.</summary>
    public bool HadNoEffect => Type is TypeUnreachable or TypeThrottled || IsRefusal;
}
