using Quorum.Foundation;

namespace Quorum.Rollout.Driving;

/// <summary>The cluster's lock. Whoever changes its infrastructure or its slots holds it.</summary>
internal sealed class RollLock(IRollStore store, LockOwner owner, IClock clock, Policy policy, IRollEvents events)
{
    private const string AcquireRemedy = "if access was denied, check your permissions (ssm:*Parameter); otherwise wait, and run again";

    private DateTimeOffset _lastHeartbeat;
    private LockLease? _lease;

    /// <summary>Gets the other holder when a heartbeat during some work finds one.</summary>
    internal Action<string>? OnLost { get; init; }

    /// <summary>Gets the other holder when the lock is first found taken, before the wait for its next heartbeat.</summary>
    internal Action<string>? OnWaiting { get; init; }

    /// <summary>The last heartbeats have failed, so the lock may have expired.</summary>
    internal bool IsInDoubt => _lease is { IsRenewalOverdue: true };

    /// <inheritdoc cref="LockAnswer.FormerHolderEnded"/>
    internal DateTimeOffset? FormerHolderEndedAt { get; private set; }

    /// <exception cref="RollLockedException">Somebody who is alive holds it.</exception>
    public async ValueTask TakeAsync(string clusterName, CancellationToken cancellation)
    {
        if (owner.IsLent) return;
        DateTimeOffset? firstHeartbeat = null;
        var startedAt = clock.Now;
        var errors = 0;
        var subject = $"the lock of {clusterName}, which expires {Durations.Text(policy.Lock.Expiry)} after its holder's last heartbeat";
        await foreach (var _ in new Wait(subject, Wait.NoTimeout, policy.Lock.HeartbeatEvery / 4, clock).PollsAsync(cancellation))
        {
            try
            {
                var now = clock.Now;
                // A cancelled call may still take the lock, and nobody would then free it.
                var answer = await store.AcquireAsync(owner, now, policy.Lock.Expiry, CancellationToken.None);
                if (answer.Held)
                {
                    FormerHolderEndedAt = answer.FormerHolderEnded;
                    _lastHeartbeat = now;
                    _lease = new(now, policy.Lock, clock);
                    return;
                }
                // A holder whose heartbeat moves while we watch is alive; another one is waited out.
                // An earlier heartbeat proves nothing, because the store may be showing the last writes of a finished run late.
                var isHolderAlive = answer.Heartbeat > firstHeartbeat && answer.Heartbeat > startedAt;
                if (isHolderAlive) throw new RollLockedException(clusterName, answer, now - answer.Heartbeat);
                if (firstHeartbeat is null) OnWaiting?.Invoke(answer.Holder);
                firstHeartbeat ??= answer.Heartbeat;
            }
            catch (TransientPortException failure)
            {
                events.Troubled(clock.Now, failure.Message);
                if (++errors > policy.MaxErrorsInARow)
                    throw new StageException($"the cluster's lock cannot be taken: {failure.Message}", AcquireRemedy, failure);
            }
            catch (RefusedPortException refusal)
            {
                throw new StageException($"the cluster's lock cannot be taken: {refusal.Message}", AcquireRemedy, refusal);
            }
        }
    }

    /// <param name="now">False: asks only when a heartbeat is due.</param>
    /// <returns>Who holds the lock instead of us; null while it is ours.</returns>
    public async ValueTask<string?> FindOtherHolderAsync(bool now)
    {
        if (!now && clock.Now - _lastHeartbeat < policy.Lock.HeartbeatEvery) return null;
        LockAnswer answer;
        DateTimeOffset sentAt;
        do
        {
            sentAt = clock.Now;
            _lastHeartbeat = sentAt;
            answer = await store.HeartbeatAsync(owner, sentAt, CancellationToken.None);
            // A process that stood still after the question has an answer that is no longer true.
        } while (answer.Held && clock.Now - sentAt > policy.Lock.Expiry / 2);
        _lease = answer.Held ? new(sentAt, policy.Lock, clock) : null;
        return answer.Held ? null : answer.Holder;
    }

    /// <summary>Returns the lease within which a call may be sent. An overdue heartbeat is made up for first.</summary>
    /// <exception cref="TransientPortException">Another run has the lock.</exception>
    internal async ValueTask<LockLease> EnsureLeaseAsync()
    {
        var lease = _lease;
        if (lease is { IsRenewalOverdue: false }) return lease;

        var holder = await FindOtherHolderAsync(now: true);
        if (holder is not null) OnLost?.Invoke(holder);

        return _lease ?? throw new TransientPortException($"Quorum did not send a request, because {holder} has the lock on the cluster");
    }

    /// <summary>Keeps the lock while something else than the roll is at work.</summary>
    public async Task KeepDuringAsync(Task work)
    {
        while (!work.IsCompleted)
        {
            await Task.WhenAny(work, clock.Delay(policy.Lock.HeartbeatEvery, CancellationToken.None));
            try
            {
                if (await FindOtherHolderAsync(now: true) is { } holder) OnLost?.Invoke(holder);
            }
            catch (Exception failure) when (failure.IsPortFailure)
            {
                events.Troubled(clock.Now, failure.Message);
            }
        }
        await work;
    }

    public async ValueTask ReleaseAsync()
    {
        try
        {
            if (!owner.IsLent) await store.ReleaseAsync(owner, CancellationToken.None);
        }
        catch (Exception failure) when (failure.IsPortFailure)
        {
            // The lock expires by itself.
            events.Troubled(clock.Now, failure.Message);
        }
    }
}
