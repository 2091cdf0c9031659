using Quorum.Foundation;

namespace Quorum.Rollout.Driving;

/// <summary>
/// The period after a confirmed heartbeat during which no other run can take the lock. It uses this machine's wall clock, because a
/// monotonic clock stops while the machine is suspended.
/// </summary>
internal sealed class LockLease(DateTimeOffset renewedAt, LockPolicy policy, IClock clock)
{
    /// <summary>
    /// The fraction of the lock's lifetime during which the lock holder may send requests. The rest is a margin for network latency and
    /// clock skew.
    /// </summary>
    private const double UsableFraction = 0.75;

    /// <summary>
    /// The lock's renewal is overdue after this many heartbeat intervals. The extra half interval gives a heartbeat request time to finish.
    /// </summary>
    private const double OverdueAfterHeartbeats = 1.5;

    public bool IsRenewalOverdue => Age > policy.HeartbeatEvery * OverdueAfterHeartbeats;

    /// <summary>
    /// The time since the lock was last renewed. It is an absolute value, because a clock that was set back would give a negative age,
    /// which would look like a recent renewal.
    /// </summary>
    private TimeSpan Age => (clock.Now - renewedAt).Duration();

    /// <exception cref="TransientPortException">The last heartbeat is too old to guarantee that this run still holds the lock.</exception>
    public void ThrowIfStale()
    {
        var age = Age;
        if (age <= policy.Expiry * UsableFraction) return;

        throw new TransientPortException(
            $"Quorum held back its next request, because this run may have lost the cluster's lock "
                + $"(last renewed {age.TotalSeconds:0} s ago; the lock expires after {policy.Expiry.TotalSeconds:0} s)");
    }
}
