using System.Globalization;
using Quorum.Features.Snapshots.Restore;
using Quorum.Foundation;
using Quorum.Secrets;
using Quorum.Settings;
using Quorum.Snapshots;

namespace Quorum.Commands.Recover;

/// <summary>Restores one index of the newest snapshot under another name, compares it, and removes it.</summary>
/// <param name="DrillIndex">Null chooses the largest index that the newest snapshot holds and a drill can read.</param>
internal sealed record RestoreDrillCommand(string? DrillIndex) : Command
{
    public override Effect Effect => Effect.ChangesCluster;

    public override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();
        var deployed = await cluster.SnapshotsAsync(ClusterUse.Deploy, run.Cancellation);
        var repository = await deployed.EnsureAsync(run.Progress, run.Cancellation);

        // A deployment may not read what users wrote, so the drill has a user of its own.
        var client = await cluster.ClientAsync(ClusterUse.Drill, run.Cancellation);
        var readable = await cluster.SnapshotsAsync(ClusterUse.Drill, run.Cancellation);
        var goal = RepositoryGoal.For(run.Settings, cluster.Infra);
        var comparison = new RestoreComparison(client, readable, goal, run.Context.Clock);
        if (DrillIndex is null && !await comparison.HasDocumentsAsync(run.Cancellation))
            return StageOutcome.Unchanged(Name, "nothing to restore: no index has documents yet");

        var result = await comparison.RunAsync(DrillIndex, run.Progress, run.Cancellation);

        var seconds = result.Took.TotalSeconds.ToString("0.0", CultureInfo.InvariantCulture);
        var found = $"{result.Digest.Count} documents, the same checksum as the original";
        var outcome = StageOutcome.Changed(
            Name,
            $"{result.Index} came back from {result.Snapshot} in {seconds} s: {found}",
            ("Repository", $"{repository.Name} ({repository.Type})"),
            ("Snapshot", result.Snapshot),
            ("Index", result.Index),
            ("Documents", $"{result.Digest.Count}"),
            ("Checksum", $"sha256 {result.Digest.Sha256}"));
        if (result.DiffersFrom is null) return outcome;
        return outcome.With(
            "Compared", $"with a snapshot taken for it: the index was written to since {result.DiffersFrom}");
    }

    public override Task<StageOutcome> PreviewAsync(CommandRun run) => Task.FromResult(Preview(run.Settings));

    public StageOutcome Preview(QuorumSettings settings) => StageOutcome.Planned(
        Name,
        $"would restore one index under a name beginning with {RestoreComparison.Prefix}, compare it and remove it, "
            + $"on {settings.ClusterName}");
}
