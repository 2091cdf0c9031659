using Quorum.Roll;
using Quorum.Rollout;

namespace Quorum.Pipeline;

/// <summary>The cluster's lock as one run holds it. Holds may nest: the first takes the lock, and the end of the last frees it.</summary>
internal sealed class ClusterLock(StageContext context) : IAsyncDisposable
{
    private readonly LockOwner _owner = new($"{Who} on {Environment.MachineName} (process {Environment.ProcessId})", $"{Guid.NewGuid():n}");
    private readonly CancellationTokenSource _lost = new();
    private (RollLock Lock, TaskCompletionSource End, Task Heartbeats) _held;
    private int _holds;

    /// <summary>For the drivers of a roll. They prove that the lock is still ours, and neither take nor free it.</summary>
    public LockOwner Lent => _holds > 0 ? _owner with { IsLent = true } : throw new InvalidOperationException("Nobody holds the lock.");

    /// <summary>Another run has taken the lock, because this one gave no sign of life for too long.</summary>
    public CancellationToken Lost => _lost.Token;

    /// <summary>Who has taken it; null while it is ours.</summary>
    public string? LostTo { get; private set; }

    private static string Who =>
        Environment.GetEnvironmentVariable("GITHUB_RUN_ID") is { Length: > 0 } run ? $"GitHub run {run}" : Environment.UserName;

    /// <returns>Dispose of it to end the hold.</returns>
    /// <exception cref="RollLockedException">Somebody else is at work.</exception>
    public async Task<IAsyncDisposable> HoldAsync(CancellationToken cancellation)
    {
        if (_holds == 0)
        {
            var taken = new RollLock(context.Store, _owner, context.Clock, RollPolicies.For(context.Settings), NoEvents.Instance)
            {
                WhenLost = Lose,
            };
            await taken.TakeAsync(context.Settings.ClusterName, cancellation);
            var end = new TaskCompletionSource();
            _held = (taken, end, taken.KeepDuringAsync(end.Task));
        }
        _holds++;
        return this;
    }

    public async ValueTask DisposeAsync()
    {
        if (--_holds > 0) return;
        _held.End.SetResult();
        await _held.Heartbeats;
        await _held.Lock.ReleaseAsync();
    }

    private void Lose(string holder)
    {
        LostTo = holder;
        _ = _lost.CancelAsync();
    }
}
