namespace Quorum.Foundation;

/// <summary>Reports the progress of a long copy, and estimates the remaining time from the rate so far.</summary>
internal sealed class CopyMeter(IClock clock)
{
    private (DateTimeOffset At, long Copied)? _firstSample;

    public StageProgress Describe(StageProgress step, long copied, long total)
    {
        // A lower byte count means that the copy has restarted.
        if (_firstSample is not { } first || copied < first.Copied) _firstSample = first = (clock.Now, copied);

        var copiedSinceFirst = copied - first.Copied;
        var secondsLeft = copiedSinceFirst > 0 ? (clock.Now - first.At).TotalSeconds * (total - copied) / copiedSinceFirst : 0;
        return step with
        {
            Fraction = total > 0 ? Math.Min(1, (double)copied / total) : step.Fraction,
            Detail = Words.List(new[] { step.Detail, $"{Words.Size(copied)} of {Words.Size(total)}" }.OfType<string>()),
            Left = secondsLeft >= 1 ? $"about {Words.RoundedSeconds(secondsLeft)} left" : null,
        };
    }
}
