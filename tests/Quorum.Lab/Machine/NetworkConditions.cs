using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using Quorum.Base.Cluster.Slots;
using Quorum.Foundation;

namespace Quorum.Testing.Machine;

/// <summary>Simulates AWS rate limits and a slow tunnel for a command's calls, and counts the bytes transferred.</summary>
internal sealed class NetworkConditions(VirtualClock clock)
{
    /// <summary>Messages below this size in bytes are not delayed, because their transfer time is negligible.</summary>
    private const int MinDelayedBytes = 2048;

    /// <summary>AWS's published rate limits: the calls that share a token bucket, its capacity, and its refill rate per second.</summary>
    private static readonly (Regex Calls, int Burst, double PerSecond)[] RateLimits =
    [
        (new("ContainerService.*(Describe|List)TaskDefinition"), 50, 20),
        (new("ContainerService.*egisterTaskDefinition"), 20, 1),
        (new("ContainerService.*(Create|Update|Delete)Service"), 50, 5),
        (new("ContainerService.*(Describe|List)Services"), 100, 20),
        (new("ContainerService.*(Describe|List)(Tasks|ContainerInstances)"), 100, 20),
        (new("AmazonSSM.(Put|Delete)Parameter"), 3, 3),
        (new("AmazonSSM.GetParameter"), 40, 40),
        (new("^Describe(Instances|Volumes|LaunchTemplate)"), 100, 20),
        (new("^Describe|DescribeAlarms|GetMetricData"), 9, 9),
    ];

    private readonly Dictionary<Regex, (double Calls, DateTimeOffset At)> _buckets = [];
    private DateTimeOffset _tunnelFreeAt;
    private int _listingsWithoutStatistics;

    public bool LimitsRates { get; set; }

    /// <summary>The SigV4 names, such as <c>ecs</c>, of the AWS services that respond to a command's calls with 503.</summary>
    public HashSet<string> UnavailableServices { get; } = [];

    /// <summary>The bandwidth of the connection to the nodes in bytes per second, or null for no limit.</summary>
    public long? TunnelRate { get; set; }

    /// <summary>
    /// The number of shard listings without statistics that precede each complete listing. Real Elasticsearch omits statistics while a
    /// shard relocates.
    /// </summary>
    public int BlankShardListings { get; set; }

    /// <summary>Selects the calls, such as <c>GET /_nodes</c>, that take effect but whose response never arrives.</summary>
    public Predicate<string>? LosesResponse { get; set; }

    /// <summary>Works like <see cref="LosesResponse"/>, but applies only to writes to Elasticsearch.</summary>
    public Func<string, Write, bool>? LosesResponseToWrite { get; set; }

    /// <summary>The number of calls that AWS has throttled.</summary>
    public int ThrottledCount { get; private set; }

    /// <summary>Set this to a list to record every request that commands send, with the number of bytes sent and received.</summary>
    public List<RecordedExchange>? Exchanges { get; set; }

    /// <summary>Set this to delay and count the requests that commands send.</summary>
    public RoundTrips? RoundTrips { get; set; }

    /// <summary>The name of a <see cref="Write"/> to one of AWS's JSON APIs that IAM denies.</summary>
    public string? DeniedWrite { get; set; }

    /// <summary>The path of a request that the nodes refuse for lack of a privilege.</summary>
    public string? DeniedPath { get; set; }

    /// <summary>Whether a Quorum command makes the current call. Calls from the test and its background load are never disturbed.</summary>
    private static bool IsCommandCall => Invocation.Current is not null;

    /// <returns>An error response, or null if the service is up, and the call is allowed and within its rate limit.</returns>
    public HttpResponseMessage? Throttle(HttpRequestMessage request, byte[] body)
    {
        if (IsCommandCall && UnavailableServices.Any(service => IsSignedFor(request, service)))
            return new(HttpStatusCode.ServiceUnavailable) { Content = new StringContent(""), RequestMessage = request };

        if (IsCommandCall && DeniedWrite is not null && Write.Of(request, body)?.Name == DeniedWrite)
        {
            var denial = new StringContent("""{"__type":"AccessDeniedException","message":"A policy denies this call"}""");
            return new(HttpStatusCode.BadRequest) { Content = denial, RequestMessage = request };
        }

        if (IsCommandCall && request.RequestUri!.AbsolutePath == DeniedPath)
        {
            var denial = new StringContent("""{"error":{"type":"security_exception","reason":"action is unauthorized"},"status":403}""");
            return new(HttpStatusCode.Forbidden) { Content = denial, RequestMessage = request };
        }

        if (!LimitsRates || !IsCommandCall || OperationOf(request, body) is not { } operation) return null;

        var (calls, burst, perSecond) = Array.Find(RateLimits, limit => limit.Calls.IsMatch(operation));
        if (calls is null) return null;

        var (tokens, time) = _buckets.GetValueOrDefault(calls, (burst, clock.Now));
        tokens = Math.Min(burst, tokens + ((clock.Now - time).TotalSeconds * perSecond));
        _buckets[calls] = (tokens >= 1 ? tokens - 1 : tokens, clock.Now);
        if (tokens >= 1) return null;

        ThrottledCount++;
        var refusal = operation.Contains('.')
            ? """{"__type":"ThrottlingException","message":"Rate exceeded"}"""
            : "<Response><Errors><Error><Code>RequestLimitExceeded</Code><Message>Rate exceeded</Message></Error></Errors></Response>";
        return new(HttpStatusCode.BadRequest) { Content = new StringContent(refusal), RequestMessage = request };
    }

    public void DropShardStatistics(HttpRequestMessage request)
    {
        const string statisticsColumns = ",docs,store,seq_no.max";
        if (!IsCommandCall || !request.RequestUri!.Query.EndsWith(statisticsColumns, StringComparison.Ordinal)) return;

        _listingsWithoutStatistics = _listingsWithoutStatistics < BlankShardListings ? _listingsWithoutStatistics + 1 : 0;
        if (_listingsWithoutStatistics > 0) request.RequestUri = new(request.RequestUri.AbsoluteUri[..^statisticsColumns.Length]);
    }

    public async Task SimulateTransferAsync(
        HttpRequestMessage request, byte[] body, HttpResponseMessage answer, CancellationToken cancellation)
    {
        if (!IsCommandCall) return;

        var call = $"{request.Method} {request.RequestUri!.AbsolutePath}";
        var isToANode = request.RequestUri.Port == TaskDefinitionSpec.HttpPort;
        var isLostWrite = isToANode && LosesResponseToWrite is { } loses && Write.Of(request, body) is { } write && loses(call, write);
        if (isLostWrite || LosesResponse?.Invoke(call) == true)
            throw new HttpRequestException(HttpRequestError.ResponseEnded, "Connection reset");

        var bytesRead = answer.Content.Headers.ContentLength ?? 0;
        var (operation, node) = (OperationOf(request, body) ?? call, isToANode ? request.RequestUri.Host : null);
        Exchanges?.Add(new(operation, body.Length, bytesRead)
        {
            Node = node,
            ReadRequestText = Write.Of(request, body) is null ? request.RequestUri.Query + Encoding.UTF8.GetString(body) : null,
        });
        if (RoundTrips is { } trips && (isToANode || trips.IncludesAws)) await trips.DelayAsync(clock, new(operation, node), cancellation);
        if (!isToANode || TunnelRate is not { } rate || body.Length + bytesRead < MinDelayedBytes) return;

        _tunnelFreeAt = (_tunnelFreeAt > clock.Now ? _tunnelFreeAt : clock.Now)
            + TimeSpan.FromSeconds((double)(body.Length + bytesRead) / rate);
        await Task.Delay(_tunnelFreeAt - clock.Now, clock, cancellation);
    }

    private static bool IsSignedFor(HttpRequestMessage request, string service) =>
        request.Headers.NonValidated.TryGetValues("Authorization", out var signature)
        && $"{signature}".Contains($"/{service}/aws4_request", StringComparison.Ordinal);

    /// <returns>The AWS operation's name, or null if the request uses neither AWS's JSON protocol nor its query protocol.</returns>
    private static string? OperationOf(HttpRequestMessage request, byte[] body)
    {
        if (request.Headers.TryGetValues("X-Amz-Target", out var target)) return target.Single();

        return body.AsSpan().StartsWith("Action="u8) ? Encoding.UTF8.GetString(body).Split('=', '&')[1] : null;
    }
}

/// <param name="Call">AWS's operation, or a method and a path.</param>
internal sealed record RecordedExchange(string Call, long BytesSent, long BytesRead)
{
    /// <summary>The host of the Elasticsearch node, or null for a call to AWS.</summary>
    public string? Node { get; init; }

    /// <summary>The query and the body of a read. It is null for a write, whose body may hold a secret.</summary>
    public string? ReadRequestText { get; init; }
}
