using Quorum.Elasticsearch;
using Quorum.Foundation;

namespace Quorum.Images.Config;

/// <summary>Holds a disk watermark against a volume, whichever file sets it.</summary>
internal static class WatermarkFit
{
    private const string Prefix = "cluster.routing.allocation.disk.watermark.";

    /// <summary>A watermark that is reached at this share of a volume leaves no room for data.</summary>
    private const double RefusedUpTo = 0.1;

    private const double WarnedBelow = 0.5;

    private const double BytesPerGiB = 1L << 30;

    /// <param name="volumeGiB">The smallest volume that holds shards.</param>
    /// <returns>Null for another setting, and for a watermark that fits.</returns>
    public static Objection? Against(string setting, string value, int volumeGiB)
    {
        if (setting is not (Prefix + "low" or Prefix + "high" or Prefix + "flood_stage")) return null;

        var watermark = DiskWatermark.Parse(value.Trim());
        var usable = watermark.FreeBytes is { } free ? 1 - (free / BytesPerGiB / volumeGiB) : watermark.UsedShare;
        if (usable >= WarnedBelow) return null;

        var when = usable <= 0 ? "even when it is empty" : $"when it is {Math.Round(usable * 100)}% full";
        var harm = setting == Prefix + "flood_stage" ? "its indices become read-only" : "it gets no more shards";
        var problem = $"is reached on a volume of {volumeGiB} GiB {when}, and then {harm}";

        Remedy remedy = watermark.FreeBytes is null
            ? "a percentage is the part in use, not the free part: write one such as 85%"
            : "a size is the space that must stay free: write a smaller one, or percentages such as 85%";
        return new(usable <= RefusedUpTo ? Treatment.Refused : Treatment.Kept, problem, remedy);
    }
}
