using System.Globalization;
using System.Text.RegularExpressions;
using Quartz;

namespace Quorum.Base.Input.Values;

/// <summary>The schedule of a snapshot policy: a cron expression that begins with the seconds, in UTC, or a time span.</summary>
/// <remarks>Elasticsearch's parser is an old fork of Quartz's. It ignores some text that Quartz now refuses, so that text is cut.</remarks>
internal sealed partial class Cron(string text)
{
    private const int Day = 3, Month = 4, Weekday = 5, Year = 6;
    private const int SampledRuns = 170, LastSampledYear = 9000;
    private const double MaxIntervalMilliseconds = 99_999 * 86_400_000.0;

    public static readonly Version FirstVersionWithIntervals = new(8, 16);

    private static readonly (string Name, int MaxStep)[] Fields =
        [("second", 59), ("minute", 59), ("hour", 23), ("day", 31), ("month", 12), ("weekday", 7), ("year", 9999)];

    private readonly string[] _fields = text.ToUpperInvariant().Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Any text after the year field, such as a time zone. Elasticsearch ignores this text.</summary>
    public string IgnoredSuffix => string.Join(' ', _fields.Skip(Fields.Length));

    /// <summary>The interval if the schedule is a time span such as <c>6h</c>, or null otherwise.</summary>
    public TimeSpan? Interval =>
        EsValue.Milliseconds(text) is { } length and >= 1 and <= MaxIntervalMilliseconds ? TimeSpan.FromMilliseconds(length) : null;

    /// <summary>Why Elasticsearch refuses the schedule, or null if no reason is known.</summary>
    public string? Problem
    {
        get
        {
            if (Interval is not null) return null;
            if (_fields.Length <= Weekday) return $"has {_fields.Length} of the 6 fields: second, minute, hour, day, month, weekday";
            if ((CutFields[Day] == "?") == (CutFields[Weekday] == "?")) return "must have ? in exactly one of the fields day and weekday";

            var wrong = Enumerable.Range(0, CutFields.Length).FirstOrDefault(index => !IsValid(index), -1);
            return wrong < 0 ? null : $"has the {Fields[wrong].Name} {_fields[wrong]}, which Elasticsearch does not accept";
        }
    }

    /// <summary>The shortest of the <see cref="Intervals"/>, or null if there are not two runs.</summary>
    public TimeSpan? ShortestInterval => Intervals.Cast<TimeSpan?>().Min();

    /// <summary>The times between the first runs of a year. There are enough of them to span a week of hourly runs.</summary>
    public IEnumerable<TimeSpan> Intervals
    {
        get
        {
            var run = Next(new(2029, 12, 31, 23, 59, 59, TimeSpan.Zero));
            for (var count = 0; count < SampledRuns && run is { Year: < LastSampledYear } last && Next(last) is { } next; count++)
            {
                yield return next - last;
                run = next;
            }
        }
    }

    private string[] CutFields => field ??= [.. _fields.Take(Fields.Length).Select(Cut)];

    /// <returns>Null if the schedule is invalid, or never runs again.</returns>
    public DateTimeOffset? Next(DateTimeOffset after)
    {
        if (Interval is { } interval) return after + interval;
        if (Problem is not null) return null;

        var years = CronYears.Parse(CutFields.ElementAtOrDefault(Year) ?? "*")!;
        var expression = string.Join(' ', [.. CutFields[..Year], string.Join(',', years)]);
        if (years.Length == 0 || !CronExpression.TryParse(expression, out _)) return null;

        return new CronExpression(expression, TimeZoneInfo.Utc).GetNextValidTimeAfter(after);
    }

    /// <summary>Tries one field in an otherwise valid expression, so that the error can name the field.</summary>
    private bool IsValid(int index)
    {
        if (!FieldPattern().IsMatch($"{Fields[index].Name} {CutFields[index]}")) return false;
        if (index == Year) return CronYears.Parse(CutFields[Year]) is not null;

        string[] trial = ["0", "0", "0", "*", "*", "*"];
        trial[index] = index == Weekday ? NthWeekdayPattern().Replace(CutFields[index], "1", count: 1) : CutFields[index];
        trial[index == Weekday ? Day : Weekday] = "?";
        if (CutFields[index].Contains('?')) return CutFields[index] == "?" && index is Day or Weekday;

        return CronExpression.TryParse(string.Join(' ', trial), out _);
    }

    private static string Cut(string items, int index)
    {
        var cut = ZeroStepPattern().Replace(CutItems(items, index), "*");
        return index switch
        {
            // A month has no last or nth one, and a weekday has no offset from the last.
            Month => Regex.Replace(cut, "(?<=[A-Z]{3})[L#][^,]*", ""),
            Weekday => Regex.Replace(cut, "^L(-[0-9]{1,2})?W?$", "L"),
            _ => cut,
        };
    }

    // A step that is zero or too long for its field, as in 0/60, leaves only the first value. No year comes after 9999.
    private static string CutItems(string items, int index) =>
        ItemPattern().Replace(Regex.Replace(items, "[1-9][0-9]{4,}", "9999"), item =>
        {
            var hasStep = int.TryParse(item.Groups["step"].Value, CultureInfo.InvariantCulture, out var step);
            return item.Groups[hasStep && (step == 0 || step > Fields[index].MaxStep) ? "first" : "read"].Value;
        });

    // Matches an item of a list. Elasticsearch reads only its start, such as MON in MONDAY.
    [GeneratedRegex("""
        (?<=^|,)(?<read>[A-Z]{3}(-[A-Z]{3}|\#[^,]*|L)? | \? | \*(?!/)
        | (?>(?<first>(?>[0-9]+))([LW]|\#[^,]*|-[0-9]+(/(?<step>[0-9]+)|(?![/0-9]))|/(?<step>[0-9]{2,}|[0-9](?=,|$))|(?![-/0-9]))))[^,]*
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex ItemPattern();

    // Matches a field's name and its items. Quartz accepts more, such as L for the hour, and then searches for ever.
    [GeneratedRegex("""
        \A((week)?day[ ]L(-[0-9]{1,2})?W? | \w+[ ],*((\? | ([0-9]+(-[0-9]+)?|\*)(/[0-9]+)? | /[0-9]+ | [0-9]+(L|W|\#[1-5])
        | (?!L)[A-Z]{3}(-[A-Z]{3}|\#[0-9]*|L)?)(,+|\z))+)\z
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex FieldPattern();

    // Matches */0 and /0, which Elasticsearch reads as every value.
    [GeneratedRegex(@"(?<=^|,)\*?/0+(?=,|$)")]
    private static partial Regex ZeroStepPattern();

    // Matches an item such as FRI#2. Unlike Quartz, Elasticsearch accepts one of them in a list, or for a day that does not exist.
    [GeneratedRegex("([0-9]+|SUN|MON|TUE|WED|THU|FRI|SAT)#[1-5](?=,|$)")]
    private static partial Regex NthWeekdayPattern();
}
