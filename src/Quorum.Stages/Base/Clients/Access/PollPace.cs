namespace Quorum.Base.Clients.Access;

/// <summary>
/// Decides when to ask whether a command has ended. Commands take about as long as the ones before (a second or two on AWS): the first look
/// comes shortly before that time, the next ones soon after, and later ones less and less often.
/// </summary>
internal sealed class PollPace
{
    private const double FirstPart = 0.75, NextPart = 0.1, Growth = 1.5, WeightOfLess = 0.5, WeightOfMore = 0.1, Most = 2;
    private static readonly TimeSpan Shortest = TimeSpan.FromMilliseconds(50), Longest = TimeSpan.FromSeconds(2);
    private readonly Lock _lock = new();
    private TimeSpan _usual;

    /// <summary>How long recent commands took; zero before the first.</summary>
    internal TimeSpan Usual
    {
        get
        {
            lock (_lock) return _usual;
        }
    }

    /// <summary>Time from sending to the first look.</summary>
    internal TimeSpan First => Within(Usual * FirstPart);

    /// <summary>Time from one look to the next.</summary>
    /// <param name="looks">Number of looks so far, from 1.</param>
    internal TimeSpan Next(int looks) =>
        Within(Math.Max(Shortest.TotalMilliseconds, Usual.TotalMilliseconds * NextPart) * Math.Pow(Growth, looks - 1));

    /// <summary>Records how long a command took, from sending to the look that saw its end.</summary>
    internal void Took(TimeSpan time)
    {
        lock (_lock)
        {
            // A command that waited for the cluster says little about the others.
            var counted = _usual == TimeSpan.Zero || time < _usual * Most ? time : _usual * Most;
            _usual = _usual == TimeSpan.Zero ? counted : _usual + ((counted - _usual) * (counted < _usual ? WeightOfLess : WeightOfMore));
        }
    }

    private static TimeSpan Within(TimeSpan pause) => pause < Shortest ? Shortest : pause > Longest ? Longest : pause;

    private static TimeSpan Within(double milliseconds) =>
        milliseconds > Longest.TotalMilliseconds ? Longest : TimeSpan.FromMilliseconds(milliseconds);
}
