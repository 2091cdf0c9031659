using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Running;
using Quorum.Features.Verification;

namespace Quorum.Hosting.Runner;

/// <summary>One of a team's own targets while it runs. It holds the cluster's lock from its first write until it ends.</summary>
internal sealed class OwnTargetRun(string name)
{
    private readonly SemaphoreSlim _gate = new(1);
    private IAsyncDisposable? _heldLock;

    public string Name => name;

    /// <summary>May be called concurrently.</summary>
    public async Task BeforeWriteAsync(CommandRun run, CancellationToken cancellation)
    {
        await _gate.WaitAsync(cancellation);
        try
        {
            await run.Context.CheckAccountOnAwsAsync(run.Progress, cancellation);
            _heldLock ??= await run.Context.Lock.HoldAsync(cancellation);
            await run.Context.Lock.RequireLeaseAsync();
            await run.Context.Runs.BeginAsync(name);
        }
        finally
        {
            _gate.Release();
        }
    }

    public async Task EndAsync(CommandRunner runner, Exception? failure, CancellationToken interrupt)
    {
        if (failure is null) await runner.Context.Runs.EndAsync(HistoryEntry.Completed);
        else await runner.RecordFailureAsync(name, failure, interrupt);

        if (Interlocked.Exchange(ref _heldLock, null) is { } heldLock) await heldLock.DisposeAsync();
    }
}
