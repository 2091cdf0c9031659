using Quorum.Foundation;
using Quorum.Secrets;
using Quorum.Snapshots;

namespace Quorum.Pipeline;

/// <summary>Takes a snapshot of everything now, and waits until it is complete.</summary>
/// <param name="checksums">Notes them in the snapshot, for a restore to compare with.</param>
public sealed class Snapshot(StageContext context, ProvisionedCluster cluster, bool checksums = false)
{
    public async Task<StageOutcome> RunAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        await context.RequireAccountOnAwsAsync(progress, cancellation);
        var snapshots = await cluster.SnapshotsAsync(ClusterUse.Deploy, cancellation);
        var repository = await snapshots.EnsureAsync(progress, cancellation);
        var (taken, noted) = checksums
            ? await SnapshotChecksums.TakeAsync(
                snapshots, await cluster.ClientAsync(ClusterUse.Drill, cancellation), progress, cancellation)
            : (await snapshots.TakeAsync("manual", null, progress, cancellation), "");
        var counts = $"{taken.Shards} shards, {taken.FailedShards} failed, {taken.Indices.Count} indices";
        if (checksums) counts += $"; checksums of {noted}";
        return StageOutcome.Changed(
            nameof(Snapshot),
            $"{taken.Repository}/{taken.Snapshot}: {taken.State}, {counts}",
            ("Repository", $"{repository.Name} ({repository.Type}), verified by {repository.Nodes.Count} nodes"),
            ("Policy", repository.Policy),
            ("Snapshot", taken.Snapshot),
            ("Version", taken.Version));
    }

    public static StageOutcome Preview(StageContext context) => StageOutcome.Planned(
        nameof(Snapshot),
        "would register the snapshot repository unless it is there, take a snapshot of everything and verify it, "
            + $"on {context.Settings.ClusterName}");
}
