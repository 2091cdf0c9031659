namespace Quorum.Models.Elasticsearch;

/// <summary>
/// The file transfer of one shard recovery. Transfers shorter than a second are not tracked and do not slow down other recoveries.
/// </summary>
internal sealed class Transfer(ShardCopy copy, double rate, Action finish)
{
    public ShardCopy Copy => copy;
    public double Rate { get; set; } = rate;
    public Action Finish { get; set; } = finish;

    /// <summary>The time when the transfer rate last changed, and the fraction that had been transferred by then.</summary>
    public (TimeSpan At, double Fraction)? LastRateChange { get; set; }
}

// Elasticsearch limits the recovery rate per node, not per recovery. All recoveries on a node share that limit.
internal sealed partial class ClusterModel
{
    private const string RateSetting = "indices.recovery.max_bytes_per_sec";
    private const double BandwidthFactor = 0.4;

    private static readonly string[] BandwidthSettings =
        ["node.bandwidth.recovery.disk.read", "node.bandwidth.recovery.disk.write", "node.bandwidth.recovery.network"];

    private readonly List<Transfer> _transfers = [];

    private static ElasticsearchNode[] RecoveryNodesOf(ShardCopy copy) =>
        copy.RecoverySource is { } source ? [source, copy.Target ?? copy.Node!] : [copy.Node!];

    public double RecoveryRateOf(ElasticsearchNode node) => Math.Min(ConfiguredRateOf(node), node.Volume.BytesPerSecond);

    /// <summary>
    /// Returns the node's recovery rate limit. The order of precedence is the cluster setting, the node setting, and then the value derived
    /// from the node's bandwidth.
    /// </summary>
    public double ConfiguredRateOf(ElasticsearchNode node)
    {
        var nodeSettings = node.Start.Settings;
        var bandwidth = BandwidthSettings.Min(name => ByteRate.Parse(nodeSettings.GetValueOrDefault(name))) ?? 0;
        var explicitRate = ByteRate.Parse(node.Cluster?.Setting(RateSetting) ?? nodeSettings.GetValueOrDefault(RateSetting));
        return explicitRate ?? Math.Max(Options.RecoveryBytesPerSecond, BandwidthFactor * bandwidth);
    }

    /// <summary>
    /// Divides each node's recovery rate among its transfers, and recalculates the finish time of each transfer whose rate changed.
    /// </summary>
    private void ShareRates()
    {
        _transfers.RemoveAll(each => each.Copy.Transfer != each || each.Copy.RecoveryEnds <= Now || Recovered(each.Copy) >= 1);
        if (_transfers.Count == 0) return;

        var transfersPerNode = _transfers.SelectMany(each => RecoveryNodesOf(each.Copy)).CountBy(node => node).ToDictionary();
        foreach (var transfer in _transfers)
        {
            var copy = transfer.Copy;
            var rate = RecoveryNodesOf(copy).Min(node => RecoveryRateOf(node) / transfersPerNode[node]);
            if (rate == transfer.Rate) continue;

            var timeLeft = (copy.RecoveryEnds - Now) * (transfer.Rate / rate) + TimeSpan.FromTicks(1);
            transfer.LastRateChange = (Now, Recovered(copy));
            transfer.Rate = rate;
            copy.RecoveryEnds = Now + timeLeft;
            copy.RecoveryEvent?.Dispose();
            copy.RecoveryEvent = _queue.After(timeLeft, transfer.Finish);
        }
    }
}
