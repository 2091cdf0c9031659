namespace Quorum.Testing.Machine;

/// <summary>
/// Counts the round trips that a command makes in a row. Each response arrives at the same virtual time as those of the requests that were
/// under way when it was sent, so concurrent requests count once.
/// </summary>
internal sealed class RoundTrips
{
    private readonly List<List<Request>> _trips = [];
    private DateTimeOffset _arrival;
    private int _open;

    public TimeSpan Latency { get; init; } = TimeSpan.FromMilliseconds(10);

    /// <summary>Whether the calls to AWS count too, and not only the requests to the nodes.</summary>
    public bool IncludesAws { get; init; }

    public int Count => _trips.Count;

    /// <summary>The requests that began while no other was open. An unbroken stream of overlapping requests counts once.</summary>
    public int InARow { get; private set; }

    public int MostAtOnce => _trips.Max(requests => requests.Count);

    public IEnumerable<Request> Requests => _trips.SelectMany(requests => requests);

    /// <summary>Returns the largest number of requests of one group that were open at once.</summary>
    /// <param name="groupOf">Returns a request's group, or null if the request does not count.</param>
    public int MostAtOnceBy(Func<Request, string?> groupOf) =>
        _trips.SelectMany(requests => requests.Select(groupOf).OfType<string>().CountBy(group => group)).Max(group => group.Value);

    public IEnumerable<string> CallsOfFirst(int trips) => _trips.Take(trips).SelectMany(requests => requests).Select(each => each.Call);

    public async Task DelayAsync(VirtualClock clock, Request request, CancellationToken cancellation)
    {
        if (clock.Now >= _arrival)
        {
            _trips.Add([]);
            _arrival = clock.Now + Latency;
        }

        _trips[^1].Add(request);
        if (_open++ == 0) InARow++;
        try
        {
            await Task.Delay(_arrival - clock.Now, clock, cancellation);
        }
        finally
        {
            _open--;
        }
    }

    /// <summary>Returns a line for each round trip, with its number of requests and its first request.</summary>
    public override string ToString() =>
        string.Join('\n', _trips.Select(requests => $"{requests.Count} × {string.Concat(requests[0].Call.Take(80))}"));

    /// <param name="Call">AWS's operation, or a method and a path.</param>
    /// <param name="Node">The host of the Elasticsearch node, or null for a call to AWS.</param>
    internal sealed record Request(string Call, string? Node);
}
