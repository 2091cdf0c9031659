using System.Globalization;

namespace Quorum.Infra.Config;

/// <summary>How often a snapshot is taken in a repository, and for how many days snapshots are kept.</summary>
/// <param name="Interval"><c>nightly</c>, or minutes or hours such as <c>30m</c> and <c>6h</c>.</param>
internal sealed record SnapshotSchedule(string Interval, int Days)
{
    public const string Nightly = "nightly";

    /// <summary>
    /// The allowed intervals. Elasticsearch requires at least 15 minutes, and a cron interval must divide an hour or a day evenly.
    /// </summary>
    public const string IntervalPattern = @"^(nightly|(15|20|30)m|(1|2|3|4|6|8|12)h)\z";

    public const string IntervalsHint = "15m, 20m, 30m, 1h, 2h, 3h, 4h, 6h, 8h, 12h or nightly";

    public bool IsNightly => Interval == Nightly;

    public TimeSpan Period => Interval switch
    {
        Nightly => TimeSpan.FromDays(1),
        [.. var minutes, 'm'] => TimeSpan.FromMinutes(int.Parse(minutes, CultureInfo.InvariantCulture)),
        _ => TimeSpan.FromHours(int.Parse(Interval[..^1], CultureInfo.InvariantCulture)),
    };

    /// <summary>
    /// The maximum snapshot age that the smoke test and the alarm accept. For frequent snapshots, it allows one failed snapshot plus an
    /// hour for the next to finish.
    /// </summary>
    public TimeSpan AllowedAge => IsNightly ? TimeSpan.FromHours(26) : (2 * Period) + TimeSpan.FromHours(1);
}
