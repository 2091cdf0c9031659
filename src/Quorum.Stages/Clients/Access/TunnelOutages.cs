using Quorum.Foundation;

namespace Quorum.Clients.Access;

/// <summary>
/// Remembers when the tunnel to each host was being opened. That time is Quorum's own, and no client of the cluster
/// waits for it.
/// </summary>
internal sealed class TunnelOutages(IClock clock)
{
    /// <summary>Only the latest outages are asked for, and a port may stay open for days.</summary>
    private const int KeptPerHost = 16;

    private readonly Dictionary<string, List<Outage>> _hosts = [];

    /// <summary>An opening that fails ends no outage, so the next try continues it.</summary>
    public void Begin(string host)
    {
        lock (_hosts)
        {
            if (!_hosts.TryGetValue(host, out var outages)) _hosts[host] = outages = [];
            if (outages is [.., { To: null }]) return;

            if (outages.Count == KeptPerHost) outages.RemoveAt(0);
            outages.Add(new(clock.Now, To: null));
        }
    }

    public void End(string host)
    {
        lock (_hosts)
        {
            var outages = _hosts[host];
            outages[^1] = outages[^1] with { To = clock.Now };
        }
    }

    /// <summary>Returns for how much of the time since a moment the host had no tunnel.</summary>
    public TimeSpan Since(string host, DateTimeOffset moment)
    {
        lock (_hosts)
        {
            var lengths =
                from outage in _hosts.GetValueOrDefault(host, [])
                let start = outage.From > moment ? outage.From : moment
                select ((outage.To ?? clock.Now) - start).Ticks;
            return TimeSpan.FromTicks(lengths.Where(ticks => ticks > 0).Sum());
        }
    }

    private sealed record Outage(DateTimeOffset From, DateTimeOffset? To);
}
