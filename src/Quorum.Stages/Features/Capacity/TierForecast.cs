using Quorum.Foundation;
using Quorum.Infra.Config;

namespace Quorum.Features.Capacity;

/// <summary>A forecast of when a tier's disks will be full, with the recommended change.</summary>
/// <param name="Growth">Null when the growth is not known.</param>
/// <param name="WhyUnknown">Says why the growth is not known. Empty if that needs no mention.</param>
internal sealed record TierForecast(Tier Tier, DiskGrowth? Growth, string WhyUnknown = "")
{
    private const int UrgentDays = 14, AdviceHorizonDays = 60, DaysPerYear = 365;

    /// <summary>Growth below this rate counts as no growth, because it would be printed as 0.0.</summary>
    private const double MinPercentPerDay = 0.05;

    /// <summary>
    /// The recommended volume size in GiB for the tier's largest node group. Null if the volumes are large enough, or if even the maximum
    /// size is too small.
    /// </summary>
    public int? AdvisedGiB
    {
        get
        {
            if (!IsNearLimit(Tier)) return null;

            var gib = Tier.MainGroup.First().GiB;
            while (gib < InfraConfigValidator.MaxVolumeGiB)
            {
                gib = NextSize(gib);
                if (!IsNearLimit(Tier.GrownTo(gib))) return gib;
            }

            return null;
        }
    }

    private bool Grows => Growth is not null && Percent(Growth.BytesPerDay) >= MinPercentPerDay;

    public static TierForecast From(Tier tier, double[] hourlyUsage)
    {
        var count = DiskGrowth.KnownHours(hourlyUsage);
        var knownHoursText = count == 0 ? "none" : $"only {Words.Count(count, "hour")}";
        return new(
            tier, DiskGrowth.Fit(hourlyUsage), $"2 days of metrics are needed, but CloudWatch has {knownHoursText} from the last week");
    }

    /// <param name="hasGroups">Whether the profile declares node groups.</param>
    /// <param name="describeCost">Returns the cost of a number of additional GiB, as text.</param>
    public TierCapacity ToReport(bool hasGroups, Func<int, string> describeCost)
    {
        var days = DaysUntil(Tier.WatermarkBytes);
        var daysWithoutAZone = Tier.BytesAfterZoneLoss is { } limit ? DaysUntil(limit) : null;

        List<string> lines = [$"{Tier.Name} tier disks: {Percent(Tier.Used):0} % used{DescribeForecast(days)}"];
        if (IsNearLimit(Tier)) lines.Add($"  → {Recommendation(hasGroups, describeCost)}");
        if (daysWithoutAZone <= DaysPerYear)
        {
            var maxUsedPercent = Percent(Tier.BytesAfterZoneLoss!.Value);
            var when = DescribeDays(daysWithoutAZone);
            var verb = daysWithoutAZone == 0 ? "are" : "are expected to be";
            lines.Add($"{Tier.Name}:{when} the disks {verb} too full to rebuild the shards if a zone fails "
                + $"(that needs usage below {maxUsedPercent:0} %)");
        }

        var isUrgent = ReachesLimitWithin(UrgentDays, Tier.WatermarkBytes);
        return new(Tier.Name, days, daysWithoutAZone, isUrgent, lines) { IsKnown = Growth is not null };
    }

    /// <summary>
    /// Increases the size by 50 % and rounds up. The step is large because AWS limits how often a volume can be modified.
    /// </summary>
    private static int NextSize(int gib)
    {
        var rounded = (int)Math.Ceiling(gib * 1.5 / 10) * 10;
        return Math.Min(InfraConfigValidator.MaxVolumeGiB, rounded);
    }

    private string DescribeForecast(int? days)
    {
        if (days == 0) return "; over the low watermark";
        if (Growth is null) return WhyUnknown is "" ? "" : $"; no forecast: {WhyUnknown}";
        if (!Grows) return ", not growing";

        return $", +{Percent(Growth.BytesPerDay):0.0} % a day; reaches the low watermark{DescribeDays(days)}";
    }

    private string Recommendation(bool hasGroups, Func<int, string> describeCost)
    {
        var group = Tier.MainGroup;
        var groupText = hasGroups ? $" for the group {group.Key}" : "";
        if (AdvisedGiB is not { } gib)
        {
            var setting = hasGroups ? "PerZone" : "SlotsPerZone";
            return $"larger volumes alone would not give enough room, so add nodes: raise {setting}{groupText}";
        }

        var currentGiB = group.First().GiB;
        var addedGiB = (gib - currentGiB) * group.Count();
        return $"raise VolumeSize from {currentGiB} to {gib}{groupText}: {describeCost(addedGiB)}, no restart";
    }

    private bool IsNearLimit(Tier tier) =>
        ReachesLimitWithin(AdviceHorizonDays, tier.WatermarkBytes)
        || (tier.BytesAfterZoneLoss is { } limit && ReachesLimitWithin(UrgentDays, limit));

    private bool ReachesLimitWithin(int days, double limit)
    {
        var daysLeft = DaysUntil(limit);
        if (daysLeft is null || daysLeft >= days) return false;

        // Always warn about disks that are already too full. Do not warn in advance if much data was deleted recently, because another
        // deletion may free the space in time.
        return daysLeft == 0 || !Growth!.MayShrinkAgain;
    }

    /// <returns>0 when the limit is reached. Null when it never will be, or when that is not known.</returns>
    private int? DaysUntil(double limit)
    {
        if (Tier.Used >= limit) return 0;
        if (!Grows) return null;

        var days = Growth!.DaysUntil(limit, Tier.Used);
        return Math.Max(1, (int)Math.Round(days));
    }

    private string DescribeDays(int? days)
    {
        if (days is null or > DaysPerYear) return " in more than a year";
        if (days == 0) return "";

        var caveat = Growth!.MayShrinkAgain ? " (unless data is deleted again)" : "";
        return $" in {Words.Count(days.Value, "day")}{caveat}";
    }

    private double Percent(double bytes) => 100 * bytes / Tier.Size;
}
