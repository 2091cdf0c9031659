using Quorum.Foundation;

namespace Quorum.Base.Clients.Access;

/// <summary>
/// Records the periods in which the tunnel to each host was being opened. These delays affect only Quorum, not the cluster's clients.
/// </summary>
internal sealed class TunnelOutages(IClock clock)
{
    /// <summary>Limits the history, because a port may stay open for days and only recent outages are queried.</summary>
    private const int KeptPerHost = 16;

    private readonly Dictionary<string, List<Outage>> _outagesByHost = [];

    /// <summary>Records the start of an outage. If the previous attempt to open the tunnel failed, its outage continues instead.</summary>
    public void Begin(string host)
    {
        lock (_outagesByHost)
        {
            if (!_outagesByHost.TryGetValue(host, out var outages)) _outagesByHost[host] = outages = [];
            if (outages is [.., { To: null }]) return;

            if (outages.Count == KeptPerHost) outages.RemoveAt(0);
            outages.Add(new(clock.Now, To: null));
        }
    }

    public void End(string host)
    {
        lock (_outagesByHost)
        {
            var outages = _outagesByHost[host];
            outages[^1] = outages[^1] with { To = clock.Now };
        }
    }

    /// <summary>Returns the total time that the host has been without a tunnel since the given moment.</summary>
    public TimeSpan DowntimeSince(string host, DateTimeOffset moment)
    {
        lock (_outagesByHost)
        {
            var lengths =
                from outage in _outagesByHost.GetValueOrDefault(host, [])
                let start = outage.From > moment ? outage.From : moment
                select ((outage.To ?? clock.Now) - start).Ticks;
            return TimeSpan.FromTicks(lengths.Where(ticks => ticks > 0).Sum());
        }
    }

    private sealed record Outage(DateTimeOffset From, DateTimeOffset? To);
}
