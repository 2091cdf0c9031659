using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using Quorum.Foundation;
using Quorum.Roll;

namespace Quorum.Testing.Machine;

/// <summary>What a command's calls meet on their way: AWS's rate limits and a slow tunnel. It also counts what they carry.</summary>
internal sealed class Conditions(VirtualClock clock)
{
    /// <summary>A smaller message takes no time worth a timer.</summary>
    private const int LeastDelayed = 2048;

    /// <summary>The published limits: the calls that share a bucket, how many it holds, and how many it gets in a second.</summary>
    private static readonly (Regex Calls, int Burst, double PerSecond)[] Limits =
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
    private int _blankListings;

    public bool LimitsRates { get; set; }

    /// <summary>The services that answer each call of a command with 503, by their names in a signature, such as <c>ecs</c>.</summary>
    public HashSet<string> Down { get; } = [];

    /// <summary>The bytes that the way to the nodes carries in a second. Null for no limit.</summary>
    public long? TunnelRate { get; set; }

    /// <summary>How many listings of shards lack their numbers before each whole one. A real one does when a shard relocates.</summary>
    public int BlankShardListings { get; set; }

    /// <summary>Chooses the calls, such as <c>GET /_nodes</c>, that take effect but whose answer never arrives.</summary>
    public Predicate<string>? LosesAnswer { get; set; }

    /// <summary>Like <see cref="LosesAnswer"/>, but it is asked only about the writes to Elasticsearch.</summary>
    public Func<string, Write, bool>? LosesAnswerToWrite { get; set; }

    /// <summary>How many calls AWS has refused for their rate.</summary>
    public int Throttled { get; private set; }

    /// <summary>Set this to a list to get every exchange of the commands, with its bytes as they travelled.</summary>
    public List<Exchanged>? Exchanges { get; set; }

    /// <summary>A story's own calls, and those of its weather, meet nothing.</summary>
    private static bool IsOfACommand => Invocation.Current is not null;

    /// <returns>AWS's refusal; null when the service is up and the call is within its limit.</returns>
    public HttpResponseMessage? Throttle(HttpRequestMessage request, byte[] body)
    {
        if (IsOfACommand && Down.Any(service => IsSignedFor(request, service)))
            return new(HttpStatusCode.ServiceUnavailable) { Content = new StringContent(""), RequestMessage = request };

        if (!LimitsRates || !IsOfACommand || OperationOf(request, body) is not { } operation) return null;

        var (calls, burst, perSecond) = Array.Find(Limits, limit => limit.Calls.IsMatch(operation));
        if (calls is null) return null;

        var (left, at) = _buckets.GetValueOrDefault(calls, (burst, clock.Now));
        left = Math.Min(burst, left + ((clock.Now - at).TotalSeconds * perSecond));
        _buckets[calls] = (left >= 1 ? left - 1 : left, clock.Now);
        if (left >= 1) return null;

        Throttled++;
        var refusal = operation.Contains('.')
            ? """{"__type":"ThrottlingException","message":"Rate exceeded"}"""
            : "<Response><Errors><Error><Code>RequestLimitExceeded</Code><Message>Rate exceeded</Message></Error></Errors></Response>";
        return new(HttpStatusCode.BadRequest) { Content = new StringContent(refusal), RequestMessage = request };
    }

    public void DropShardNumbers(HttpRequestMessage request)
    {
        const string numbers = ",docs,store,seq_no.max";
        if (!IsOfACommand || !request.RequestUri!.Query.EndsWith(numbers, StringComparison.Ordinal)) return;

        _blankListings = _blankListings < BlankShardListings ? _blankListings + 1 : 0;
        if (_blankListings > 0) request.RequestUri = new(request.RequestUri.AbsoluteUri[..^numbers.Length]);
    }

    public async Task CarryAsync(HttpRequestMessage request, byte[] body, HttpResponseMessage answer, CancellationToken cancellation)
    {
        if (!IsOfACommand) return;

        var call = $"{request.Method} {request.RequestUri!.AbsolutePath}";
        var isToANode = request.RequestUri.Port == TaskDefinitionSpec.HttpPort;
        var isLostWrite = isToANode && LosesAnswerToWrite is { } loses && Write.Of(request, body) is { } write && loses(call, write);
        if (isLostWrite || LosesAnswer?.Invoke(call) == true)
            throw new HttpRequestException(HttpRequestError.ResponseEnded, "Connection reset");

        var read = answer.Content.Headers.ContentLength ?? 0;
        Exchanges?.Add(new(OperationOf(request, body) ?? call, body.Length, read)
        {
            Node = isToANode ? request.RequestUri.Host : null,
            Question = Write.Of(request, body) is null ? request.RequestUri.Query + Encoding.UTF8.GetString(body) : null,
        });
        if (!isToANode || TunnelRate is not { } rate || body.Length + read < LeastDelayed) return;

        _tunnelFreeAt = (_tunnelFreeAt > clock.Now ? _tunnelFreeAt : clock.Now) + TimeSpan.FromSeconds((double)(body.Length + read) / rate);
        await Task.Delay(_tunnelFreeAt - clock.Now, clock, cancellation);
    }

    private static bool IsSignedFor(HttpRequestMessage request, string service) =>
        request.Headers.NonValidated.TryGetValues("Authorization", out var signature)
        && $"{signature}".Contains($"/{service}/aws4_request", StringComparison.Ordinal);

    /// <returns>Null unless it is a call of AWS's JSON or query protocol.</returns>
    private static string? OperationOf(HttpRequestMessage request, byte[] body)
    {
        if (request.Headers.TryGetValues("X-Amz-Target", out var target)) return target.Single();

        return body.AsSpan().StartsWith("Action="u8) ? Encoding.UTF8.GetString(body).Split('=', '&')[1] : null;
    }
}

/// <param name="Call">AWS's operation, or a method and a path.</param>
internal sealed record Exchanged(string Call, long Sent, long Read)
{
    /// <summary>It is null for a call to AWS.</summary>
    public string? Node { get; init; }

    /// <summary>The query and the body of a read. It is null for a write, whose body may hold a secret.</summary>
    public string? Question { get; init; }
}
