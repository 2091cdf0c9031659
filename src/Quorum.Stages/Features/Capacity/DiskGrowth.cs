namespace Quorum.Features.Capacity;

/// <summary>
/// Estimates how fast a tier's disks fill. Disk usage goes up and down in a cycle, usually a day, which would distort a linear fit. Each
/// hour is therefore compared with the same hour of the previous cycle, for example 09:00 today with 09:00 yesterday. The code calls this
/// difference a "rise", and calls a one-off jump in usage a "step".
/// </summary>
internal sealed class DiskGrowth
{
    public const int DayHours = 24, MinHours = 2 * DayHours, WeekHours = 7 * DayHours;

    /// <summary>How many hours of disk usage to read. This is enough to see a weekly pattern twice.</summary>
    public const int HistoryHours = 2 * WeekHours + DayHours;

    /// <summary>
    /// A change in disk usage counts as a one-off jump if it differs from the typical change by more than this many median absolute
    /// deviations.
    /// </summary>
    private const int OutlierDeviations = 5;

    /// <summary>If disk usage jumps more often than this in a week, the jumps count as normal growth.</summary>
    private const int MaxJumpsPerWeek = 2;

    private readonly double[] _hourlyBytes;
    private readonly int _cycleHours;

    private DiskGrowth(double[] hourlyBytes)
    {
        _hourlyBytes = hourlyBytes;
        _cycleHours = FindCycle();

        var rises = CycleDeltas(_cycleHours, WindowHours(_cycleHours));
        var meanRise = rises.Average();
        var rise = RisePerCycle(rises, meanRise);
        BytesPerDay = rise / _cycleHours * DayHours;
        MayShrinkAgain = meanRise < rise / 2;
    }

    /// <summary>The growth in bytes a day.</summary>
    public double BytesPerDay { get; }

    /// <summary>
    /// True if deleted data offset most of last week's growth in disk usage. If such deletions recur, the disks will fill later than
    /// forecast.
    /// </summary>
    public bool MayShrinkAgain { get; }

    /// <param name="hourlyBytes">The bytes in use in each hour up to now, the oldest first. NaN means not known.</param>
    /// <returns>Null when there is too little data.</returns>
    public static DiskGrowth? Fit(double[] hourlyBytes)
    {
        double[] history = [.. hourlyBytes.TakeLast(HistoryHours).SkipWhile(double.IsNaN)];
        var hasEnoughData = KnownHours(history) >= MinHours && CycleDeltas(history, DayHours, WeekHours).Length >= DayHours / 2;
        return hasEnoughData ? new(history) : null;
    }

    public static int KnownHours(double[] hourlyBytes) => hourlyBytes.TakeLast(WeekHours).Count(double.IsFinite);

    /// <summary>
    /// Returns the days until disk usage first reaches the limit. The forecast assumes that the recent usage pattern, such as a daily peak,
    /// repeats on top of steady growth.
    /// </summary>
    /// <param name="usedBytes">The bytes in use now.</param>
    public double DaysUntil(double limit, double usedBytes)
    {
        if (usedBytes >= limit) return 0;
        if (BytesPerDay <= 0) return double.PositiveInfinity;

        // Cap the next expected peak, in case data has just been deleted for good. For example, if 500 GB are in use now and usage varied
        // by 20 GB on the previous day, expect a peak of at most 520 GB, plus growth.
        double[] previousCycle = [.. CycleUsage(1).Select(hour => hour.Bytes + hour.DaysAgo * BytesPerDay)];
        var peakCap = previousCycle.Length == 0 ? double.PositiveInfinity : usedBytes + previousCycle.Max() - previousCycle.Min();

        var cycleDays = (double)_cycleHours / DayHours;
        var lastCycle = CycleUsage(0).Append((DaysAgo: 0, Bytes: usedBytes));
        return lastCycle.Min(hour => DaysUntilRepeatReachesLimit(hour.DaysAgo, hour.Bytes));

        double DaysUntilRepeatReachesLimit(double daysAgo, double bytes)
        {
            var bytesLeft = limit - Math.Min(bytes, peakCap - daysAgo * BytesPerDay);
            var cyclesToFuture = Math.Floor(daysAgo / cycleDays) + 1;
            var cyclesToLimit = Math.Ceiling(bytesLeft / BytesPerDay / cycleDays);
            return Math.Max(cyclesToFuture, cyclesToLimit) * cycleDays - daysAgo;
        }
    }

    /// <param name="meanRise">The average growth of disk usage per cycle (usually a day), including one-off jumps.</param>
    private double RisePerCycle(double[] rises, double meanRise)
    {
        var typicalRises = WithoutJumps(rises);
        var rise = typicalRises.Average();

        // Check whether disk usage jumps too often for the jumps to be ignored. The limit is multiplied by the cycle's hours, because a
        // single jump shows up in every hourly comparison with the previous cycle.
        var hasManyJumps = rises.Length - typicalRises.Length > MaxJumpsPerWeek * _cycleHours;
        if (hasManyJumps) return meanRise >= rise ? meanRise : RiseOfPeaks();

        var oftenFalls = rises.Count(each => each < -2 * rise) > rises.Length / 4;
        return oftenFalls ? Math.Min(rise, RiseOfPeaks()) : rise;
    }

    private double[] WithoutJumps(double[] rises)
    {
        var median = Median(rises);

        // In a short history, a one-off bulk import can inflate most of the 24-hour growth figures, and therefore their median. The first
        // and the last figure cover different days, so take the smaller of those two as normal growth.
        if (_hourlyBytes.Length < 2 * MinHours)
        {
            var min = Math.Min(rises[0], rises[^1]);
            if (min < median / 2 && median > 0) return [.. rises.Where(rise => rise < (min + median) / 2)];
        }

        var maxDeviation = OutlierDeviations * Median([.. rises.Select(rise => Math.Abs(rise - median))]);
        return [.. rises.Where(rise => Math.Abs(rise - median) <= maxDeviation)];
    }

    /// <summary>
    /// Returns the hourly disk usage during one cycle (usually a day). An hour without data is taken from an earlier cycle, so that a gap
    /// in the metrics does not hide the peak.
    /// </summary>
    /// <param name="cyclesAgo">0 is the last cycle, and 1 the one before it.</param>
    private IEnumerable<(double DaysAgo, double Bytes)> CycleUsage(int cyclesAgo) => Enumerable.Reverse(_hourlyBytes)
        .Select((bytes, hoursAgo) => (Ago: hoursAgo, Bytes: bytes))
        .Skip(cyclesAgo * _cycleHours)
        .Where(hour => double.IsFinite(hour.Bytes))
        .DistinctBy(hour => hour.Ago % _cycleHours)
        .Select(hour => ((double)hour.Ago / DayHours, hour.Bytes));

    /// <summary>
    /// Returns the period, in hours, with which disk usage repeats. The default is a day. A longer period is chosen only if it fits the
    /// data much better, and a single jump in usage does not explain the better fit.
    /// </summary>
    private int FindCycle()
    {
        var candidateCycles = Enumerable.Range(DayHours + 1, WeekHours - DayHours)
            .Where(cycle => 2 * cycle + DayHours <= _hourlyBytes.Length)
            .Select(cycle => (Cycle: cycle, Spread: SpreadRelativeToDaily(cycle)))
            .Where(each => each.Spread < 0.5)
            .ToList();
        return candidateCycles.Count == 0 ? DayHours : candidateCycles.MinBy(each => each.Spread).Cycle;
    }

    private double SpreadRelativeToDaily(int cycle)
    {
        var window = WindowHours(cycle);
        return Spread(cycle, window) / Spread(DayHours, window, ignoredOutliers: DayHours);
    }

    /// <summary>
    /// Returns how many hours to analyse: a week, or longer if needed to distinguish a repeating pattern from a one-off jump.
    /// </summary>
    private static int WindowHours(int cycle) => Math.Max(WeekHours, 2 * cycle + DayHours);

    /// <param name="ignoredOutliers">The number of outliers to ignore.</param>
    /// <returns>NaN when too much data is missing.</returns>
    private double Spread(int cycle, int window, int ignoredOutliers = 0)
    {
        var rises = CycleDeltas(cycle, window);
        if (rises.Length < cycle) return double.NaN;

        var median = Median(rises);
        var deviations = rises.Select(rise => Math.Abs(rise - median)).OrderDescending().Skip(ignoredOutliers);

        // The "1 +" keeps the result away from zero, so that the caller can safely divide by it.
        return 1 + deviations.Sum() / rises.Length;
    }

    /// <summary>
    /// Estimates growth by comparing the peak disk usage in the two halves of the week. This works when usage rises and falls at irregular
    /// intervals.
    /// </summary>
    private double RiseOfPeaks()
    {
        double[] week = [.. _hourlyBytes.TakeLast(WeekHours).Where(double.IsFinite)];
        var half = week.Length / 2;
        return (week[half..].Max() - week[..half].Max()) / half * _cycleHours;
    }

    private double[] CycleDeltas(int cycle, int window) => CycleDeltas(_hourlyBytes, cycle, window);

    private static double[] CycleDeltas(double[] hourlyBytes, int cycle, int window)
    {
        var recent = hourlyBytes.TakeLast(window);
        var rises = recent.Zip(recent.Skip(cycle), (early, late) => late - early);
        return [.. rises.Where(double.IsFinite)];
    }

    private static double Median(double[] values) => values.Order().ElementAt(values.Length / 2);
}
