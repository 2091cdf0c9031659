namespace Quorum.Models.Elasticsearch;

/// <summary>The files of one recovery on their way. One that takes less than a second has none, and slows no other.</summary>
internal sealed class Transfer(ShardCopy copy, double rate, Action finish)
{
    public ShardCopy Copy => copy;
    public double Rate { get; set; } = rate;
    public Action Finish { get; set; } = finish;

    /// <summary>When its rate last changed, and the share that it had done by then.</summary>
    public (TimeSpan At, double Share)? Planned { get; set; }
}

// Elasticsearch limits the bytes of a node, not those of a recovery. All recoveries of a node share its rate.
public sealed partial class ClusterModel
{
    private const string RateSetting = "indices.recovery.max_bytes_per_sec";
    private const double BandwidthFactor = 0.4;

    private static readonly string[] Bandwidths =
        ["node.bandwidth.recovery.disk.read", "node.bandwidth.recovery.disk.write", "node.bandwidth.recovery.network"];

    private readonly List<Transfer> _transfers = [];

    private static ElasticsearchNode[] EndsOf(ShardCopy copy) =>
        copy.RecoverySource is { } source ? [source, copy.Target ?? copy.Node!] : [copy.Node!];

    public double RateOf(ElasticsearchNode node) => Math.Min(ConfiguredRateOf(node), node.Volume.BytesPerSecond);

    /// <summary>The cluster's setting wins over the node's, and that over what the node derives from its bandwidth.</summary>
    public double ConfiguredRateOf(ElasticsearchNode node)
    {
        var own = node.Start.Settings;
        var bandwidth = Bandwidths.Min(name => ByteRate.Parse(own.GetValueOrDefault(name))) ?? 0;
        var given = ByteRate.Parse(node.Cluster?.Setting(RateSetting) ?? own.GetValueOrDefault(RateSetting));
        return given ?? Math.Max(Options.RecoveryBytesPerSecond, BandwidthFactor * bandwidth);
    }

    /// <summary>Moves the end of each transfer whose share of a node's rate has changed.</summary>
    private void ShareRates()
    {
        _transfers.RemoveAll(each => each.Copy.Transfer != each || each.Copy.RecoveryEnds <= Now || Recovered(each.Copy) >= 1);
        if (_transfers.Count == 0) return;

        var sharing = _transfers.SelectMany(each => EndsOf(each.Copy)).CountBy(node => node).ToDictionary();
        foreach (var transfer in _transfers)
        {
            var copy = transfer.Copy;
            var rate = EndsOf(copy).Min(node => RateOf(node) / sharing[node]);
            if (rate == transfer.Rate) continue;

            var left = (copy.RecoveryEnds - Now) * (transfer.Rate / rate) + TimeSpan.FromTicks(1);
            transfer.Planned = (Now, Recovered(copy));
            transfer.Rate = rate;
            copy.RecoveryEnds = Now + left;
            copy.RecoveryEvent?.Dispose();
            copy.RecoveryEvent = _queue.After(left, transfer.Finish);
        }
    }
}
