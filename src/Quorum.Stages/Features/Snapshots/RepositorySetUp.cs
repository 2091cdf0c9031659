using Quorum.Base.Clients.Elasticsearch;
using Quorum.Foundation;

namespace Quorum.Features.Snapshots;

/// <summary>
/// Registers a snapshot repository during each deployment, and takes a snapshot if the repository has none. A failure here does not stop
/// the deployment, because the smoke test checks the repository afterwards.
/// </summary>
/// <param name="isLocal">True for a cluster on a workstation. Such a cluster is usually off when its nightly snapshot is due, so the
/// deployment takes the missed snapshot.</param>
internal sealed class RepositorySetUp(ClusterSnapshots snapshots, IClock clock, bool isLocal)
{
    /// <summary>
    /// How long a deployment waits for the first backup. That backup copies all data, so waiting until it finishes could hold the cluster's
    /// lock for too long.
    /// </summary>
    private static readonly TimeSpan FirstBackupTimeout = TimeSpan.FromMinutes(10);

    private bool IsBackup => snapshots.Goal.Name == RepositoryGoal.BackupName;

    /// <returns>A label ("Snapshots" or "Backups") and the repository's status, for the deployment's report.</returns>
    public async Task<KeyValuePair<string, string>> RunAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var label = IsBackup ? "Backups" : "Snapshots";
        try
        {
            // Start listing the snapshots now, so that this request and the repository check share one RunCommand call. If the check
            // changes the repository, the snapshots are listed again.
            var listing = snapshots.NewestHeadAsync(cancellation);
            var repository = await snapshots.EnsureAsync(progress, cancellation);
            var found = await (repository.Changed ? snapshots.NewestHeadAsync(cancellation) : listing);
            var newest = await EnsureRecentSnapshotAsync(found, repository, progress, cancellation);
            var state = newest is null ? "the first snapshot continues in the background" : $"newest {newest.Snapshot}";
            return new(label, $"repository {repository.Name} ({repository.Type}), {state}; policy {repository.Policy}");
        }
        catch (Exception failed) when (failed.IsClusterFailure)
        {
            progress.Report(new(label.ToLowerInvariant(), "not set up", Detail: failed.Message));
            return new(label, $"not set up: {failed.Message}");
        }
    }

    private async Task<SnapshotInfo?> EnsureRecentSnapshotAsync(
        SnapshotInfo? newest, RepositoryState repository, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        if (newest is null) return await TakeFirstSnapshotAsync(progress, cancellation);

        // A shortened snapshot interval can make the newest snapshot overdue. Take a new snapshot now, or the smoke test would find it too
        // old.
        var isDue = clock.Now - newest.Ended > snapshots.Goal.Schedule.Period;
        if (!isDue || !(isLocal || repository.Changed)) return newest;

        return await snapshots.TakeAsync(isLocal ? "local" : "due", null, progress, cancellation);
    }

    private async Task<SnapshotInfo?> TakeFirstSnapshotAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        using var timeout = new CancellationTokenSource(IsBackup ? FirstBackupTimeout : Timeout.InfiniteTimeSpan, clock.Timers());
        using var linkedCancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);
        try
        {
            return await snapshots.TakeOrAdoptAsync("first", progress, linkedCancellation.Token);
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested && !cancellation.IsCancellationRequested)
        {
            return null;
        }
    }
}
