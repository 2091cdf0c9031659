using Quorum.Foundation;
using Quorum.Infra.Config;

namespace Quorum.Capacity;

/// <summary>How long a tier's disks last, and what would help.</summary>
/// <param name="Growth">Null when the growth is not known.</param>
/// <param name="WhyUnknown">Says why the growth is not known.</param>
internal sealed record TierForecast(Tier Tier, Growth? Growth, string WhyUnknown = "")
{
    private const int UrgentDays = 14, AdvisedDays = 60, Year = 365;

    /// <summary>A slower growth counts as none, because it would be printed as 0.0.</summary>
    private const double LeastPercentADay = 0.05;

    /// <summary>
    /// The size in GiB that the main group's volumes should have. It is null when they need no more, or when no size
    /// is enough.
    /// </summary>
    public int? AdvisedGiB
    {
        get
        {
            if (!IsTight(Tier)) return null;

            var gib = Tier.MainGroup.First().GiB;
            while (gib < InfraConfigValidator.MaxVolume)
            {
                gib = NextSize(gib);
                if (!IsTight(Tier.GrownTo(gib))) return gib;
            }

            return null;
        }
    }

    private bool Grows => Growth is not null && Percent(Growth.PerDay) >= LeastPercentADay;

    public static TierForecast From(Tier tier, double[] hours)
    {
        var known = Words.Count(Growth.KnownHours(hours), "hour");
        return new(tier, Growth.Fit(hours), $"it needs 2 days of data, and has {known} of the last week");
    }

    /// <param name="hasGroups">Whether the profile declares node groups.</param>
    /// <param name="price">Says what so many GiB more cost.</param>
    public TierRoom Tell(bool hasGroups, Func<int, string> price)
    {
        var days = DaysUntil(Tier.Limit);
        var daysWithoutAZone = Tier.LimitWithoutAZone is { } limit ? DaysUntil(limit) : null;

        List<string> lines = [$"{Tier.Name}: {Percent(Tier.Used):0} % used{Outlook(days)}"];
        if (IsTight(Tier)) lines.Add($"  → {Change(hasGroups, price)}");
        if (daysWithoutAZone <= Year)
        {
            var share = Percent(Tier.LimitWithoutAZone!.Value);
            var when = When(daysWithoutAZone);
            lines.Add($"{Tier.Name}: too full to rebuild a lost zone's copies (over {share:0} %){when}");
        }

        var isUrgent = Within(UrgentDays, Tier.Limit);
        return new(Tier.Name, days, daysWithoutAZone, isUrgent, lines) { IsKnown = Growth is not null };
    }

    /// <summary>Adds half and rounds up. The step is large because AWS limits how often a volume may change.</summary>
    private static int NextSize(int gib)
    {
        var rounded = (int)Math.Ceiling(gib * 1.5 / 10) * 10;
        return Math.Min(InfraConfigValidator.MaxVolume, rounded);
    }

    private string Outlook(int? days)
    {
        if (days == 0) return "; over the low watermark";
        if (Growth is null) return $"; no forecast: {WhyUnknown}";
        if (!Grows) return ", not growing";

        return $", +{Percent(Growth.PerDay):0.0} % a day; the low watermark{When(days)}";
    }

    private string Change(bool hasGroups, Func<int, string> price)
    {
        var group = Tier.MainGroup;
        var where = hasGroups ? $" for the group {group.Key}" : "";
        if (AdvisedGiB is not { } gib)
        {
            var setting = hasGroups ? "PerZone" : "SlotsPerZone";
            return $"no volume is large enough: raise {setting}{where}";
        }

        var now = group.First().GiB;
        var added = (gib - now) * group.Count();
        return $"VolumeSize {now} → {gib}{where}: {price(added)}, no restart";
    }

    private bool IsTight(Tier tier) =>
        Within(AdvisedDays, tier.Limit) || (tier.LimitWithoutAZone is { } limit && Within(UrgentDays, limit));

    private bool Within(int days, double limit)
    {
        var left = DaysUntil(limit);
        if (left is null || left >= days) return false;

        // A forecast does not count while data may be deleted again. A limit that is already reached does.
        return left == 0 || !Growth!.MayShrinkAgain;
    }

    /// <returns>0 when the limit is reached. Null when it never will be, or when that is not known.</returns>
    private int? DaysUntil(double limit)
    {
        if (Tier.Used >= limit) return 0;
        if (!Grows) return null;

        var days = Growth!.DaysUntil(limit, Tier.Used);
        return Math.Max(1, (int)Math.Round(days));
    }

    private string When(int? days)
    {
        if (days is null or > Year) return " in more than a year";
        if (days == 0) return "";

        var caveat = Growth!.MayShrinkAgain ? ", unless data is deleted again" : "";
        return $" in {Words.Count(days.Value, "day")}{caveat}";
    }

    private double Percent(double bytes) => 100 * bytes / Tier.Size;
}
