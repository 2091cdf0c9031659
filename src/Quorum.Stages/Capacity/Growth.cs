namespace Quorum.Capacity;

/// <summary>
/// How fast a tier fills. Disk use has teeth, which repeat, and steps, which do not. A straight line through the bytes
/// would follow both, so each hour is compared with the same hour of the cycle before. That difference is a rise. A
/// tooth cancels out in it, and a step spoils only a few of the rises.
/// </summary>
internal sealed class Growth
{
    public const int Day = 24, LeastHours = 2 * Day, Week = 7 * Day;

    /// <summary>The history is long enough to see a weekly cycle repeat.</summary>
    public const int HistoryHours = 2 * Week + Day;

    /// <summary>A rise belongs to a step if it is more than this many median deviations from the median.</summary>
    private const int UsualDistances = 5;

    /// <summary>With more steps than this in a week, steps are normal for the tier, and count as growth.</summary>
    private const int MostSteps = 2;

    private readonly double[] _hours;
    private readonly int _cycle;

    private Growth(double[] hours)
    {
        _hours = hours;
        _cycle = FindCycle();

        var rises = Rises(_cycle, Window(_cycle));
        var net = rises.Average();
        var rise = RisePerCycle(rises, net);
        PerDay = rise / _cycle * Day;
        MayShrinkAgain = net < rise / 2;
    }

    /// <summary>The growth in bytes a day.</summary>
    public double PerDay { get; }

    /// <summary>A deletion took back most of the week's growth. It may be a cycle that has not repeated yet.</summary>
    public bool MayShrinkAgain { get; }

    /// <param name="hours">The bytes in use in each hour up to now, the oldest first. NaN means not known.</param>
    /// <returns>Null when there is too little data.</returns>
    public static Growth? Fit(double[] hours)
    {
        double[] known = [.. hours.TakeLast(HistoryHours).SkipWhile(double.IsNaN)];
        var isEnough = KnownHours(known) >= LeastHours && Rises(known, Day, Week).Length >= Day / 2;
        return isEnough ? new(known) : null;
    }

    public static int KnownHours(double[] hours) => hours.TakeLast(Week).Count(double.IsFinite);

    /// <summary>
    /// Returns the days until the tier first holds so many bytes. It assumes that the last cycle repeats, each time
    /// higher by the growth.
    /// </summary>
    /// <param name="now">The bytes in use now.</param>
    public double DaysUntil(double limit, double now)
    {
        if (now >= limit) return 0;
        if (PerDay <= 0) return double.PositiveInfinity;

        // A peak that is further above the present than the whole swing of the cycle before was deleted for good.
        double[] before = [.. Cycle(1).Select(hour => hour.Bytes + hour.DaysAgo * PerDay)];
        var highest = before.Length == 0 ? double.PositiveInfinity : now + before.Max() - before.Min();

        var cycleDays = (double)_cycle / Day;
        var lastCycle = Cycle(0).Append((DaysAgo: 0, Bytes: now));
        return lastCycle.Min(hour => DaysUntilRepeatReachesLimit(hour.DaysAgo, hour.Bytes));

        double DaysUntilRepeatReachesLimit(double daysAgo, double bytes)
        {
            var left = limit - Math.Min(bytes, highest - daysAgo * PerDay);
            var cyclesToFuture = Math.Floor(daysAgo / cycleDays) + 1;
            var cyclesToLimit = Math.Ceiling(left / PerDay / cycleDays);
            return Math.Max(cyclesToFuture, cyclesToLimit) * cycleDays - daysAgo;
        }
    }

    /// <param name="net">The average of all rises, steps included.</param>
    private double RisePerCycle(double[] rises, double net)
    {
        var usual = WithoutSteps(rises);
        var rise = usual.Average();

        // One step spoils a cycle's worth of rises.
        var hasManySteps = rises.Length - usual.Length > MostSteps * _cycle;
        if (hasManySteps) return net >= rise ? net : RiseOfPeaks();

        var oftenFalls = rises.Count(each => each < -2 * rise) > rises.Length / 4;
        return oftenFalls ? Math.Min(rise, RiseOfPeaks()) : rise;
    }

    private double[] WithoutSteps(double[] rises)
    {
        var median = Median(rises);

        // In a short history a step can spoil most rises, but not both the first and the last.
        if (_hours.Length < 2 * LeastHours)
        {
            var least = Math.Min(rises[0], rises[^1]);
            if (least < median / 2 && median > 0) return [.. rises.Where(rise => rise < (least + median) / 2)];
        }

        var distance = UsualDistances * Median([.. rises.Select(rise => Math.Abs(rise - median))]);
        return [.. rises.Where(rise => Math.Abs(rise - median) <= distance)];
    }

    /// <summary>Returns the hours of a cycle. A gap may hide the peak, so an earlier cycle fills it.</summary>
    /// <param name="back">0 is the last cycle, and 1 the one before it.</param>
    private IEnumerable<(double DaysAgo, double Bytes)> Cycle(int back) => Enumerable.Reverse(_hours)
        .Select((bytes, ago) => (Ago: ago, Bytes: bytes))
        .Skip(back * _cycle)
        .Where(hour => double.IsFinite(hour.Bytes))
        .DistinctBy(hour => hour.Ago % _cycle)
        .Select(hour => ((double)hour.Ago / Day, hour.Bytes));

    /// <summary>
    /// Returns the length of the cycle in hours. It is a day, unless another length makes the rises much more alike,
    /// and not only because of one step.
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
        var window = Window(cycle);
        return Spread(cycle, window) / Spread(Day, window, forgiven: Day);
    }

    /// <summary>Returns the hours to look at: a week, or as long as it takes to tell a tooth from one step.</summary>
    private static int Window(int cycle) => Math.Max(Week, 2 * cycle + Day);

    /// <param name="forgiven">How many of the most unusual rises do not count.</param>
    /// <returns>NaN when gaps leave too few rises to judge.</returns>
    private double Spread(int cycle, int window, int forgiven = 0)
    {
        var rises = Rises(cycle, window);
        if (rises.Length < cycle) return double.NaN;

        var median = Median(rises);
        var distances = rises.Select(rise => Math.Abs(rise - median)).OrderDescending().Skip(forgiven);

        // The added 1 hides differences of less than a byte, which come from rounding to whole bytes.
        return 1 + distances.Sum() / rises.Length;
    }

    /// <summary>
    /// Measures the rise from the peak of the week's first half to that of its second half. This suits a sawtooth
    /// without a steady cycle.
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
