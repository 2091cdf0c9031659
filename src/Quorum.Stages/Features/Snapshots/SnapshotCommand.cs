using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Foundation;
using Quorum.Rollout.Observing;

namespace Quorum.Features.Snapshots;

/// <summary>Takes a full snapshot in each repository, and waits for it to finish.</summary>
/// <param name="SnapshotChecksums">Records checksums in the snapshot, so that a restore can be verified.</param>
/// <param name="SnapshotList">Lists the existing snapshots instead of taking a snapshot.</param>
internal sealed record SnapshotCommand(bool SnapshotChecksums, bool SnapshotList = false) : Command
{
    public override Effect Effect => SnapshotList ? Effect.Reads : Effect.ChangesCluster;

    /// <summary>Returns false, because a failed snapshot does not change the cluster.</summary>
    public override Task<bool> LeavesUnfinishedWorkAsync(CommandRun run, Exception failure) => Task.FromResult(false);

    public override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        if (SnapshotList) return await ListAsync(run);

        var cluster = await run.ClusterAsync();
        var repositories = await cluster.RepositoriesAsync(ClusterUse.Deploy, run.Cancellation);
        var outcome = await TakeAsync(run, cluster, repositories[0]);
        if (repositories is not [_, var backup]) return outcome;

        // Report the snapshot in the main repository now, so that the user sees it even if the snapshot in the backup repository fails.
        run.Output.Say(outcome.Summary);
        var backupOutcome = await TakeAsync(run, cluster, backup);
        return (outcome with { Summary = $"{outcome.Summary}; {backupOutcome.Summary}" })
            .With([.. backupOutcome.Facts.Select(fact => KeyValuePair.Create($"Backup's {fact.Key.ToLowerInvariant()}", fact.Value))]);
    }

    private async Task<StageOutcome> ListAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();
        var client = await cluster.ClientAsync(ClusterUse.Smoke, run.Cancellation);
        var warnings = await new SnapshotListing(run, client).PrintAsync();
        var summary = "listed the snapshots; they share files, so they use less storage than the sum of their sizes";
        return StageOutcome.Unchanged(Name, summary).Warn(warnings);
    }

    private async Task<StageOutcome> TakeAsync(CommandRun run, ProvisionedCluster cluster, ClusterSnapshots snapshots)
    {
        var repository = await snapshots.EnsureAsync(run.Progress, run.Cancellation);

        // Skip checksums on a red cluster. A red index cannot be read, and must not prevent a snapshot of the other indices.
        var reader = SnapshotChecksums ? await cluster.ClientAsync(ClusterUse.Drill, run.Cancellation) : null;
        var canRecordChecksums = reader is not null && (await reader.HealthAsync(run.Cancellation)).Status != HealthStatus.Red;
        var (snapshot, checksumCoverage) = canRecordChecksums
            ? await Quorum.Features.Snapshots.SnapshotChecksums.TakeAsync(snapshots, reader!, run.Progress, run.Cancellation)
            : (await TakeOrAdoptAsync(snapshots, run), "");

        var indices = Words.Count(snapshot.Indices.Count, "index", "indices");
        var counts = $"{Words.Count(snapshot.Shards, "shard")}, {snapshot.FailedShards} failed, {indices}";
        if (SnapshotChecksums)
            counts += canRecordChecksums
                ? $"; checksums of {checksumCoverage}"
                : "; the snapshot is usable, but has no document checksums, because Quorum cannot read every index of a red cluster";
        return StageOutcome.Changed(
            Name,
            $"{snapshot.Repository}/{snapshot.Snapshot}: {snapshot.State}, {counts}",
            ("Repository", $"{repository.Name} ({repository.Type}), verified by {repository.Nodes.Count} nodes"),
            ("Policy", repository.Policy),
            ("Snapshot", snapshot.Snapshot),
            ("Version", snapshot.Version));
    }

    public override Task<StageOutcome> PreviewAsync(CommandRun run) =>
        SnapshotList ? ListAsync(run) : Task.FromResult(Preview(run.Settings));

    public StageOutcome Preview(QuorumSettings settings) => StageOutcome.Planned(
        Name,
        $"would register the snapshot repository if needed, take a full snapshot of {settings.ClusterName} and verify it");

    /// <summary>
    /// Takes a snapshot, or waits for the snapshot of the interrupted run that is being resumed. No other running snapshot is reused,
    /// because it may predate the data that the user wants to save.
    /// </summary>
    private static Task<SnapshotInfo> TakeOrAdoptAsync(ClusterSnapshots snapshots, CommandRun run) => run.Work.Resumed is null
        ? snapshots.TakeAsync("manual", null, run.Progress, run.Cancellation)
        : snapshots.TakeOrAdoptAsync("manual", run.Progress, run.Cancellation);
}
