namespace Quorum.Room;

/// <summary>
/// How fast a tier fills. A straight line through the bytes would follow every tooth and step, so each hour is compared with the same
/// hour of the cycle before: a tooth cancels out, and a step spoils only a few of the comparisons.
/// </summary>
internal sealed class Growth
{
    public const int Day = 24, LeastHours = 2 * Day, Week = 7 * Day;

    /// <summary>Enough to see a weekly cycle repeat.</summary>
    public const int HistoryHours = 2 * Week + Day;

    /// <summary>A rise that is further from the median than this many usual distances belongs to a step.</summary>
    private const int UsualDistances = 5;

    /// <summary>More steps than these in a week are the tier's way of life.</summary>
    private const int MostSteps = 2;

    private readonly double[] _hours;
    private readonly int _cycle;

    private Growth(double[] hours)
    {
        _hours = hours;
        _cycle = FindCycle();
        var rises = Rises(_cycle, Window(_cycle));
        var usual = WithoutSteps(rises);
        var (rise, net) = (usual.Average(), rises.Average());
        if (rises.Length - usual.Length > MostSteps * _cycle) rise = net >= rise ? net : RiseOfPeaks();
        else if (rises.Count(each => each < -2 * rise) > rises.Length / 4) rise = Math.Min(rise, RiseOfPeaks());
        PerDay = rise / _cycle * Day;
        MayShrinkAgain = net < rise / 2;
    }

    /// <summary>In bytes.</summary>
    public double PerDay { get; }

    /// <summary>A deletion took back most of the week's growth. It may be a cycle that has not repeated yet.</summary>
    public bool MayShrinkAgain { get; }

    /// <param name="hours">The bytes in use in each hour up to now, the oldest first; NaN where they are not known.</param>
    /// <returns>Null when there is too little data.</returns>
    public static Growth? Fit(double[] hours)
    {
        double[] known = [.. hours.TakeLast(HistoryHours).SkipWhile(double.IsNaN)];
        return KnownHours(known) >= LeastHours && Rises(known, Day, Week).Length >= Day / 2 ? new(known) : null;
    }

    public static int KnownHours(double[] hours) => hours.TakeLast(Week).Count(double.IsFinite);

    /// <summary>When the tier first holds so many bytes, if the last cycle repeats, each time higher by the growth.</summary>
    /// <param name="now">The bytes in use now.</param>
    public double DaysUntil(double limit, double now)
    {
        if (now >= limit) return 0;
        if (PerDay <= 0) return double.PositiveInfinity;
        // What stands higher above the present than the cycle before ever did was deleted for good.
        double[] before = [.. Cycle(1).Select(hour => hour.Bytes + hour.DaysAgo * PerDay)];
        var highest = before is [] ? double.PositiveInfinity : now + before.Max() - before.Min();
        var cycleDays = (double)_cycle / Day;
        return Cycle(0).Append((DaysAgo: 0, Bytes: now)).Min(hour =>
        {
            var left = limit - Math.Min(hour.Bytes, highest - hour.DaysAgo * PerDay);
            var cycles = Math.Max(Math.Floor(hour.DaysAgo / cycleDays) + 1, Math.Ceiling(left / PerDay / cycleDays));
            return cycles * cycleDays - hour.DaysAgo;
        });
    }

    private double[] WithoutSteps(double[] rises)
    {
        var median = Median(rises);
        // In so short a history a step can spoil most rises, but not both the first and the last.
        if (_hours.Length < 2 * LeastHours && Math.Min(rises[0], rises[^1]) is var least && least < median / 2 && median > 0)
            return [.. rises.Where(rise => rise < (least + median) / 2)];
        var distance = UsualDistances * Median([.. rises.Select(rise => Math.Abs(rise - median))]);
        return [.. rises.Where(rise => Math.Abs(rise - median) <= distance)];
    }

    /// <summary>The hours of a cycle, counted back from the last. A gap may hide the peak, so an earlier cycle fills it.</summary>
    private IEnumerable<(double DaysAgo, double Bytes)> Cycle(int back) => Enumerable.Reverse(_hours)
        .Select((bytes, ago) => (Ago: ago, Bytes: bytes))
        .Skip(back * _cycle).Where(hour => double.IsFinite(hour.Bytes)).DistinctBy(hour => hour.Ago % _cycle)
        .Select(hour => ((double)hour.Ago / Day, hour.Bytes));

    /// <summary>In hours: a day, unless another length makes the rises much more alike, and not only because of one step.</summary>
    private int FindCycle() => Enumerable.Range(Day + 1, Week - Day)
        .Where(cycle => 2 * cycle + Day <= _hours.Length)
        .Select(cycle => (Cycle: cycle, Spread: Spread(cycle, Window(cycle)) / Spread(Day, Window(cycle), forgiven: Day)))
        .Where(each => each.Spread < 0.5)
        .DefaultIfEmpty((Cycle: Day, Spread: 1))
        .MinBy(each => each.Spread).Cycle;

    /// <summary>A week, or as long as it takes to tell a tooth from a single step.</summary>
    private static int Window(int cycle) => Math.Max(Week, 2 * cycle + Day);

    /// <param name="forgiven">So many of the most unusual rises do not count.</param>
    /// <returns>NaN when gaps leave too few rises to judge.</returns>
    private double Spread(int cycle, int window, int forgiven = 0)
    {
        var rises = Rises(cycle, window);
        if (rises.Length < cycle) return double.NaN;
        var median = Median(rises);
        // The bytes are whole numbers.
        return 1 + rises.Select(rise => Math.Abs(rise - median)).OrderDescending().Skip(forgiven).Sum() / rises.Length;
    }

    /// <summary>For a sawtooth without a steady cycle: from the peak of the week's first half to that of its second.</summary>
    private double RiseOfPeaks()
    {
        double[] week = [.. _hours.TakeLast(Week).Where(double.IsFinite)];
        var half = week.Length / 2;
        return (week[half..].Max() - week[..half].Max()) / half * _cycle;
    }

    private double[] Rises(int cycle, int window) => Rises(_hours, cycle, window);

    private static double[] Rises(double[] hours, int cycle, int window) =>
        [.. hours.TakeLast(window).Zip(hours.TakeLast(window).Skip(cycle), (early, late) => late - early).Where(double.IsFinite)];

    private static double Median(double[] values) => values.Order().ElementAt(values.Length / 2);
}
