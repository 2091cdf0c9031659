using System.Globalization;

namespace Quorum.Infra.Config;

/// <summary>How often one repository gets a snapshot, and for how many days they are kept.</summary>
/// <param name="Interval"><c>nightly</c>, or minutes or hours such as <c>30m</c> and <c>6h</c>.</param>
internal sealed record SnapshotSchedule(string Interval, int Days)
{
    public const string Nightly = "nightly";

    /// <summary>Elasticsearch takes no snapshots less than 15 minutes apart. A cron schedule needs a divisor of an hour or a day.</summary>
    public const string IntervalForm = @"^(nightly|(15|20|30)m|(1|2|3|4|6|8|12)h)\z";

    public const string Intervals = "15m, 20m, 30m, 1h, 2h, 3h, 4h, 6h, 8h, 12h or nightly";

    public bool IsNightly => Interval == Nightly;

    public TimeSpan Every => Interval switch
    {
        Nightly => TimeSpan.FromDays(1),
        [.. var minutes, 'm'] => TimeSpan.FromMinutes(int.Parse(minutes, CultureInfo.InvariantCulture)),
        _ => TimeSpan.FromHours(int.Parse(Interval[..^1], CultureInfo.InvariantCulture)),
    };

    /// <summary>The smoke test and the alarm let one frequent snapshot fail, and the next one take an hour.</summary>
    public TimeSpan AllowedAge => IsNightly ? TimeSpan.FromHours(26) : (2 * Every) + TimeSpan.FromHours(1);
}
