using System.Globalization;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Running;
using Quorum.Features.Snapshots;
using Quorum.Foundation;
using Quorum.Operations.Restore.Steps;

namespace Quorum.Operations.Restore;

/// <summary>
/// Tests each repository's newest complete snapshot: restores an index under a temporary name, compares it with the original, and deletes
/// it.
/// </summary>
/// <param name="DrillIndex">An index or a data stream. If null, the drill chooses one index and one data stream.</param>
internal sealed record RestoreDrillCommand(string? DrillIndex) : Command
{
    public override Effect Effect => Effect.ChangesCluster;

    /// <summary>Returns false: a failed drill leaves no unfinished work, because it always deletes its temporary index.</summary>
    public override Task<bool> LeavesUnfinishedWorkAsync(CommandRun run, Exception failure) => Task.FromResult(false);

    public override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        var cluster = await run.AnnounceDeployedClusterAsync();
        var repositories = await cluster.RepositoriesAsync(ClusterUse.Deploy, run.Cancellation);
        var outcome = await DrillAsync(run, cluster, repositories[0]);
        if (repositories is not [_, var backup]) return outcome;

        var backupDrill = await DrillAsync(run, cluster, backup);
        if (backupDrill.Result == StageResult.Unchanged) return outcome;

        return (backupDrill with { Summary = $"{outcome.Summary}; in {backup.Goal.Name}: {backupDrill.Summary}", Facts = outcome.Facts })
            .With([.. backupDrill.Facts.Select(AsBackupFact)]);

        static KeyValuePair<string, string> AsBackupFact(KeyValuePair<string, string> fact) =>
            fact.Key == StageOutcome.Warning ? fact : new($"Backup's {fact.Key.ToLowerInvariant()}", fact.Value);
    }

    private async Task<StageOutcome> DrillAsync(CommandRun run, ProvisionedCluster cluster, ClusterSnapshots snapshots)
    {
        var repository = await snapshots.EnsureAsync(run.Progress, run.Cancellation);

        // The drill has its own Elasticsearch user, because the deployment user is not allowed to read application data.
        var client = await cluster.ClientAsync(ClusterUse.Drill, run.Cancellation);
        var (goal, clock) = (snapshots.Goal, run.Context.Clock);
        var comparison = new RestoreComparison(client, new(client, goal, clock), goal, clock);
        var results = await comparison.RunAllAsync(
            DrillIndex, allowsEmptyCluster: DrillIndex is null, run.Progress, run.Cancellation);
        if (results is []) return StageOutcome.Unchanged(Name, "nothing to restore: no index has documents yet");

        var first = results[0];
        var outcome = StageOutcome.Changed(
            Name,
            string.Join("; ", results.Select(Describe)),
            ("Repository", $"{repository.Name} ({repository.Type})"),
            ("Snapshot", first.Snapshot),
            ("Index", first.Index),
            ("Documents", $"{first.Digest.Count}"),
            ("Checksum", first.Digest.Sha256 == "" ? "none" : $"sha256 {first.Digest.Sha256}"));

        foreach (var uncompared in results.Where(result => !result.IsCompared))
        {
            var drillCommand = Advice.To("RestoreDrill").With("--drill-index", "NAME");
            outcome = outcome.Warn(
                $"{uncompared.Index} could not be compared with its restored copy; "
                + $"choose an index that is not being written to: {drillCommand}");
        }

        var changed = results.Find(result => result.DiffersFrom is not null);
        if (changed is null) return outcome;
        return outcome.With(
            "Compared",
            $"{changed.Index} matches its copy from a new snapshot that the drill took. The existing snapshot "
                + $"could be restored but not verified, because the index has changed since snapshot {changed.DiffersFrom}");
    }

    private static string Describe(RestoreComparison.Result result)
    {
        var indexText = result.Stream is null ? result.Index : $"{result.Index} of the data stream {result.Stream}";
        var seconds = result.Duration.TotalSeconds.ToString("0.0", CultureInfo.InvariantCulture);
        var resultText = $"{Words.Count(result.Digest.Count, "document")}, {result.ComparisonText}";
        return $"{indexText} was restored from snapshot {result.Snapshot} in {seconds} s: {resultText}";
    }

    public override Task<StageOutcome> PreviewAsync(CommandRun run) => Task.FromResult(StageOutcome.Planned(
        Name,
        $"would restore a sample of the data in {run.Settings.ClusterName} to temporary indices ({RestoreComparison.Prefix}*), "
            + "compare the copies with the originals, and delete the copies"));
}
