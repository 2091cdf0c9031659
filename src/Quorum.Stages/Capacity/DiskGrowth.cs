namespace Quorum.Capacity;

/// <summary>
/// Estimates how fast a tier's disks fill. Disk usage goes up and down in a cycle, usually a day, which would distort a linear fit. Each
/// hour is therefore compared with the same hour of the previous cycle, for example 09:00 today with 09:00 yesterday. The code calls this
/// difference a "rise", and calls a one-off jump in usage a "step".
/// </summary>
internal sealed class DiskGrowth
{
    public const int Day = 24, MinHours = 2 * Day, Week = 7 * Day;

    /// <summary>How many hours of disk usage to read. This is enough to see a weekly pattern twice.</summary>
    public const int HistoryHours = 2 * Week + Day;

    /// <summary>
    /// A change in disk usage counts as a one-off jump if it differs from the typical change by more than this many median absolute
    /// deviations.
    /// </summary>
    private const int UsualDistances = 5;

    /// <summary>If disk usage jumps more often than this in a week, the jumps count as normal growth.</summary>
    private const int MaxSteps = 2;

    private readonly double[] _hours;
    private readonly int _cycle;

    private DiskGrowth(double[] hours)
    {
        _hours = hours;
        _cycle = FindCycle();

        var rises = Rises(_cycle, WindowHours(_cycle));
        var net = rises.Average();
        var rise = RisePerCycle(rises, net);
        BytesPerDay = rise / _cycle * Day;
        MayShrinkAgain = net < rise / 2;
    }

    /// <summary>The growth in bytes a day.</summary>
    public double BytesPerDay { get; }

    /// <summary>
    /// True if deleted data offset most of last week's growth in disk usage. If such deletions recur, the disks will fill later than
    /// forecast.
    /// </summary>
    public bool MayShrinkAgain { get; }

    /// <param name="hours">The bytes in use in each hour up to now, the oldest first. NaN means not known.</param>
    /// <returns>Null when there is too little data.</returns>
    public static DiskGrowth? Fit(double[] hours)
    {
        double[] known = [.. hours.TakeLast(HistoryHours).SkipWhile(double.IsNaN)];
        var isEnough = KnownHours(known) >= MinHours && Rises(known, Day, Week).Length >= Day / 2;
        return isEnough ? new(known) : null;
    }

    public static int KnownHours(double[] hours) => hours.TakeLast(Week).Count(double.IsFinite);

    /// <summary>
    /// Returns the days until disk usage first reaches the limit. The forecast assumes that the recent usage pattern, such as a daily peak,
    /// repeats on top of steady growth.
    /// </summary>
    /// <param name="now">The bytes in use now.</param>
    public double DaysUntil(double limit, double now)
    {
        if (now >= limit) return 0;
        if (BytesPerDay <= 0) return double.PositiveInfinity;

        // Cap the next expected peak, in case data has just been deleted for good. For example, if 500 GB are in use now and usage varied
        // by 20 GB on the previous day, expect a peak of at most 520 GB, plus growth.
        double[] before = [.. CycleUsage(1).Select(hour => hour.Bytes + hour.DaysAgo * BytesPerDay)];
        var highest = before.Length == 0 ? double.PositiveInfinity : now + before.Max() - before.Min();

        var cycleDays = (double)_cycle / Day;
        var lastCycle = CycleUsage(0).Append((DaysAgo: 0, Bytes: now));
        return lastCycle.Min(hour => DaysUntilRepeatReachesLimit(hour.DaysAgo, hour.Bytes));

        double DaysUntilRepeatReachesLimit(double daysAgo, double bytes)
        {
            var left = limit - Math.Min(bytes, highest - daysAgo * BytesPerDay);
            var cyclesToFuture = Math.Floor(daysAgo / cycleDays) + 1;
            var cyclesToLimit = Math.Ceiling(left / BytesPerDay / cycleDays);
            return Math.Max(cyclesToFuture, cyclesToLimit) * cycleDays - daysAgo;
        }
    }

    /// <param name="net">The average growth of disk usage per cycle (usually a day), including one-off jumps.</param>
    private double RisePerCycle(double[] rises, double net)
    {
        var usual = WithoutSteps(rises);
        var rise = usual.Average();

        // Check whether disk usage jumps too often for the jumps to be ignored. The limit is multiplied by the cycle's hours, because a
        // single jump shows up in every hourly comparison with the previous cycle.
        var hasManySteps = rises.Length - usual.Length > MaxSteps * _cycle;
        if (hasManySteps) return net >= rise ? net : RiseOfPeaks();

        var oftenFalls = rises.Count(each => each < -2 * rise) > rises.Length / 4;
        return oftenFalls ? Math.Min(rise, RiseOfPeaks()) : rise;
    }

    private double[] WithoutSteps(double[] rises)
    {
        var median = Median(rises);

        // In a short history, a one-off bulk import can inflate most of the 24-hour growth figures, and therefore their median. The first
        // and the last figure cover different days, so take the smaller of those two as normal growth.
        if (_hours.Length < 2 * MinHours)
        {
            var min = Math.Min(rises[0], rises[^1]);
            if (min < median / 2 && median > 0) return [.. rises.Where(rise => rise < (min + median) / 2)];
        }

        var distance = UsualDistances * Median([.. rises.Select(rise => Math.Abs(rise - median))]);
        return [.. rises.Where(rise => Math.Abs(rise - median) <= distance)];
    }

    /// <summary>
    /// Returns the hourly disk usage during one cycle (usually a day). An hour without data is taken from an earlier cycle, so that a gap
    /// in the metrics does not hide the peak.
    /// </summary>
    /// <param name="back">0 is the last cycle, and 1 the one before it.</param>
    private IEnumerable<(double DaysAgo, double Bytes)> CycleUsage(int back) => Enumerable.Reverse(_hours)
        .Select((bytes, ago) => (Ago: ago, Bytes: bytes))
        .Skip(back * _cycle)
        .Where(hour => double.IsFinite(hour.Bytes))
        .DistinctBy(hour => hour.Ago % _cycle)
        .Select(hour => ((double)hour.Ago / Day, hour.Bytes));

    /// <summary>
    /// Returns the period, in hours, with which disk usage repeats. The default is a day. A longer period is chosen only if it fits the
    /// data much better, and a single jump in usage does not explain the better fit.
    /// </summary>
    private int FindCycle()
    {
        var better = Enumerable.Range(Day + 1, Week - Day)
            .Where(cycle => 2 * cycle + Day <= _hours.Length)
            .Select(cycle => (Cycle: cycle, Spread: SpreadRelativeToDaily(cycle)))
            .Where(each => each.Spread < 0.5)
            .ToList();
        return better.Count == 0 ? Day : better.MinBy(each => each.Spread).Cycle;
    }

    private double SpreadRelativeToDaily(int cycle)
    {
        var window = WindowHours(cycle);
        return Spread(cycle, window) / Spread(Day, window, ignoredOutliers: Day);
    }

    /// <summary>
    /// Returns how many hours to analyse: a week, or longer if needed to distinguish a repeating pattern from a one-off jump.
    /// </summary>
    private static int WindowHours(int cycle) => Math.Max(Week, 2 * cycle + Day);

    /// <param name="ignoredOutliers">The number of outliers to ignore.</param>
    /// <returns>NaN when too much data is missing.</returns>
    private double Spread(int cycle, int window, int ignoredOutliers = 0)
    {
        var rises = Rises(cycle, window);
        if (rises.Length < cycle) return double.NaN;

        var median = Median(rises);
        var distances = rises.Select(rise => Math.Abs(rise - median)).OrderDescending().Skip(ignoredOutliers);

        // The "1 +" keeps the result away from zero, so that the caller can safely divide by it.
        return 1 + distances.Sum() / rises.Length;
    }

    /// <summary>
    /// Estimates growth by comparing the peak disk usage in the two halves of the week. This works when usage rises and falls at irregular
    /// intervals.
    /// </summary>
    private double RiseOfPeaks()
    {
        double[] week = [.. _hours.TakeLast(Week).Where(double.IsFinite)];
        var half = week.Length / 2;
        return (week[half..].Max() - week[..half].Max()) / half * _cycle;
    }

    private double[] Rises(int cycle, int window) => Rises(_hours, cycle, window);

    private static double[] Rises(double[] hours, int cycle, int window)
    {
        var recent = hours.TakeLast(window);
        var rises = recent.Zip(recent.Skip(cycle), (early, late) => late - early);
        return [.. rises.Where(double.IsFinite)];
    }

    private static double Median(double[] values) => values.Order().ElementAt(values.Length / 2);
}
