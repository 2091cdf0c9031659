using Quorum.Base.Input.Values;
using Quorum.Foundation;

namespace Quorum.Features.Declarations;

/// <summary>Says in a plan how often a snapshot policy runs, because its schedule, unlike a crontab's, begins with the seconds.</summary>
internal static class SnapshotFrequency
{
    /// <returns>An indented line, or none for another kind of definition.</returns>
    public static IEnumerable<string> LinesFor(Definition? definition)
    {
        if (definition?.Id.Kind != Kind.Slm) return [];

        var intervals = new Cron($"{definition.Body["schedule"]}").Intervals.Order().Select(Describe).Distinct().ToList();
        return intervals is [] ? [] : [$"    it runs every {intervals[0]}{(intervals.Count > 1 ? $" to {intervals[^1]}" : "")}"];
    }

    private static string Describe(TimeSpan interval) =>
        double.IsInteger(interval.TotalDays) ? Words.Count(interval.Days, "day") : Words.RoundedDuration(interval);
}
