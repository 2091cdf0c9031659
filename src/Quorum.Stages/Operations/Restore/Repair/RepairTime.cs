using Quorum.Base.Clients.Elasticsearch;
using Quorum.Foundation;

namespace Quorum.Operations.Restore.Repair;

/// <summary>
/// Estimates how long it takes to repair a red index. A repair is slower than a plain restore, because it keeps the surviving shards and
/// reindexes the lost documents through the machine that runs Quorum.
/// </summary>
/// <param name="WriteBlockTime">How long the index refuses writes.</param>
/// <param name="Restore">How long a plain restore of the entire index takes.</param>
/// <param name="ConnectionRate">The assumed bytes per second between that machine and the cluster, or 0 if nothing is reindexed.</param>
internal sealed record RepairTime(TimeSpan Total, TimeSpan WriteBlockTime, TimeSpan Restore, long ConnectionRate)
{
    private const long TunnelRate = 1 << 20, DirectRate = 10 << 20;

    /// <summary>
    /// How often each recovered document crosses the network. Quorum downloads it from an index restored from the snapshot, uploads it to
    /// the rebuilt index, and downloads it again to verify it.
    /// </summary>
    private const int TransfersPerDocument = 3;

    public static RepairTime Of(DamagedIndex index, RepairContext context)
    {
        var shardBytes = (double)index.Snapshot.IndexDetails[index.Name].SizeInBytes / index.ShardCount;
        var nodeRates = context.Observed.RestoreRates;
        var rate = nodeRates.Count == 0 ? CopyRate.Default : nodeRates.Min();
        var restoreTime = TimeSpan.FromSeconds(shardBytes * Math.Ceiling((double)index.ShardCount / Math.Max(1, nodeRates.Count)) / rate);

        // The index is restored twice: first as a temporary copy, and then in place.
        if (index.IsAllLost) return new(2 * restoreTime, restoreTime, restoreTime, ConnectionRate: 0);

        // Writes are blocked while the repair clones the surviving shards into a temporary index, adds the lost documents, takes a snapshot
        // of the result, and restores it. The clone, the snapshot and the restore each count as one restore's time.
        var connectionRate = context.UsesTunnel ? TunnelRate : DirectRate;
        var writeBlockTime = (3 * restoreTime)
            + TimeSpan.FromSeconds(TransfersPerDocument * shardBytes * index.LostShardNumbers.Length / connectionRate);
        return new(restoreTime + writeBlockTime, writeBlockTime, restoreTime, connectionRate);
    }

    public IEnumerable<string> Lines()
    {
        var rateNote = ConnectionRate == 0 ? "" : $", if this machine copies the documents at {Words.Size(ConnectionRate)}/s";
        yield return $"  takes   {FormatEstimate(Total)}; this index refuses writes for {FormatEstimate(WriteBlockTime)}{rateNote}";
        yield return $"          for comparison, a plain restore with --restore-prefix takes {FormatEstimate(Restore)}, "
            + "but gives only the snapshot's documents";
    }

    private static string FormatEstimate(TimeSpan time) => time.TotalMinutes < 2 ? "under 2 min" : $"about {Words.RoundedDuration(time)}";
}
