using Quorum.Clients.Elasticsearch;
using Quorum.Foundation;

namespace Quorum.Snapshots.Repair;

/// <summary>Estimates how long a mend takes, from the size of the index in its snapshot.</summary>
/// <param name="Blocked">The part of the mend in which the index refuses writes.</param>
/// <param name="Restore">What a plain restore of the whole index takes.</param>
/// <param name="WayRate">The bytes that the way to this machine is taken to carry in a second. It is 0 when no document passes.</param>
internal sealed record MendTime(TimeSpan Mend, TimeSpan Blocked, TimeSpan Restore, long WayRate)
{
    private const long TunnelRate = 1 << 20, DirectRate = 10 << 20;

    /// <summary>A lost shard's documents are read, written, and read back. Compressed, they are about as large as the shard.</summary>
    private const int Trips = 3;

    public static MendTime Of(DamagedIndex index, MendSite site)
    {
        var shard = (double)index.Snapshot.IndexDetails[index.Name].SizeInBytes / index.Shards;
        var nodes = site.Seen.CopyRates;
        var rate = nodes.Count == 0 ? CopyRate.Default : nodes.Min();
        var restore = TimeSpan.FromSeconds(shard * Math.Ceiling((double)index.Shards / Math.Max(1, nodes.Count)) / rate);

        // The index is restored beside itself, and then onto itself.
        if (index.IsAllLost) return new(2 * restore, restore, restore, WayRate: 0);

        // Between these two, the surviving shards are restored too, and the filled copy is saved.
        var way = site.ByTunnel ? TunnelRate : DirectRate;
        var blocked = (3 * restore) + TimeSpan.FromSeconds(Trips * shard * index.Lost.Length / way);
        return new(restore + blocked, blocked, restore, way);
    }

    public IEnumerable<string> Lines()
    {
        var way = WayRate == 0 ? "" : $", if the way to this machine carries {Words.Size(WayRate)}/s";
        yield return $"  takes   {About(Mend)}, and refuses writes for {About(Blocked)}{way}";
        yield return $"          a plain restore with --restore-prefix takes {About(Restore)}, and has only the snapshot's documents";
    }

    private static string About(TimeSpan time) => time.TotalMinutes < 2 ? "under 2 min" : $"about {Words.Span(time)}";
}
