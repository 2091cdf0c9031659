using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Driving;

namespace Quorum.Base.Cluster.Deployments.Points;

/// <summary>
/// Saves the rollback point: the task definition revisions that Rollback would return to. The point is saved just before a roll first
/// records its progress, and therefore before any slot changes.
/// </summary>
internal sealed class RollbackPointStore(IRollStore store, RollbackPoints points) : IRollStore
{
    private bool _hasSavedLastRollPoint;
    private string? _recordedRollId;
    private string? _finishedRollId;

    public async ValueTask WriteRecordAsync(Goal goal, RollRecord record, CancellationToken cancellation)
    {
        try
        {
            await SaveRollbackPointAsync(goal, record, cancellation);
        }
        catch (StageException failure) when (failure.InnerException is TransientPortException transient)
        {
            // Rethrow as a transient error, so that the roll retries this call like its other calls.
            throw new TransientPortException(transient.Message, transient);
        }

        await store.WriteRecordAsync(goal, record, cancellation);
    }

    public async ValueTask<RollRecord?> ReadRecordAsync(Goal goal, CancellationToken cancellation)
    {
        var record = await store.ReadRecordAsync(goal, cancellation);
        if (record is { End: not (RollEnd.Running or RollEnd.Halted) }) _finishedRollId = record.RollId;
        return record;
    }

    public ValueTask<LockAnswer> AcquireAsync(LockOwner owner, DateTimeOffset now, TimeSpan expiry, CancellationToken cancellation) =>
        store.AcquireAsync(owner, now, expiry, cancellation);

    public ValueTask<LockAnswer> HeartbeatAsync(LockOwner owner, DateTimeOffset now, CancellationToken cancellation) =>
        store.HeartbeatAsync(owner, now, cancellation);

    public ValueTask ReleaseAsync(LockOwner owner, CancellationToken cancellation) => store.ReleaseAsync(owner, cancellation);

    public ValueTask<string?> ReadBootstrappedAsync(CancellationToken cancellation) => store.ReadBootstrappedAsync(cancellation);

    public ValueTask WriteBootstrappedAsync(string clusterUuid, CancellationToken cancellation) =>
        store.WriteBootstrappedAsync(clusterUuid, cancellation);

    private async Task SaveRollbackPointAsync(Goal goal, RollRecord record, CancellationToken cancellation)
    {
        // A run that restarts nothing may update the record of a finished roll. That roll belongs to an earlier deployment.
        if (record.RollId == _finishedRollId) return;

        if (!_hasSavedLastRollPoint) await points.SaveLastRollPointAsync(cancellation);
        _hasSavedLastRollPoint = true;

        var createsServices = record.Previous.Contains(null);
        if ((record.TouchedSlots.IsEmpty && !createsServices) || record.RollId == _recordedRollId) return;

        await points.BeginAsync(goal, record, cancellation);
        _recordedRollId = record.RollId;
    }
}
