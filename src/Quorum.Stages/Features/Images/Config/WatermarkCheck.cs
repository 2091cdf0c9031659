using Quorum.Base.Clients.Elasticsearch;
using Quorum.Foundation;

namespace Quorum.Features.Images.Config;

/// <summary>Checks that a disk watermark leaves enough usable space on a volume, regardless of which file sets the watermark.</summary>
internal static class WatermarkCheck
{
    private const string Prefix = "cluster.routing.allocation.disk.watermark.";

    /// <summary>A watermark is rejected if it leaves only this fraction of the volume, or less, for data.</summary>
    private const double UsableFractionForError = 0.1;

    private const double UsableFractionForWarning = 0.5;

    private const double BytesPerGiB = 1L << 30;

    public static SettingProblem? Check(Setting setting, PlannedNodes nodes) =>
        nodes.SmallestVolumeGiB is { } volume && setting.Values is [var value] ? Check(setting.Name, value, volume) : null;

    /// <param name="volumeGiB">The smallest volume that holds shards.</param>
    /// <returns>Null if the setting is not a disk watermark, or if the watermark leaves enough space.</returns>
    public static SettingProblem? Check(string setting, string value, int volumeGiB)
    {
        if (setting is not (Prefix + "low" or Prefix + "high" or Prefix + "flood_stage")) return null;

        var watermark = DiskWatermark.Parse(value.Trim());
        var usableFraction = watermark.FreeBytes is { } free ? 1 - (free / BytesPerGiB / volumeGiB) : watermark.UsedShare;
        if (usableFraction >= UsableFractionForWarning) return null;

        var fillLevelText = usableFraction <= 0 ? "even when it is empty" : $"when it is {Math.Round(usableFraction * 100)}% full";
        var consequence = setting == Prefix + "flood_stage" ? "the node's indices become read-only" : "the node gets no more shards";
        var problem = $"is reached on a volume of {volumeGiB} GiB {fillLevelText}, and then {consequence}";

        Remedy remedy = watermark.FreeBytes is null
            ? "use a higher percentage, such as 85%; a percentage means the used space, not the free space"
            : "use a smaller size, or percentages such as 85%; a size means the space that must stay free";
        return new(usableFraction <= UsableFractionForError ? SettingHandling.Refused : SettingHandling.Kept, problem, remedy);
    }
}
