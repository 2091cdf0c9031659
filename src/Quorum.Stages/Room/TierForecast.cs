using Quorum.Foundation;
using Quorum.Infra;

namespace Quorum.Room;

/// <summary>How long a tier's disks last, and what would help.</summary>
/// <param name="Growth">Null when it is not known.</param>
/// <param name="WhyUnknown">Why it is not.</param>
internal sealed record TierForecast(Tier Tier, Growth? Growth, string WhyUnknown = "")
{
    private const int UrgentDays = 14, AdvisedDays = 60, Year = 365;

    /// <summary>Less would be printed as 0.0.</summary>
    private const double LeastPercentADay = 0.05;

    /// <summary>The size in GiB that the main group's volumes should have; null when they need no more, or no size is enough.</summary>
    public int? AdvisedGiB
    {
        get
        {
            if (!IsTight(Tier)) return null;
            for (var gib = Tier.MainGroup.First().GiB; gib < InfraConfigValidator.MaxVolume;)
            {
                // By half, in round numbers: AWS limits how often a volume may change.
                gib = Math.Min(InfraConfigValidator.MaxVolume, (int)Math.Ceiling(gib * 1.5 / 10) * 10);
                if (!IsTight(Tier.GrownTo(gib))) return gib;
            }
            return null;
        }
    }

    private bool Grows => Growth is not null && Percent(Growth.PerDay) >= LeastPercentADay;

    public static TierForecast From(Tier tier, double[] hours) => new(
        tier, Growth.Fit(hours), $"it needs 2 days of data, and has {Words.Count(Growth.KnownHours(hours), "hour")} of the last week");

    /// <param name="hasGroups">Whether the profile declares node groups.</param>
    /// <param name="price">Says what so many GiB more cost.</param>
    public TierRoom Tell(bool hasGroups, Func<int, string> price)
    {
        var (days, withoutAZone) = (DaysUntil(Tier.Limit), Tier.LimitWithoutAZone is { } limit ? DaysUntil(limit) : null);
        var outlook = days == 0 ? "; over the low watermark"
            : Growth is null ? $"; no forecast: {WhyUnknown}"
            : Grows ? $", +{Percent(Growth.PerDay):0.0} % a day; the low watermark{When(days)}"
            : ", not growing";
        List<string> lines = [$"{Tier.Name}: {Percent(Tier.Used):0} % used{outlook}"];
        if (IsTight(Tier)) lines.Add($"  → {Change(hasGroups, price)}");
        if (withoutAZone <= Year)
        {
            var share = Percent(Tier.LimitWithoutAZone!.Value);
            lines.Add($"{Tier.Name}: too full to rebuild a lost zone's copies (over {share:0} %){When(withoutAZone)}");
        }
        return new(Tier.Name, days, withoutAZone, Within(UrgentDays, Tier.Limit), lines) { IsKnown = Growth is not null };
    }

    private string Change(bool hasGroups, Func<int, string> price)
    {
        var (group, now) = (Tier.MainGroup, Tier.MainGroup.First().GiB);
        var where = hasGroups ? $" for the group {group.Key}" : "";
        return AdvisedGiB is { } gib
            ? $"VolumeSize {now} → {gib}{where}: {price((gib - now) * group.Count())}, no restart"
            : $"no volume is large enough: raise {(hasGroups ? "PerZone" : "SlotsPerZone")}{where}";
    }

    private bool IsTight(Tier tier) =>
        Within(AdvisedDays, tier.Limit) || (tier.LimitWithoutAZone is { } limit && Within(UrgentDays, limit));

    private bool Within(int days, double limit) => DaysUntil(limit) is { } left && left < days && (left == 0 || !Growth!.MayShrinkAgain);

    /// <returns>0 when it is reached; null when it never is, or that is not known.</returns>
    private int? DaysUntil(double limit) =>
        Tier.Used >= limit ? 0 : Grows ? Math.Max(1, (int)Math.Round(Growth!.DaysUntil(limit, Tier.Used))) : null;

    private string When(int? days) => days switch
    {
        null or > Year => " in more than a year",
        0 => "",
        _ => $" in {Words.Count(days.Value, "day")}{(Growth!.MayShrinkAgain ? ", unless data is deleted again" : "")}",
    };

    private double Percent(double bytes) => 100 * bytes / Tier.Size;
}
