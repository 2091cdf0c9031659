using System.Collections.Concurrent;
using Quorum.Foundation;

namespace Quorum.Clients.Aws.Pacing;

/// <summary>
/// Paces and repeats all calls to AWS. A rate limit is for the whole account, and others use a part of it. So no call waits until AWS
/// has throttled one of its kind. Then their pace halves, and it recovers with each answer.
/// </summary>
internal sealed class AwsPace
{
    private const int RepeatsAfterThrottling = 15, RepeatsAfterFailures = 3;
    private const double Recovery = 0.97;

    private static readonly TimeSpan FirstGap = TimeSpan.FromMilliseconds(50), LongestGap = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(200), LongestPause = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<string, Lane> _lanes = new();

    private static IClock Clock => Wire.Clock;

    /// <param name="repeats">How often the call has been repeated so far.</param>
    public static bool MayRepeat(int repeats, bool wasThrottled) =>
        repeats < (wasThrottled ? RepeatsAfterThrottling : RepeatsAfterFailures);

    /// <summary>Waits before a call is repeated.</summary>
    /// <param name="repeat">The first is number 1.</param>
    public static Task PauseAsync(int repeat, CancellationToken cancellation) =>
        Clock.Delay(FirstPause * Math.Min(Math.Pow(2, repeat - 1), LongestPause / FirstPause), cancellation);

    /// <summary>Waits for the turn of one attempt.</summary>
    /// <param name="kind">The service and the operation.</param>
    /// <returns>Is told whether AWS has throttled the attempt.</returns>
    public async ValueTask<Action<bool>> TurnAsync(string kind, CancellationToken cancellation)
    {
        var lane = _lanes.GetOrAdd(kind, _ => new());
        var (wait, slowdowns) = lane.Reserve();
        if (wait > TimeSpan.Zero) await Clock.Delay(wait, cancellation);

        return wasThrottled => lane.Note(wasThrottled, slowdowns);
    }

    private sealed class Lane
    {
        private readonly Lock _lock = new();
        private TimeSpan _gap;
        private DateTimeOffset _next;
        private int _slowdowns;

        public (TimeSpan Wait, int Slowdowns) Reserve()
        {
            lock (_lock)
            {
                if (_gap == TimeSpan.Zero) return (TimeSpan.Zero, _slowdowns);

                var now = Clock.Now;
                var turn = _next > now ? _next : now;
                _next = turn + _gap;
                return (turn - now, _slowdowns);
            }
        }

        /// <param name="slowdowns">Their number when the attempt got its turn. Attempts that went together slow the lane only once.</param>
        public void Note(bool wasThrottled, int slowdowns)
        {
            lock (_lock)
            {
                if (!wasThrottled)
                {
                    _gap = _gap < FirstGap / 4 ? TimeSpan.Zero : _gap * Recovery;
                }
                else if (slowdowns == _slowdowns)
                {
                    _slowdowns++;
                    _gap = TimeSpan.FromTicks(Math.Clamp(2 * _gap.Ticks, FirstGap.Ticks, LongestGap.Ticks));
                }
            }
        }
    }
}
