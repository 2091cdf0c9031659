using System.Net;
using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Access;

/// <summary>An HTTP request that is sent through the bastion.</summary>
/// <param name="Type">The content type, which is empty when there is no body.</param>
/// <param name="Body">The body, packed by <see cref="CurlScript"/>.</param>
internal sealed record BastionRequest(HttpMethod Method, Uri Url, string Type, string Body)
{
    /// <summary>
    /// The call of Quorum's Elasticsearch client that produced this HTTP request. Null if Quorum only forwards a user's request, as the
    /// Curl target does.
    /// </summary>
    public ElasticsearchCall? Call { get; private init; }

    /// <summary>The SSM parameter whose value the bastion inserts into the request body.</summary>
    public string? SecretParameter { get; private init; }

    /// <summary>Whether the bastion must request compatibility with the version 8 API. See <see cref="AcceptHeader"/>.</summary>
    public bool AsksForVersion8 { get; private init; }

    /// <summary>
    /// True if this read is being resent because it delayed the other requests in the same SSM command. The retry is kept apart from fast
    /// requests, so that it cannot delay them again.
    /// </summary>
    public bool IsRetryAfterTimeout { get; init; }

    public BastionJob? Job => Call?.Job;

    public string Name => $"{Method} {Url.AbsolutePath}";

    public string Node => Url.GetLeftPart(UriPartial.Authority);

    public int CharacterCount => Url.AbsoluteUri.Length + Body.Length;

    public bool IsRead => Method == HttpMethod.Get || Method == HttpMethod.Head;

    private bool NeedsOwnCommand => Job is not null || SecretParameter is not null;

    /// <summary>True if the request creates an API key, in which case the response would contain the key's secret.</summary>
    public bool CreatesApiKey
    {
        get
        {
            if (Method != HttpMethod.Post && Method != HttpMethod.Put) return false;

            var segments = Uri.UnescapeDataString(Url.AbsolutePath).Split('/', StringSplitOptions.RemoveEmptyEntries);
            return segments is ["_security", "api_key"]
                or ["_security", "api_key", "grant"]
                or ["_security", "cross_cluster", "api_key"];
        }
    }

    /// <exception cref="HttpRequestException">The body is too large.</exception>
    public static async Task<BastionRequest> OfAsync(HttpRequestMessage request, CancellationToken cancellation)
    {
        var body = "";
        var type = "";
        if (request.Content is not null)
        {
            body = Gzip.Pack(await request.Content.ReadAsByteArrayAsync(cancellation));
            type = request.Content.Headers.ContentType?.ToString() ?? "application/json";
        }

        if (body.Length > CurlScript.MaxBodyCharacters)
            throw new HttpRequestException(
                HttpRequestError.ConfigurationLimitExceeded,
                $"the request's body is {body.Length} characters after compression, "
                    + $"but the limit through SSM is {CurlScript.MaxBodyCharacters}: send fewer documents at a time");

        var call = request.Options.TryGetValue(RunCommandState.Call, out var ownCall) ? ownCall : null;
        var secret = request.Options.TryGetValue(SecretInBody.Key, out var inBody) ? inBody.Parameter : null;
        return new(request.Method, request.RequestUri!, type, body)
        {
            Call = call,
            SecretParameter = secret,
            AsksForVersion8 = AcceptHeader.RequestsVersion8(request),
        };
    }

    public bool MayBatchWith(BastionRequest other)
    {
        if (NeedsOwnCommand || other.NeedsOwnCommand) return false;
        if (IsRetryAfterTimeout != other.IsRetryAfterTimeout) return false;

        return !IsRetryAfterTimeout || Node == other.Node;
    }

    public JsonObject ToJson() => new()
    {
        ["method"] = Method.Method,
        ["node"] = Node,
        ["path"] = Url.PathAndQuery,
        ["type"] = Type,
        ["body"] = Body,
        ["secret"] = SecretParameter,
        ["own"] = Call is not null,
        ["version8"] = AsksForVersion8,
    };
}

/// <summary>The result that the bastion's script reports for one request.</summary>
/// <param name="Length">The size of the body in bytes. In the script's output, the bodies follow the list of results.</param>
/// <param name="Failure">The kind of failure, or null if the node responded.</param>
internal sealed record BastionResponse(
    int Length, int Status = 0, string Type = "", string? Failure = null, string? Why = null)
{
    /// <summary>
    /// The response to an API key request that Quorum refuses to send. It is formatted as an Elasticsearch error, so that every client
    /// displays it.
    /// </summary>
    public static BastionResponse ApiKeyRefused { get; } = new(Length: 0, (int)HttpStatusCode.BadRequest, "application/json")
    {
        Body = """
            {"error":{"type":"not_sent_by_quorum",
            "reason":"no API key was created, because RunCommand would store the key in its history; install session-manager-plugin"}}
            """u8.ToArray(),
    };

    public ReadOnlyMemory<byte> Body { get; init; }

    public bool HasTimedOut => Failure == "late";

    /// <summary>True if the DNS lookup failed. On Linux, only resolver errors have negative error numbers.</summary>
    private bool IsDnsFailure => Why?.StartsWith("[Errno -", StringComparison.Ordinal) == true;

    /// <exception cref="HttpRequestException">The node did not respond.</exception>
    public HttpResponseMessage ToResponse(HttpRequestMessage request)
    {
        if (IsDnsFailure) throw UnresolvedNames.Failure(request.RequestUri!, "on the bastion");
        if (Failure is not null)
        {
            var isUnreachable = Failure == ElasticsearchException.TypeUnreachable;
            var error = isUnreachable ? HttpRequestError.ConnectionError : HttpRequestError.ResponseEnded;
            throw new HttpRequestException(error, $"the bastion reports: {Why}");
        }

        var content = new ReadOnlyMemoryContent(Body);
        if (MediaTypeHeaderValue.TryParse(Type, out var type)) content.Headers.ContentType = type;

        return new((HttpStatusCode)Status)
        {
            RequestMessage = request,
            Content = content,
            Headers = { { RunCommandState.ResponseMarkerHeader, "true" } },
        };
    }
}
