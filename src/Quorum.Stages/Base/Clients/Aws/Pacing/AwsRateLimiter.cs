using System.Collections.Concurrent;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Aws.Pacing;

/// <summary>
/// Paces and retries all calls to AWS. Other tools share the account's rate limits, so the available rate is unknown. Calls are therefore
/// not delayed until AWS throttles an operation. The rate of that operation is then halved, and recovers with each response that is not
/// throttled.
/// </summary>
internal sealed class AwsRateLimiter(IClock clock)
{
    private const int RetriesAfterThrottling = 15, RetriesAfterFailures = 3;
    private const double RecoveryFactor = 0.97;

    private static readonly TimeSpan InitialInterval = TimeSpan.FromMilliseconds(50), MaxInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(200), LongestPause = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<string, OperationLimiter> _limiters = new();

    public IClock Clock => clock;

    /// <param name="retriesSoFar">How often the call has been repeated so far.</param>
    public static bool MayRetry(int retriesSoFar, bool wasThrottled) =>
        retriesSoFar < (wasThrottled ? RetriesAfterThrottling : RetriesAfterFailures);

    /// <summary>Waits before a call is repeated.</summary>
    /// <param name="retryNumber">The number of the retry, starting at 1.</param>
    public Task WaitBeforeRetryAsync(int retryNumber, CancellationToken cancellation) =>
        Clock.Delay(FirstPause * Math.Min(Math.Pow(2, retryNumber - 1), LongestPause / FirstPause), cancellation);

    /// <summary>Waits until the rate limit allows another attempt.</summary>
    /// <param name="operationKey">The service and the operation.</param>
    /// <returns>A callback with which the caller reports whether AWS throttled the attempt.</returns>
    public async ValueTask<Action<bool>> WaitForPermitAsync(string operationKey, CancellationToken cancellation)
    {
        var limiter = _limiters.GetOrAdd(operationKey, _ => new());
        var (wait, slowdownsWhenScheduled) = limiter.Reserve(Clock.Now);
        if (wait > TimeSpan.Zero) await Clock.Delay(wait, cancellation);

        return wasThrottled => limiter.RecordAttempt(wasThrottled, slowdownsWhenScheduled);
    }

    private sealed class OperationLimiter
    {
        private readonly Lock _lock = new();
        private TimeSpan _interval;
        private DateTimeOffset _nextSendAt;
        private int _slowdowns;

        public (TimeSpan Wait, int Slowdowns) Reserve(DateTimeOffset now)
        {
            lock (_lock)
            {
                if (_interval == TimeSpan.Zero) return (TimeSpan.Zero, _slowdowns);

                var sendAt = _nextSendAt > now ? _nextSendAt : now;
                _nextSendAt = sendAt + _interval;
                return (sendAt - now, _slowdowns);
            }
        }

        /// <summary>
        /// Adjusts the request rate after an attempt. If AWS throttles several concurrent attempts, the rate is halved only once.
        /// </summary>
        /// <param name="slowdownsWhenScheduled">The number of times that the rate had been halved when this attempt was scheduled.</param>
        public void RecordAttempt(bool wasThrottled, int slowdownsWhenScheduled)
        {
            lock (_lock)
            {
                if (!wasThrottled)
                {
                    _interval = _interval < InitialInterval / 4 ? TimeSpan.Zero : _interval * RecoveryFactor;
                }
                else if (slowdownsWhenScheduled == _slowdowns)
                {
                    _slowdowns++;
                    _interval = TimeSpan.FromTicks(Math.Clamp(2 * _interval.Ticks, InitialInterval.Ticks, MaxInterval.Ticks));
                }
            }
        }
    }
}
