using Quorum.Clients.Elasticsearch;
using Quorum.Foundation;

namespace Quorum.Snapshots.Repair;

/// <summary>Estimates how long a repair takes, from the size of the index in its snapshot.</summary>
/// <param name="Blocked">How long the index refuses writes.</param>
/// <param name="Restore">How long a plain restore of the entire index takes.</param>
/// <param name="ConnectionRate">The assumed speed of the connection to this machine in bytes per second, or 0 if no documents are
/// transferred.</param>
internal sealed record RepairTime(TimeSpan Total, TimeSpan Blocked, TimeSpan Restore, long ConnectionRate)
{
    private const long TunnelRate = 1 << 20, DirectRate = 10 << 20;

    /// <summary>
    /// A lost shard's documents are transferred three times: read, written and read back. Each compressed transfer is about the size of the
    /// shard.
    /// </summary>
    private const int Trips = 3;

    public static RepairTime Of(DamagedIndex index, RepairSite site)
    {
        var shard = (double)index.Snapshot.IndexDetails[index.Name].SizeInBytes / index.Shards;
        var nodes = site.Seen.CopyRates;
        var rate = nodes.Count == 0 ? CopyRate.Default : nodes.Min();
        var restore = TimeSpan.FromSeconds(shard * Math.Ceiling((double)index.Shards / Math.Max(1, nodes.Count)) / rate);

        // The index is restored twice: first as a temporary copy, and then in place.
        if (index.IsAllLost) return new(2 * restore, restore, restore, ConnectionRate: 0);

        // If some shards survived, there are two more steps: restoring those shards, and taking a snapshot of the completed copy.
        var connection = site.ByTunnel ? TunnelRate : DirectRate;
        var blocked = (3 * restore) + TimeSpan.FromSeconds(Trips * shard * index.Lost.Length / connection);
        return new(restore + blocked, blocked, restore, connection);
    }

    public IEnumerable<string> Lines()
    {
        var connection = ConnectionRate == 0 ? "" : $", assuming a connection of {Words.Size(ConnectionRate)}/s to this machine";
        yield return $"  takes   {About(Total)}; this index refuses writes for {About(Blocked)}{connection}";
        yield return $"          for comparison, a plain restore with --restore-prefix takes {About(Restore)}, "
            + "but gives only the snapshot's documents";
    }

    private static string About(TimeSpan time) => time.TotalMinutes < 2 ? "under 2 min" : $"about {Words.Span(time)}";
}
