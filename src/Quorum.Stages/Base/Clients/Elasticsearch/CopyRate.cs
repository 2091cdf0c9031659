namespace Quorum.Base.Clients.Elasticsearch;

/// <summary>Calculates the rate limit, in bytes per second, that Elasticsearch applies to all recoveries and restores on a node.</summary>
internal static class CopyRate
{
    public const string Setting = "indices.recovery.max_bytes_per_sec";
    public const long Default = 40L << 20;

    /// <summary>The fraction of a node's bandwidth that Elasticsearch uses for recoveries. The rest is left for clients.</summary>
    private const double BandwidthFraction = 0.4;

    private static readonly string[] BandwidthSettings =
        ["node.bandwidth.recovery.disk.read", "node.bandwidth.recovery.disk.write", "node.bandwidth.recovery.network"];

    public static long ForBandwidth(long bandwidth) => Math.Max(Default, (long)(BandwidthFraction * bandwidth));

    /// <returns>Null when there is no limit.</returns>
    public static long? Of(NodeInfo node, ClusterSettings cluster)
    {
        var configured = cluster.ForNode(node).Explicit(Setting);
        if (configured is not null) return DiskWatermark.ParseBytes(configured) is >= 1 and var bytes ? (long)bytes : null;

        return ForBandwidth(
            (long)(BandwidthSettings.Min(name => DiskWatermark.ParseBytes(node.Settings.GetValueOrDefault(name) ?? "")) ?? 0));
    }
}
