using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Roll;
using Quorum.Rollout;

namespace Quorum.Cluster.Records;

/// <summary>
/// The cluster's lock as one run holds it. Holds may nest: the first takes the lock, and the end of the last frees it.
/// </summary>
internal sealed class ClusterLock(StageContext context) : IAsyncDisposable
{
    private readonly LockOwner _owner = new(
        $"{Who} on {Environment.MachineName} (process {Environment.ProcessId})", $"{Guid.NewGuid():n}");

    private readonly CancellationTokenSource _lost = new();
    private (RollLock Lock, TaskCompletionSource End, Task Heartbeats) _held;
    private int _holds;

    /// <summary>
    /// The owner for the drivers of a roll. They check that the lock is still ours, and neither take nor free it.
    /// </summary>
    public LockOwner Lent
    {
        get
        {
            if (_holds <= 0) throw new InvalidOperationException("Nobody holds the lock.");

            return _owner with { IsLent = true };
        }
    }

    /// <summary>
    /// Is cancelled when another run takes the lock, because this one sent no heartbeat for too long.
    /// </summary>
    public CancellationToken Lost => _lost.Token;

    public bool IsHeld => _holds > 0;

    /// <summary>Names the run that has taken the lock. It is null while the lock is ours.</summary>
    public string? LostTo { get; private set; }

    private static string Who
    {
        get
        {
            var run = Environment.GetEnvironmentVariable("GITHUB_RUN_ID");
            return string.IsNullOrEmpty(run) ? Environment.UserName : $"GitHub run {run}";
        }
    }

    /// <returns>Dispose of it to end the hold.</returns>
    /// <exception cref="RollLockedException">Another run holds the lock.</exception>
    public async Task<IAsyncDisposable> HoldAsync(CancellationToken cancellation)
    {
        if (_holds == 0) await TakeAsync(cancellation);

        _holds++;
        return this;
    }

    public async Task<T> DuringAsync<T>(Func<Task<T>> change, CancellationToken cancellation)
    {
        await using var hold = await HoldAsync(cancellation);
        return await change();
    }

    /// <summary>Checks the lock for a stop past ECS and EC2, whose clients check it themselves.</summary>
    /// <exception cref="TransientPortException">The lock may be another run's.</exception>
    public async Task RequireTermAsync()
    {
        var term = await _held.Lock.TermAsync();
        term.Require();
    }

    public async ValueTask DisposeAsync()
    {
        _holds--;
        if (_holds > 0) return;

        context.Aws.Permit = null;
        _held.End.SetResult();
        await _held.Heartbeats;
        await _held.Lock.ReleaseAsync();
    }

    private async Task TakeAsync(CancellationToken cancellation)
    {
        var policy = RollPolicies.For(context.Settings);
        var taken = new RollLock(context.Store, _owner, context.PlainClock, policy, NoEvents.Instance)
        {
            WhenLost = Lose,
            WhenWaiting = holder => context.Say(
                $"Waiting for the lock of {holder}. If that run has died, the lock is free within {Durations.Text(policy.Lock.Expiry)}."),
        };
        await taken.TakeAsync(context.Settings.ClusterName, cancellation);

        // The run that held the lock until now may have changed anything.
        context.Facts.Discard();

        var end = new TaskCompletionSource();
        _held = (taken, end, taken.KeepDuringAsync(end.Task));
        context.Aws.Permit = PermitAsync;
    }

    private async Task<Action?> PermitAsync()
    {
        var term = await _held.Lock.TermAsync();
        return term.Require;
    }

    private void Lose(string holder)
    {
        LostTo = holder;
        _ = _lost.CancelAsync();
    }
}
