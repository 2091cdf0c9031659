using System.Globalization;
using Quorum.Features.Snapshots.Restore;
using Quorum.Foundation;
using Quorum.Secrets;
using Quorum.Settings;
using Quorum.Snapshots;

namespace Quorum.Commands.Recover;

/// <summary>Restores from the newest whole snapshot under another name, compares the result, and removes it.</summary>
/// <param name="DrillIndex">An index or a data stream. Null chooses one of each.</param>
internal sealed record RestoreDrillCommand(string? DrillIndex) : Command
{
    public override Effect Effect => Effect.ChangesCluster;

    /// <summary>A drill that fails removes its index too.</summary>
    public override Task<bool> LeavesWorkAsync(CommandRun run, Exception failure) => Task.FromResult(false);

    public override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        var cluster = await run.AnnounceDeployedClusterAsync();
        var deployed = await cluster.SnapshotsAsync(ClusterUse.Deploy, run.Cancellation);
        var repository = await deployed.EnsureAsync(run.Progress, run.Cancellation);

        // A deployment may not read what users wrote, so the drill has a user of its own.
        var client = await cluster.ClientAsync(ClusterUse.Drill, run.Cancellation);
        var readable = await cluster.SnapshotsAsync(ClusterUse.Drill, run.Cancellation);
        var goal = RepositoryGoal.For(run.Settings, cluster.Infra);
        var comparison = new RestoreComparison(client, readable, goal, run.Context.Clock);
        var results = await comparison.RunAllAsync(
            DrillIndex, mayFindNothing: DrillIndex is null, run.Progress, run.Cancellation);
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

        foreach (var busy in results.Where(result => !result.IsCompared))
        {
            var other = Advice.To("RestoreDrill").With("--drill-index", "NAME");
            outcome = outcome.With(StageOutcome.Warning, $"{busy.Index} could not be compared; name an index at rest: {other}");
        }

        var changed = results.Find(result => result.DiffersFrom is not null);
        if (changed is null) return outcome;
        return outcome.With(
            "Compared", $"with a snapshot taken for it: the index was written to since {changed.DiffersFrom}");
    }

    private static string Describe(RestoreComparison.Result result)
    {
        var what = result.Stream is null ? result.Index : $"{result.Index} of the data stream {result.Stream}";
        var seconds = result.Took.TotalSeconds.ToString("0.0", CultureInfo.InvariantCulture);
        var found = $"{result.Digest.Count} documents, {result.Proof}";
        return $"{what} came back from {result.Snapshot} in {seconds} s: {found}";
    }

    public override Task<StageOutcome> PreviewAsync(CommandRun run) => Task.FromResult(Preview(run.Settings));

    public StageOutcome Preview(QuorumSettings settings) => StageOutcome.Planned(
        Name,
        $"would restore one index under a name beginning with {RestoreComparison.Prefix}, compare it and remove it, "
            + $"on {settings.ClusterName}");
}
