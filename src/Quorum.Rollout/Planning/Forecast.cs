using Quorum.Foundation;
using Quorum.Rollout.Observing;

namespace Quorum.Rollout.Planning;

/// <summary>How long sets took from their choice to their recovery: those that hold data, and all others.</summary>
/// <param name="Data">Number of sets measured.</param>
/// <param name="DataTime">All of them together.</param>
internal readonly record struct RollPace(int Data, TimeSpan DataTime, int Others, TimeSpan OtherTime)
{
    public bool IsKnown => Data + Others > 0;

    public RollPace With(bool holdsData, TimeSpan took) => holdsData
        ? this with { Data = Data + 1, DataTime = DataTime + took }
        : this with { Others = Others + 1, OtherTime = OtherTime + took };

    /// <summary>Mean time of a set; null when none of its kind was measured.</summary>
    public TimeSpan? Mean(bool holdsData)
    {
        var (sets, time) = holdsData ? (Data, DataTime) : (Others, OtherTime);
        return sets > 0 ? time / sets : null;
    }
}

internal enum ForecastSource { Assumed, LastRoll, ThisRoll }

/// <param name="Left">Until the roll's end, if nothing stands in the way.</param>
internal sealed record RollForecast(
    TimeSpan Left,
    int DataSets,
    TimeSpan PerDataSet,
    int OtherSets,
    TimeSpan PerOtherSet,
    ForecastSource Source)
{
    public string Short => Left < TimeSpan.FromMinutes(2)
        ? $"about {Math.Max(10, Math.Ceiling(Left.TotalSeconds / 10) * 10):0} s"
        : $"about {Math.Ceiling(Left.TotalMinutes):0} min";

    public override string ToString()
    {
        var parts = new List<string>(3);
        if (DataSets > 0) parts.Add($"{Words.Count(DataSets, PlannedAction.Restart)} of data nodes × {Words.RoundedDuration(PerDataSet)}");
        if (OtherSets > 0)
            parts.Add($"{Words.Count(OtherSets, PlannedAction.Restart)} of nodes without data × {Words.RoundedDuration(PerOtherSet)}");
        var source = Source switch
        {
            ForecastSource.ThisRoll => "measured in this roll",
            ForecastSource.LastRoll => "measured in the last roll",
            _ => "a default estimate, nothing is measured yet",
        };
        return $"{Short}: {string.Join(" + ", parts)} ({source})";
    }
}

/// <summary>The remaining time of a roll, from what its own sets took so far. Pure.</summary>
internal static class Forecast
{
    /// <param name="steps">What is still to be done, without the set that is down now.</param>
    /// <returns>Null when nothing is left to be restarted.</returns>
    public static RollForecast? Of(IReadOnlyList<PlannedStep> steps, Observation observation, Goal goal, Policy policy)
    {
        var (record, openedAt) = (observation.Record, observation.Memory.OpenedAt);
        var restarts = steps.Where(step => step.What != PlannedAction.Create).ToList();
        var data = restarts.Count(step => step.HoldsData);
        var others = restarts.Count - data;
        var (perData, dataFrom) = Pace(record, true, policy.AssumedWithData);
        var (perOther, otherFrom) = Pace(record, false, policy.AssumedWithout);
        var left = data * perData + others * perOther;
        var isUnderWay = !record.OpenSet.IsEmpty
            && openedAt > DateTimeOffset.MinValue
            && !steps.Any(step => step.Slots.Contains(goal.Slots[record.OpenSet.First].Name));
        if (!isUnderWay && restarts.Count == 0) return null;
        if (isUnderWay)
        {
            var restOfOpenSet = (record.OpenSet.Overlaps(goal.Data) ? perData : perOther) - (observation.At - openedAt);
            if (restOfOpenSet > TimeSpan.Zero) left += restOfOpenSet;
        }
        return new RollForecast(left, data, perData, others, perOther, data > 0 ? dataFrom : otherFrom);
    }

    private static (TimeSpan Time, ForecastSource Source) Pace(RollRecord record, bool holdsData, TimeSpan assumed)
    {
        if (record.Pace.Mean(holdsData) is { } own) return (own, ForecastSource.ThisRoll);
        if (record.LastPace.Mean(holdsData) is { } last) return (last, ForecastSource.LastRoll);
        return (assumed, ForecastSource.Assumed);
    }
}
