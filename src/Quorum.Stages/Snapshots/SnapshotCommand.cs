using Quorum.Cluster;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Rollout;
using Quorum.Running;
using Quorum.Secrets;
using Quorum.Settings;

namespace Quorum.Snapshots;

/// <summary>Takes a snapshot of everything now in each repository, and waits until it is complete.</summary>
/// <param name="SnapshotChecksums">Notes checksums in the snapshot, for a restore to compare with.</param>
/// <param name="SnapshotList">Lists the snapshots, and takes none.</param>
internal sealed record SnapshotCommand(bool SnapshotChecksums, bool SnapshotList = false) : Command
{
    public override Effect Effect => SnapshotList ? Effect.Reads : Effect.ChangesCluster;

    /// <summary>A snapshot that failed has left the cluster as it was.</summary>
    public override Task<bool> LeavesWorkAsync(CommandRun run, Exception failure) => Task.FromResult(false);

    public override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        if (SnapshotList) return await ListAsync(run);

        var cluster = await run.ClusterAsync();
        var repositories = await cluster.RepositoriesAsync(ClusterUse.Deploy, run.Cancellation);
        var outcome = await TakeAsync(run, cluster, repositories[0]);
        if (repositories is not [_, var backup]) return outcome;

        // The first one is told now, because the second may fail.
        run.Output.Say(outcome.Summary);
        var second = await TakeAsync(run, cluster, backup);
        return (outcome with { Summary = $"{outcome.Summary}; {second.Summary}" })
            .With([.. second.Facts.Select(fact => KeyValuePair.Create($"Backup's {fact.Key.ToLowerInvariant()}", fact.Value))]);
    }

    private async Task<StageOutcome> ListAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();
        var client = await cluster.ClientAsync(ClusterUse.Smoke, run.Cancellation);
        var warnings = await new SnapshotListing(run, client).PrintAsync();
        return StageOutcome.Unchanged(Name, "listed the snapshots; they share files, so their sizes do not add up").Warn(warnings);
    }

    private async Task<StageOutcome> TakeAsync(CommandRun run, ProvisionedCluster cluster, ClusterSnapshots snapshots)
    {
        var repository = await snapshots.EnsureAsync(run.Progress, run.Cancellation);

        // A red index cannot be read for a checksum, and must not keep the others from being saved.
        var reader = SnapshotChecksums ? await cluster.ClientAsync(ClusterUse.Drill, run.Cancellation) : null;
        var canNote = reader is not null && (await reader.HealthAsync(run.Cancellation)).Status != HealthStatus.Red;
        var (taken, noted) = canNote
            ? await Quorum.Snapshots.SnapshotChecksums.TakeAsync(snapshots, reader!, run.Progress, run.Cancellation)
            : (await TakeOrAdoptAsync(snapshots, run), "no index, because the cluster was red");

        var indices = Words.Count(taken.Indices.Count, "index", "indices");
        var counts = $"{Words.Count(taken.Shards, "shard")}, {taken.FailedShards} failed, {indices}";
        if (SnapshotChecksums) counts += $"; checksums of {noted}";
        return StageOutcome.Changed(
            Name,
            $"{taken.Repository}/{taken.Snapshot}: {taken.State}, {counts}",
            ("Repository", $"{repository.Name} ({repository.Type}), verified by {repository.Nodes.Count} nodes"),
            ("Policy", repository.Policy),
            ("Snapshot", taken.Snapshot),
            ("Version", taken.Version));
    }

    public override Task<StageOutcome> PreviewAsync(CommandRun run) =>
        SnapshotList ? ListAsync(run) : Task.FromResult(Preview(run.Settings));

    public StageOutcome Preview(QuorumSettings settings) => StageOutcome.Planned(
        Name,
        "would register the snapshot repository unless it is there, take a snapshot of everything and verify it, "
            + $"on {settings.ClusterName}");

    /// <summary>Only the snapshot of an interrupted run is adopted. Any other may be older than what the person wants saved.</summary>
    private static Task<SnapshotInfo> TakeOrAdoptAsync(ClusterSnapshots snapshots, CommandRun run) => run.Work.Resumed is null
        ? snapshots.TakeAsync("manual", null, run.Progress, run.Cancellation)
        : snapshots.TakeOrAdoptAsync("manual", run.Progress, run.Cancellation);
}
