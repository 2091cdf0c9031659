using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Elasticsearch.Client;

/// <summary>
/// A typed REST client for the calls that the pipeline needs, for Elasticsearch 7.17 to 9.x. The injected handler decides how a request
/// reaches a node: directly or through SSM, with which credentials and CA. Calls go to a node that has an elected master.
/// </summary>
/// <exception cref="ElasticsearchException">Thrown by every call, with status, type, reason and the node that was asked.</exception>
internal sealed partial class ElasticsearchClient
{
    // _cat answers give every number as text, the other calls as numbers.
    internal static readonly JsonSerializerOptions Format = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        NumberHandling = JsonNumberHandling.AllowReadingFromString,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    private readonly ElasticsearchTransport _transport;

    public ElasticsearchClient(
        HttpMessageInvoker http, IReadOnlyList<Uri> nodes, ElasticsearchClientOptions? options = null, IClock? clock = null)
        : this(new ElasticsearchTransport(http, nodes, options ?? new(), clock ?? SystemClock.Instance))
    {
    }

    private ElasticsearchClient(ElasticsearchTransport transport) => _transport = transport;

    public IReadOnlyList<Uri> Nodes => _transport.Nodes;

    /// <summary>An answer that takes longer is not what a healthy cluster gives, whichever way leads to it.</summary>
    public TimeSpan ShortTime => _transport.ShortTime;

    internal IClock Clock => _transport.Clock;

    /// <summary>The same client, but it asks only this node.</summary>
    public ElasticsearchClient Only(Uri node) => new(_transport.Only(node));

    /// <summary>Of the member that calls go to; null when none was looked for or found.</summary>
    internal string? MembersCluster => _transport.Members.Last?.ClusterUuid;

    /// <summary>Further calls go to another member, if there is one.</summary>
    internal Task TurnToAnotherAsync(CancellationToken cancellation) =>
        _transport.Members.FindAsync(_transport.Members.Last?.Node, cancellation);

    /// <summary>The nodes in the order in which a call tries them, for requests that go past this client.</summary>
    internal IAsyncEnumerable<Uri> InTurnAsync(string call, CancellationToken cancellation) => _transport.InTurnAsync(call, cancellation);

    private Task<T> GetAsync<T>(
        string path, CancellationToken cancellation, TimeSpan waits = default, params IReadOnlyList<HttpStatusCode> accepts) =>
        SendAsync<T>(new ElasticsearchCall(HttpMethod.Get, path) { Waits = waits, Accepts = accepts }, cancellation);

    private async Task<T> SendAsync<T>(ElasticsearchCall call, CancellationToken cancellation) =>
        Parse<T>(await _transport.SendAsync(call, cancellation));

    /// <returns>The answer, and the node that gave it.</returns>
    private async Task<(T Value, Uri Node)> GetWithNodeAsync<T>(string path, CancellationToken cancellation)
    {
        var answer = await _transport.SendAsync(new(HttpMethod.Get, path), cancellation);
        return (Parse<T>(answer), answer.Node);
    }

    private static T Parse<T>(ElasticsearchAnswer answer)
    {
        try
        {
            return JsonSerializer.Deserialize<T>(answer.Bytes, Format) ?? throw new JsonException("null");
        }
        catch (JsonException e)
        {
            throw answer.Unreadable(e);
        }
    }

    /// <returns>Null when this Elasticsearch does not know the call.</returns>
    private async Task<T?> GetIfKnownAsync<T>(string path, CancellationToken cancellation) where T : class
    {
        try
        {
            return await GetAsync<T>(path, cancellation);
        }
        // For an unknown path Elasticsearch answers 400 "no handler found" (older versions), 404 or 405, and a simulated node 501.
        catch (ElasticsearchException e) when ((int?)e.Status is 400 or 404 or 405 or 501)
        {
            return null;
        }
    }

    /// <summary>Changes something. Doing it twice is the same as doing it once, so it may be repeated.</summary>
    internal Task ChangeAsync(
        HttpMethod method, string path, JsonObject? body, CancellationToken cancellation, TimeSpan waits = default,
        params IReadOnlyList<HttpStatusCode> accepts) =>
        _transport.SendAsync(new ElasticsearchCall(method, path) { Body = Json(body), Waits = waits, Accepts = accepts }, cancellation);

    /// <summary>Deletes what the path names, if it exists.</summary>
    private Task DeleteAsync(string path, CancellationToken cancellation, TimeSpan waits = default, JsonObject? body = null) =>
        ChangeAsync(HttpMethod.Delete, path, body, cancellation, waits, HttpStatusCode.NotFound);

    private static byte[]? Json(JsonObject? body) => body is null ? null : Encoding.UTF8.GetBytes(body.ToJsonString());

    private static JsonObject Object(IReadOnlyDictionary<string, string?> values) =>
        new(values.Select(pair => KeyValuePair.Create<string, JsonNode?>(pair.Key, pair.Value)));

    private static string Escape(string text) => Uri.EscapeDataString(text);

    /// <summary>Elasticsearch's own notation of a time span, e.g. <c>1500ms</c>.</summary>
    private static string Span(TimeSpan span) => string.Create(CultureInfo.InvariantCulture, $"{(long)span.TotalMilliseconds}ms");

    private static DateTimeOffset? Time(long? millis) =>
        millis is > 0 and { } known ? DateTimeOffset.FromUnixTimeMilliseconds(known) : null;

    private static IReadOnlyDictionary<string, string> Flat(Dictionary<string, JsonElement>? values) =>
        values?.ToDictionary(pair => pair.Key, pair => Text(pair.Value), StringComparer.Ordinal) ?? [];

    private static string Text(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.String => value.GetString() ?? "",
        JsonValueKind.Null => "",
        JsonValueKind.Array => string.Join(',', value.EnumerateArray().Select(Text)),
        _ => value.GetRawText(),
    };
}
