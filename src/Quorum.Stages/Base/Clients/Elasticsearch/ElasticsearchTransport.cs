using System.Net;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Elasticsearch;

/// <summary>
/// Sends a call to one of several nodes: to a member of the cluster, as long as there is one. When a node does not answer or is
/// temporarily unable to, a repeatable call tries the next node. Any other call does so only when it was not let in at all.
/// </summary>
internal sealed class ElasticsearchTransport(
    HttpMessageInvoker http, IReadOnlyList<Uri> nodes, ElasticsearchClientOptions options, IClock clock)
{
    internal IReadOnlyList<Uri> Nodes { get; } =
        nodes.Count > 0 ? nodes : throw new ArgumentException("At least one node address is required.", nameof(nodes));

    internal TimeSpan AttemptTimeout => options.AttemptTimeout;

    internal TimeSpan ShortTime => AttemptTimeout / 4;

    internal MemberFinder Members => LazyInitializer.EnsureInitialized(ref field, () => new(this, clock));

    internal RunCommandState Way { get; private init; } = new();

    internal IClock Clock => clock;

    internal ElasticsearchTransport Only(Uri node) => new(http, [node], options, clock) { Way = Way };

    /// <returns>The first answer with a status that is below 400 or in <paramref name="call"/>'s accepted ones.</returns>
    /// <exception cref="ElasticsearchException">No node gave such an answer, or it is a partial one.</exception>
    internal async Task<ElasticsearchAnswer> SendAsync(ElasticsearchCall call, CancellationToken cancellation)
    {
        ElasticsearchException? last = null;
        var rounds = call.MayRepeat ? options.Rounds : 1;
        for (var round = 0; round < rounds; round++)
        {
            if (round > 0) await clock.Delay(options.RoundPause, cancellation);
            await foreach (var node in InTurnAsync(call.Name, cancellation))
            {
                try
                {
                    return await AttemptAsync(call, node, cancellation);
                }
                catch (ElasticsearchException e) when (e.Status == HttpStatusCode.Unauthorized && Nodes.Count > 1)
                {
                    // Perhaps it only lacks the cluster's state. What went wrong at another node says more.
                    last ??= e;
                }
                catch (ElasticsearchException e) when (MayTryAnother(call, e))
                {
                    last = e;
                }
            }
        }
        throw last!;
    }

    /// <summary>The nodes to try, each once: one member after the other, or while there is none, whoever may still be of use.</summary>
    /// <exception cref="ElasticsearchException">The cluster refuses the login.</exception>
    internal async IAsyncEnumerable<Uri> InTurnAsync(string call, [EnumeratorCancellation] CancellationToken cancellation)
    {
        if (Nodes is [var only])
        {
            yield return only;
            yield break;
        }
        var tried = new HashSet<int>();
        var survey = await Members.FindAsync(failedNode: null, cancellation);
        while (survey.Member is { } member)
        {
            if (!tried.Add(member.Node)) yield break;
            yield return Nodes[member.Node];
            survey = await Members.FindAsync(failedNode: member.Node, cancellation);
        }
        if (survey.RefusesLogin) throw Members.LoginRefusedError(call, survey);
        // Here a node with a master is one of another cluster. One that was only slow may be a member, unlike one that has no state.
        var others = survey.Responses.Where(answer => !answer.HasMaster && !tried.Contains(answer.Node));
        foreach (var other in others.OrderBy(answer => (answer.RefusesLogin || answer.KnownNodeCount == 1, -answer.KnownNodeCount)))
            yield return Nodes[other.Node];
    }

    private static bool MayTryAnother(ElasticsearchCall call, ElasticsearchException e) =>
        e.Type == ElasticsearchException.TypeUnreachable
        || (
            call.MayRepeat
            && (
                e.Type is ElasticsearchException.TypeNoAnswer or ElasticsearchException.TypeUnreadable
                || e.Status
                    is HttpStatusCode.TooManyRequests
                        or HttpStatusCode.BadGateway
                        or HttpStatusCode.ServiceUnavailable
                        or HttpStatusCode.GatewayTimeout));

    private async Task<ElasticsearchAnswer> AttemptAsync(ElasticsearchCall call, Uri node, CancellationToken cancellation)
    {
        using var timeout = new CancellationTokenSource(options.AttemptTimeout + call.Waits, clock.Timers());
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);
        using var request = new HttpRequestMessage(call.Method, new Uri(node, call.Path));
        request.Headers.Accept.ParseAdd(AcceptHeader.For(call.Path));
        request.Options.Set(RunCommandState.Call, call);
        if (call.Secret is { } secret) request.Options.Set(SecretInBody.Key, secret);
        if (call.Body is { } body) request.Content = new ByteArrayContent(body) { Headers = { ContentType = new(call.ContentType) } };
        try
        {
            // Otherwise HttpClient buffers the whole answer before its size can be checked.
            using var response = http is HttpClient client
                ? await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, limit.Token)
                : await http.SendAsync(request, limit.Token);
            Way.IsUsed = response.Headers.Contains(RunCommandState.ResponseMarkerHeader);
            await response.Content.LoadIntoBufferAsync(Math.Min(call.MostBytes, options.MaxAnswerBytes), limit.Token);
            var bytes = await response.Content.ReadAsByteArrayAsync(limit.Token);
            var answer = new ElasticsearchAnswer(call.Name, node, response.StatusCode, bytes)
            {
                Warnings = response.Headers.NonValidated.TryGetValues("Warning", out var warnings) ? [.. warnings] : [],
            };
            if ((int)response.StatusCode >= 400 && !call.Accepts.Contains(response.StatusCode)) throw answer.Error();

            var missing = PartialResponse.WhatIsMissing(bytes, call.ReadsItself);
            if (missing is not null)
                throw new ElasticsearchException(call.Name, node, response.StatusCode, ElasticsearchException.TypePartial, missing);
            return answer;
        }
        catch (OperationCanceledException e) when (!cancellation.IsCancellationRequested)
        {
            throw new ElasticsearchException(call.Name, node, null, ElasticsearchException.TypeNoAnswer,
                $"no answer within {(options.AttemptTimeout + call.Waits).TotalSeconds:0.#} s", e);
        }
        catch (HttpRequestException e)
        {
            var type = e.HttpRequestError switch
            {
                _ when e.StatusCode == HttpStatusCode.TooManyRequests => ElasticsearchException.TypeThrottled,
                HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError or HttpRequestError.SecureConnectionError =>
                    ElasticsearchException.TypeUnreachable,
                HttpRequestError.ConfigurationLimitExceeded => ElasticsearchException.TypeTooLarge,
                _ => ElasticsearchException.TypeNoAnswer,
            };
            throw new ElasticsearchException(call.Name, node, null, type, e.GetBaseException().Message, e);
        }
        catch (Exception e) when (e is IOException or InvalidDataException)
        {
            throw new ElasticsearchException(call.Name, node, null, ElasticsearchException.TypeNoAnswer, e.GetBaseException().Message, e);
        }
    }
}

/// <param name="Path">Path and query, beginning with a slash.</param>
/// <param name="MayRepeat">True when doing it twice is the same as doing it once.</param>
internal sealed record ElasticsearchCall(HttpMethod Method, string Path, bool MayRepeat = true)
{
    internal byte[]? Body { get; init; }

    /// <summary>Replaces the body's placeholder on the way.</summary>
    internal SecretInBody? Secret { get; init; }

    /// <summary>Done by the bastion in the place of the request.</summary>
    internal BastionJob? Job { get; init; }

    internal string ContentType { get; init; } = "application/json";

    /// <summary>Statuses from 400 on that are a valid answer to this call.</summary>
    internal IReadOnlyList<HttpStatusCode> Accepts { get; init; } = [];

    /// <summary>Fields of a <see cref="PartialResponse"/> that the caller judges by itself. Any other makes the call fail.</summary>
    internal IReadOnlyList<string> ReadsItself { get; init; } = [];

    /// <summary>How long Elasticsearch itself was asked to wait before it answers.</summary>
    internal TimeSpan Waits { get; init; }

    /// <summary>A larger answer is not read, and fails the call.</summary>
    internal int MostBytes { get; init; } = int.MaxValue;

    internal string Name => $"{Method} {Path.Split('?', 2)[0]}";
}

internal sealed record ElasticsearchAnswer(string Call, Uri Node, HttpStatusCode Status, byte[] Bytes)
{
    private const int ShownCharacters = 200;

    /// <summary>Its <c>Warning</c> headers, as they were sent.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>
    /// Elasticsearch's type and reason when the body has them, otherwise the beginning of the body, e.g. of a proxy's page.
    /// </summary>
    internal ElasticsearchException Error()
    {
        try
        {
            using var document = JsonDocument.Parse(Bytes);
            if (document.RootElement.ValueKind == JsonValueKind.Object && document.RootElement.TryGetProperty("error", out var error))
            {
                if (error.ValueKind == JsonValueKind.String) return new(Call, Node, Status, "error", error.GetString() ?? "");
                var type = error.TryGetProperty("type", out var t) ? t.GetString() : null;
                var reason = error.TryGetProperty("reason", out var r) ? r.GetString() : null;
                return ErrorOf(type ?? "error", reason ?? "no reason given", CauseOf(error));
            }
        }
        catch (JsonException)
        {
        }
        return new(Call, Node, Status, "error", Beginning());
    }

    internal ElasticsearchException Unreadable(Exception inner) =>
        new(
            Call, Node, Status, ElasticsearchException.TypeUnreadable,
            $"the response is not the expected JSON ({inner.Message}); it begins: {Beginning()}", inner);

    /// <summary>
    /// Adds the root cause to the reason of a repository's failure, because only the cause says what the bucket refused. Other causes can
    /// quote a document, so the callers decide about them.
    /// </summary>
    private ElasticsearchException ErrorOf(string type, string reason, string? cause)
    {
        if (cause is null || !Call.Contains(" /_snapshot/", StringComparison.Ordinal))
            return new(Call, Node, Status, type, reason) { Cause = cause };

        var masked = Redaction.Shared.Apply(cause);
        return new(Call, Node, Status, type, $"{reason}: {masked}") { Cause = masked };
    }

    private static string? CauseOf(JsonElement error) =>
        error.TryGetProperty("caused_by", out var cause) && cause.ValueKind == JsonValueKind.Object
            ? CauseOf(cause) ?? (cause.TryGetProperty("reason", out var reason) ? $"{reason}" : null)
            : null;

    private string Beginning()
    {
        var text = Words.Cut(Encoding.UTF8.GetString(Bytes), ShownCharacters, mark: "");
        return text.Length == 0 ? "(empty body)" : text.ReplaceLineEndings(" ");
    }
}
