using System.Globalization;
using Quorum.Base.Input.Values;

namespace Quorum.Base.Clients.Elasticsearch;

/// <summary>The disk watermark above which a node receives no new shards, as either a used fraction or a minimum of free bytes.</summary>
/// <param name="Headroom">The <c>max_headroom</c> setting (since 8.5): the most free space that a percentage watermark requires.</param>
internal sealed record DiskWatermark(double UsedShare, double? FreeBytes = null, double? Headroom = null)
{
    public const string LowSetting = "cluster.routing.allocation.disk.watermark.low";

    private const string HeadroomSetting = LowSetting + ".max_headroom";
    private const string DefaultText = "85%", DefaultHeadroom = "200gb";

    /// <summary>Elasticsearch's own default.</summary>
    private static readonly DiskWatermark Default = new(0.85);

    /// <summary>Returns the effective low watermark, or the default if the settings are unknown.</summary>
    public static DiskWatermark Low(ClusterSettings? settings)
    {
        if (settings is null) return Default;

        // The default headroom applies only while the watermark is set nowhere, whatever Elasticsearch reports.
        var watermark = settings.Explicit(LowSetting, DefaultText);
        var hasDefaultHeadroom = watermark is null && settings.Defaults.ContainsKey(HeadroomSetting);
        var headroom = settings.Explicit(HeadroomSetting, DefaultHeadroom) ?? (hasDefaultHeadroom ? DefaultHeadroom : null);
        return Parse(watermark) with { Headroom = headroom is null ? null : ParseBytes(headroom) };
    }

    /// <param name="text">E.g. <c>85%</c>, <c>0.85</c> or <c>20gb</c>; anything else counts as the default.</param>
    public static DiskWatermark Parse(string? text)
    {
        if (text is null) return Default;
        if (Number(text, "%") is { } percent) return new(percent / 100);
        if (Number(text, "") is { } share and not 0) return share is > 0 and <= 1 ? new(share) : Default;
        return Default with { FreeBytes = ParseBytes(text) };
    }

    public bool IsReachedOn(NodeStats node) => node.DiskUsedPercent / 100 >= ShareOn(node);

    /// <summary>Returns the watermark as a used fraction of this node's disk.</summary>
    public double ShareOn(NodeStats? node) =>
        node?.DiskTotalBytes is not (> 0 and var total) ? UsedShare
        : FreeBytes is { } free ? Math.Max(0, 1 - (free / total))
        : Math.Max(UsedShare, 1 - ((Headroom ?? total) / total));

    /// <summary>Parses a byte size. Returns null for <c>-1</c>, which means no limit.</summary>
    internal static double? ParseBytes(string text) => EsValue.Bytes(text) is >= 0 and var bytes ? bytes : null;

    private static double? Number(string text, string unit)
    {
        var trimmed = text.AsSpan().Trim();
        if (!trimmed.EndsWith(unit, StringComparison.OrdinalIgnoreCase)) return null;

        // Java also reads 0.9d and 0.9f as numbers.
        var digits = trimmed[..^unit.Length].TrimEnd("dDfF");
        return double.TryParse(digits, CultureInfo.InvariantCulture, out var number) ? number : null;
    }
}
