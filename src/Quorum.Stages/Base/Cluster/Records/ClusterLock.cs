using Quorum.Base.Clients.Local;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Running;
using Quorum.Foundation;
using Quorum.Rollout.Driving;

namespace Quorum.Base.Cluster.Records;

/// <summary>Holds the cluster lock for a run. Calls can be nested, and only the outermost call acquires and releases the lock.</summary>
internal sealed class ClusterLock(StageContext context) : IAsyncDisposable
{
    private readonly LockOwner _owner = new(
        $"{OwnerName} on {Environment.MachineName} (process {Environment.ProcessId})", $"{Guid.NewGuid():n}");

    private readonly CancellationTokenSource _lockLost = new();
    private (RollLock Lock, TaskCompletionSource ReleaseSignal, Task Heartbeats) _heldLock;
    private int _holdCount;

    /// <summary>
    /// Lets a roll use the cluster lock that the current command already holds. With this identity, the roll only checks that the lock is
    /// still held, and leaves acquiring and releasing it to the command.
    /// </summary>
    public LockOwner BorrowingOwner
    {
        get
        {
            if (_holdCount <= 0) throw new InvalidOperationException("Nobody holds the lock.");

            return _owner with { IsLent = true };
        }
    }

    /// <summary>A token that is cancelled if this run misses its heartbeats and another run takes over the lock.</summary>
    public CancellationToken LockLostToken => _lockLost.Token;

    public bool IsHeld => _holdCount > 0;

    /// <summary>The name of the run that took over the lock, or null if this run has not lost it.</summary>
    public string? LostTo { get; private set; }

    private static string OwnerName
    {
        get
        {
            var run = RunEnvironment.Get("GITHUB_RUN_ID");
            return string.IsNullOrEmpty(run) ? Environment.UserName : $"GitHub run {run}";
        }
    }

    /// <returns>An object that releases the hold when it is disposed.</returns>
    /// <exception cref="RollLockedException">Another run holds the lock.</exception>
    public async Task<IAsyncDisposable> HoldAsync(CancellationToken cancellation)
    {
        if (_holdCount == 0) await AcquireAsync(cancellation);

        _holdCount++;
        return this;
    }

    /// <summary>
    /// Verifies that this run still holds the cluster lock. Call this method before stopping a node without using ECS or EC2. Quorum's ECS
    /// and EC2 clients already do this check themselves.
    /// </summary>
    /// <exception cref="TransientPortException">Another run may have taken over the lock.</exception>
    public async Task RequireLeaseAsync()
    {
        var lease = await _heldLock.Lock.EnsureLeaseAsync();
        lease.ThrowIfStale();
    }

    public async ValueTask DisposeAsync()
    {
        _holdCount--;
        if (_holdCount > 0) return;

        context.Aws.GetLockCheck = null;
        _heldLock.ReleaseSignal.SetResult();
        await _heldLock.Heartbeats;
        await _heldLock.Lock.ReleaseAsync();
    }

    private async Task AcquireAsync(CancellationToken cancellation)
    {
        var policy = RollPolicies.For(context.Settings);
        var rollLock = new RollLock(context.Store, _owner, context.PlainClock, policy, new SessionWatch(context))
        {
            OnLost = OnLockLost,
            OnWaiting = holder => context.Say(
                $"Waiting for the lock that {holder} holds. "
                    + $"If that run has died, the lock expires within {Durations.Text(policy.Lock.Expiry)}."),
        };
        await rollLock.TakeAsync(context.Settings.ClusterName, cancellation);

        var releaseSignal = new TaskCompletionSource();
        _heldLock = (rollLock, releaseSignal, rollLock.KeepDuringAsync(releaseSignal.Task));
        context.Aws.GetLockCheck = GetLeaseCheckAsync;
        await AwaitHandoverAsync(rollLock.FormerHolderEndedAt);

        // Discard cached values, because the previous lock holder may have changed anything.
        context.Facts.Discard();
    }

    private async Task AwaitHandoverAsync(DateTimeOffset? formerHolderEndedAt)
    {
        var mayBeStale = !context.Settings.OnThisMachine || LocalMachine.Current.HasStaleReads;
        var isRecent = context.PlainClock.Now - formerHolderEndedAt < RecordStore.MaxLag;
        if (!mayBeStale || !isRecent) return;

        context.Say($"The previous run has just ended. Waiting {Durations.Text(RecordStore.MaxLag)}, so that SSM shows its last changes.");

        // The wait cannot be cancelled, because the caller could not release the lock yet.
        await RecordStore.WaitForOtherRuns(context.PlainClock).PollsAsync(CancellationToken.None).LastAsync();
    }

    private async Task<Action?> GetLeaseCheckAsync()
    {
        var lease = await _heldLock.Lock.EnsureLeaseAsync();
        return lease.ThrowIfStale;
    }

    private void OnLockLost(string holder)
    {
        LostTo = holder;
        _ = _lockLost.CancelAsync();
    }

    /// <summary>
    /// Warns once when a heartbeat finds the session expired. Pulumi's provider would retry for up to an hour in silence.
    /// </summary>
    private sealed class SessionWatch(StageContext context) : IRollEvents
    {
        private bool _hasWarned;

        public void Troubled(DateTimeOffset at, string what)
        {
            if (_hasWarned || !context.Lock.IsHeld || !MissingAccess.QuotesEndedSession(what)) return;

            _hasWarned = true;
            context.Say(
                "Warning: the AWS session has expired, so this run cannot finish its work. It is safe to stop it with Ctrl+C, "
                    + $"twice if it keeps waiting. Then log in again, and run {Advice.Rerun}");
        }
    }
}
