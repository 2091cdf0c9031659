namespace Quorum.Testing.Machine;

/// <summary>
/// Counts the round trips that a command makes in a row. Each response arrives at the same virtual time as those of the requests that were
/// under way when it was sent, so concurrent requests count once.
/// </summary>
internal sealed class RoundTrips
{
    private static readonly TimeSpan Latency = TimeSpan.FromMilliseconds(10);

    private readonly List<List<string>> _trips = [];
    private DateTimeOffset _arrival;

    public int Count => _trips.Count;

    public int MostAtOnce => _trips.Max(calls => calls.Count);

    public Task DelayAsync(VirtualClock clock, string call, CancellationToken cancellation)
    {
        if (clock.Now >= _arrival)
        {
            _trips.Add([]);
            _arrival = clock.Now + Latency;
        }

        _trips[^1].Add(call);
        return Task.Delay(_arrival - clock.Now, clock, cancellation);
    }

    /// <summary>Returns a line for each round trip, with its number of requests and its first request.</summary>
    public override string ToString() =>
        string.Join('\n', _trips.Select(calls => $"{calls.Count} × {calls[0][..Math.Min(calls[0].Length, 80)]}"));
}
