using System.Security.Cryptography;
using System.Text;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Features.Snapshots;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;

namespace Quorum.Operations.Restore.Repair;

/// <summary>
/// The temporary indices and snapshots for the repair of one index. Their names are derived from the index's name, so a later run can find
/// them and repairs of different indices do not collide.
/// </summary>
internal sealed class RepairWorkspace(RepairContext context, string index)
{
    /// <summary>The temporary name under which the damaged index is restored from its snapshot.</summary>
    public string RestoredCopy => UnfinishedRepair.RestoredCopyOf(index);

    /// <summary>
    /// The name of the temporary index in which Quorum rebuilds a red index. It gets the healthy shards from the live index, and the lost
    /// shards' documents from a snapshot.
    /// </summary>
    public string RebuiltCopy => $"{UnfinishedRepair.CopyPrefix}{NameHash}-whole";

    /// <summary>The name of the snapshot of the surviving shards.</summary>
    public string SurvivorsSnapshot => $"{UnfinishedRepair.CopyPrefix}{NameHash}-survivors";

    /// <summary>
    /// The name of the snapshot that holds the rebuilt and verified copy of a red index. Quorum restores this snapshot over the red index
    /// to finish the repair.
    /// </summary>
    public string VerifiedSnapshot => $"{UnfinishedRepair.CopyPrefix}{NameHash}-proved";

    private string NameHash => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(index)))[..12];

    /// <summary>Restores an index, and waits for its primaries.</summary>
    public async Task RestoreAsync(string snapshot, IndexRestoreRequest restoreRequest, CancellationToken cancellation)
    {
        await context.Client.RestoreIndexAsync(RepairContext.Repository, snapshot, restoreRequest, cancellation);
        await context.AwaitPrimariesAsync(restoreRequest.TargetName, cancellation);
    }

    /// <param name="missingShardCount">How many of the index's shards have no primary. The snapshot cannot save these shards.</param>
    /// <exception cref="StageException">
    /// The snapshot failed, or its number of unsaved shards is not <paramref name="missingShardCount"/>.
    /// </exception>
    public async Task SnapshotAsync(string snapshot, string source, int missingShardCount, CancellationToken cancellation)
    {
        await context.Client.CreateSnapshotAsync(RepairContext.Repository, snapshot, source, cancellation);
        var result =
            await new SnapshotWatch(context.Client, context.Clock, context.Progress)
                .WaitForEndAsync(RepairContext.Repository, snapshot, cancellation);
        if (result is { State: SnapshotStates.Success or SnapshotStates.Partial } && result.FailedShards == missingShardCount) return;

        throw new StageException(
            $"The lost shards of {index} were not restored, and its documents are unchanged. To rebuild the index, "
            + $"Quorum took a temporary snapshot of {source}, but that snapshot did not save the expected shards.",
            $"check the cluster's current state with {Advice.Status}");
    }

    public async Task DeleteAsync(CancellationToken cancellation)
    {
        // First delete the repair's running snapshots, which aborts them. Then delete the temporary indices. Delete the finished snapshots
        // last, because Elasticsearch does not delete a snapshot while an index is being restored from it.
        string[] snapshots = [VerifiedSnapshot, SurvivorsSnapshot];
        string[] copies = [RebuiltCopy, RestoredCopy];
        var listed = context.Client.SnapshotHeadsAsync(RepairContext.Repository, string.Join(',', snapshots), cancellation);
        var existingSnapshots = await listed.ToListAsync(cancellation);
        var running = existingSnapshots.FindAll(each => each.IsRunning);
        foreach (var snapshot in running) await DeleteSnapshotAsync(snapshot, cancellation);

        var names = await context.Client.NamesInUseAsync(cancellation);
        foreach (var copy in copies.Where(names.Contains)) await context.Client.DeleteIndexAsync(copy, cancellation);

        foreach (var snapshot in existingSnapshots.Except(running)) await DeleteSnapshotAsync(snapshot, cancellation);
    }

    private Task DeleteSnapshotAsync(SnapshotInfo snapshot, CancellationToken cancellation) =>
        context.Client.DeleteSnapshotAsync(RepairContext.Repository, snapshot.Snapshot, cancellation);
}
