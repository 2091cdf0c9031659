using System.Globalization;
using System.Text.RegularExpressions;

namespace Quorum.Base.Input.Values;

/// <summary>
/// The schedule of a snapshot policy: a cron expression that begins with the seconds, in UTC, or a time span.
/// </summary>
internal sealed partial class Cron(string text)
{
    private const int Second = 0, Minute = 1, Hour = 2, Day = 3, Month = 4, Weekday = 5, Year = 6;
    private const int MaxDaysToSearch = 30 * 366;
    private const double MaxIntervalMilliseconds = 99_999 * 86_400_000.0;

    private static readonly (string Name, int Min, int Max)[] Fields =
    [
        ("second", 0, 59), ("minute", 0, 59), ("hour", 0, 23),
        ("day", 1, 31), ("month", 1, 12), ("weekday", 1, 7), ("year", 0, 9999),
    ];

    private static readonly string[] Months = "JAN FEB MAR APR MAY JUN JUL AUG SEP OCT NOV DEC".Split(' ');
    private static readonly string[] Weekdays = "SUN MON TUE WED THU FRI SAT".Split(' ');

    private readonly string[] _fields = text.ToUpperInvariant().Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Any text after the year field, such as a time zone. Elasticsearch ignores this text.</summary>
    public string IgnoredSuffix => string.Join(' ', _fields.Skip(Fields.Length));

    /// <summary>The interval if the schedule is a time span such as <c>6h</c>, or null otherwise.</summary>
    public TimeSpan? Interval
    {
        get
        {
            var milliseconds = EsValue.Milliseconds(text);
            return milliseconds is >= 1 and <= MaxIntervalMilliseconds ? TimeSpan.FromMilliseconds(milliseconds.Value) : null;
        }
    }

    /// <summary>Why Elasticsearch is certain to refuse the schedule, or null if no reason is known.</summary>
    public string? Problem
    {
        get
        {
            if (Interval is not null) return null;
            if (_fields.Length <= Weekday)
                return $"has {_fields.Length} of the 6 fields: second, minute, hour, day, month, weekday";

            var ignoresWeekday = _fields[Weekday] == "?";
            if (IgnoresDay == ignoresWeekday) return "must have ? in exactly one of the fields day and weekday";

            return RangeProblems().Concat(SyntaxProblems()).FirstOrDefault();
        }
    }

    /// <summary>The time between the first two runs of a year, or null if there are not two runs.</summary>
    public TimeSpan? ShortestInterval
    {
        get
        {
            var first = Next(new(2029, 12, 31, 23, 59, 59, TimeSpan.Zero));
            return first is null ? null : Next(first.Value) - first;
        }
    }

    private bool IgnoresDay => _fields[Day] == "?";

    /// <returns>Null if the schedule never runs again, or uses syntax that this class does not support.</returns>
    public DateTimeOffset? Next(DateTimeOffset after)
    {
        if (Interval is { } interval) return after + interval;
        if (Problem is not null) return null;

        var seconds = Values(Second);
        var minutes = Values(Minute);
        var hours = Values(Hour);
        if (seconds.Count == 0 || minutes.Count == 0 || hours.Count == 0) return null;

        var times =
            from day in RunDays(after.UtcDateTime.Date)
            from hour in hours
            from minute in minutes
            from second in seconds
            select (DateTimeOffset?)new DateTimeOffset(day + new TimeSpan(hour, minute, second), TimeSpan.Zero);
        return times.FirstOrDefault(time => time > after);
    }

    private IEnumerable<string> RangeProblems() =>
        from field in Enumerable.Range(0, Year)
        from part in Parts(field)
        from end in RangePattern().Match(part).Groups["end"].Captures
        let range = Fields[field]
        where Number(end.Value) < range.Min || Number(end.Value) > range.Max
        select $"has the {range.Name} {end.Value}, which is outside the range {range.Min} to {range.Max}";

    private IEnumerable<string> SyntaxProblems() =>
        from field in Enumerable.Range(0, Math.Min(_fields.Length, Fields.Length))
        where Parts(field).Any(part => !MayBeValid(field, part))
        select $"has the {Fields[field].Name} {_fields[field]}, which Elasticsearch cannot parse";

    /// <summary>
    /// Returns false if one item of a cron field, such as <c>5</c> in <c>5,20</c>, is certainly invalid. The check is deliberately loose,
    /// because Elasticsearch's parser ignores many trailing characters.
    /// </summary>
    private bool MayBeValid(int field, string part)
    {
        var isDayField = field is Day or Weekday;
        if (part.StartsWith('?')) return isDayField;
        if (part.StartsWith('L')) return isDayField && Parts(field).Length == 1;
        if (part.Contains('#')) return field == Weekday && SpecialDayPattern().IsMatch(part);

        return part.Length == 0 || char.IsAsciiDigit(part[0]) || part[0] is '*' or '/';
    }

    private IEnumerable<DateTime> RunDays(DateTime start)
    {
        var months = Values(Month);
        var days = Values(Day);
        var weekdays = Values(Weekday);
        var years = _fields.Length > Year ? Values(Year) : null;
        var specialDay = SpecialDayPattern().Match(Parts(IgnoresDay ? Weekday : Day)[0]);

        for (var daysAhead = 0; daysAhead < MaxDaysToSearch; daysAhead++)
        {
            var day = start.AddDays(daysAhead);
            if (!months.Contains(day.Month) || years?.Contains(day.Year) == false) continue;

            var isRunDay = specialDay.Success
                ? MatchesSpecialDay(specialDay, day)
                : days.Contains(day.Day) && weekdays.Contains(WeekdayOf(day));
            if (isRunDay) yield return day;
        }
    }

    // In cron syntax, L means "last", W means "nearest weekday", and 6#3 means the third Friday of the month.
    private bool MatchesSpecialDay(Match match, DateTime day)
    {
        var dayNumber = Number(match.Groups["given"].Value);
        var count = Number(match.Groups["count"].Value);
        var lastDay = DateTime.DaysInMonth(day.Year, day.Month);

        if (IgnoresDay)
        {
            // In the weekday field, L alone means Saturday.
            if (dayNumber == 0) return WeekdayOf(day) == Weekdays.Length;
            if (WeekdayOf(day) != dayNumber) return false;

            var weekOfMonth = (day.Day + 6) / 7;
            var isLastWeek = day.Day + 7 > lastDay;
            return count > 0 ? weekOfMonth == count : isLastWeek;
        }

        var targetDay = dayNumber > 0 ? dayNumber : lastDay - count;
        if (!match.Value.EndsWith('W') || targetDay > lastDay) return day.Day == targetDay;

        var nearestWorkday = Enumerable.Range(1, lastDay)
            .Where(each => day.AddDays(each - day.Day).DayOfWeek is not (DayOfWeek.Saturday or DayOfWeek.Sunday))
            .MinBy(each => Math.Abs(each - targetDay));
        return day.Day == nearestWorkday;
    }

    private static int WeekdayOf(DateTime day) => (int)day.DayOfWeek + 1;

    private SortedSet<int> Values(int field)
    {
        var (_, min, max) = Fields[field];
        var size = max - min + 1;

        var values = new SortedSet<int>();
        foreach (var range in Parts(field).Select(part => RangePattern().Match(part)).Where(range => range.Success))
        {
            var ends = range.Groups["end"].Captures.Select(end => Number(end.Value)).ToList();
            var step = range.Groups["step"];
            var isOpenEnded = ends.Count == 0 || (ends.Count == 1 && step.Success);
            var first = ends.Count > 0 ? ends[0] : min;
            var last = isOpenEnded ? max : ends[^1];

            // A range such as FRI-MON wraps around.
            if (last < first) last += size;

            var increment = Math.Max(1, Number(step.Value));
            for (var value = first; value <= last; value += increment) values.Add(value > max ? value - size : value);
        }

        return values;
    }

    /// <summary>Splits a field at its commas, and replaces month and weekday names with numbers.</summary>
    private string[] Parts(int field)
    {
        var names = field switch { Month => Months, Weekday => Weekdays, _ => [] };

        var fieldText = _fields[field];
        foreach (var (index, name) in names.Index())
            fieldText = fieldText.Replace(name, $"{index + 1}", StringComparison.Ordinal);

        return fieldText.Split(',');
    }

    private static int Number(string digits) =>
        digits.Length == 0 ? 0 : int.Parse(digits, CultureInfo.InvariantCulture);

    [GeneratedRegex(@"\A([*?]?|(?<end>[0-9]{1,4})(-(?<end>[0-9]{1,4}))?)(/(?<step>[0-9]{1,4}))?\z")]
    private static partial Regex RangePattern();

    [GeneratedRegex(@"\A(L(-(?<count>[0-9]{1,2}))?W?|(?<given>[0-9]{1,2})(L|W|#(?<count>[1-5])))\z")]
    private static partial Regex SpecialDayPattern();
}
