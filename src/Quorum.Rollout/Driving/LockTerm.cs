using Quorum.Foundation;

namespace Quorum.Rollout.Driving;

/// <summary>
/// The time after a confirmed heartbeat in which no other run can have the lock. It goes by the time of day, as the
/// other runs do: a monotonic clock stands still while the machine is suspended.
/// </summary>
internal sealed class LockTerm(DateTimeOffset renewedAt, LockPolicy policy, IClock clock)
{
    /// <summary>The rest of the lock's life is for a call's way to AWS, and for clocks that differ.</summary>
    private const double UsedShare = 0.75;

    /// <summary>A heartbeat that is merely under way is not overdue.</summary>
    private const double OverdueAfterBeats = 1.5;

    public bool IsRenewalOverdue => Age > policy.HeartbeatEvery * OverdueAfterBeats;

    /// <summary>A clock that was set back tells nothing about the age, so that counts as old too.</summary>
    private TimeSpan Age => (clock.Now - renewedAt).Duration();

    /// <exception cref="TransientPortException">The term has ended.</exception>
    public void Require()
    {
        var age = Age;
        if (age <= policy.Expiry * UsedShare) return;

        throw new TransientPortException(
            $"a call was not sent, because this run last confirmed its lock {age.TotalSeconds:0} s before");
    }
}
