using System.Globalization;

namespace Quorum.Models.Elasticsearch;

/// <summary>A disk watermark with its defaults.</summary>
/// <param name="HeadroomGiB">The default maximum headroom in Elasticsearch 8.5 and later. A disk with this much free space is below the
/// watermark, unless the watermark is set explicitly.</param>
internal sealed record Watermark(string Setting, double DefaultRatio, long HeadroomGiB)
{
    private const string Prefix = "cluster.routing.allocation.disk.watermark.";

    public static readonly ElasticsearchVersion FirstVersionWithHeadroom = new(8, 5, 0);

    public static readonly Watermark Low = new(Prefix + "low", 0.85, 200), High = new(Prefix + "high", 0.90, 150);
    public static readonly Watermark Flood = new(Prefix + "flood_stage", 0.95, 100);

    /// <summary>Returns the watermark from the cluster settings or else the master's node settings, or null if neither sets it.</summary>
    public string? ConfiguredValue(ClusterState state) => state.Setting(Setting) ?? state.Master?.Start.Settings.GetValueOrDefault(Setting);

    public bool IsExceeded(ClusterState state, Volume volume) => volume.UsedBytes > MaxBytes(state, volume);

    internal double MaxBytes(ClusterState state, Volume volume)
    {
        if (!state.Watermarks.TryGetValue(this, out var configured)) state.Watermarks[this] = configured = Parse(ConfiguredValue(state));
        if (configured is { } ratio) return volume.TotalBytes * ratio;
        var byRatio = volume.TotalBytes * DefaultRatio;
        return state.Master?.Version >= FirstVersionWithHeadroom ? Math.Max(byRatio, volume.TotalBytes - (HeadroomGiB << 30)) : byRatio;
    }

    // Accepts a percentage (85%) or a ratio (0.85). Absolute byte values are not modelled.
    private static double? Parse(string? text) =>
        double.TryParse(text?.TrimEnd('%'), CultureInfo.InvariantCulture, out var number) ? number / (text.EndsWith('%') ? 100 : 1) : null;
}
