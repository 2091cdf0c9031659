using Quorum.Foundation;
using Quorum.Input.Settings;
using Quorum.Snapshots;
using Quorum.Snapshots.Choice;
using Quorum.Snapshots.Restore;

namespace Quorum.Restore;

/// <summary>The plans of one restore: one for each snapshot that it reads.</summary>
/// <param name="SnapshotsUntil">When the repository's newest snapshot ended, in milliseconds since 1970.</param>
internal sealed record RestorePlans(
    IReadOnlyList<RestorePlan> All, SnapshotChoice Choice, StateOutlook State, long SnapshotsUntil)
{
    /// <summary>The plan that has the features.</summary>
    public RestorePlan First => All[0];

    public ReplacedData Replaced { get; init; } = ReplacedData.None;

    public IEnumerable<string> Lines() =>
    [
        .. Losses(),
        .. First.Lines(),
        .. Replaced.Lines,
        .. AliasRule.Lines(First),
        .. State.Lines,
        .. All.Skip(1).SelectMany(plan => plan.Lines().Concat(AliasRule.Lines(plan))),
        .. Choice.Lines,
    ];

    public override string ToString() => string.Join("; ", All);

    /// <exception cref="StageException">The restore cannot be taken back, and was not confirmed.</exception>
    public void RequireConfirmed(string? confirm, Consent consent)
    {
        if (!Replaced.IsEmpty && !consent.ConfirmsThisRun(confirm))
            throw new StageException(
                $"Nothing was changed: {RestoreSelection.Listed(Replaced.Names)} would be deleted first.",
                $"if nothing that they hold here is needed, and their writers are stopped: {consent.Confirming}");

        if (!State.NeedsConfirm || consent.Confirms(confirm)) return;

        throw new StageException(
            $"Nothing was changed: replacing {Words.List(First.Features)} cannot be taken back while the cluster is red.",
            $"if what the plan calls gone may go: {consent.Confirming}");
    }

    /// <summary>Whoever rebuilds a cluster should know first what they have to make again.</summary>
    private IEnumerable<string> Losses()
    {
        var began = Durations.Day(First.Snapshot.Started);
        if (First.Request.Before is { } time)
            yield return $"The last snapshot that ended before {Durations.Day(time)} may lack what was written after {began}.";
        if (First.Request is not { IsWholeCluster: true, From: not null }) yield break;

        yield return $"This does not come back: what was written after {began}; passwords, API keys, and users that cluster/ lacks;";
        yield return "the CA and the address; secure settings; Kibana's encryption keys; the nodes' logs and metrics.";
    }

    /// <summary>Fails a restore that has brought back everything else.</summary>
    public void RequireAllSaved(string repository)
    {
        if (Choice.Unsaved is []) return;

        var unsaved = RestoreSelection.Listed(Choice.Unsaved);
        throw new StageException(
            $"Restored {this}. But {unsaved} did not come back: no snapshot that was asked for holds it whole.",
            $"check the name, or write it again from its source; {Advice.To("Curl", $"/_snapshot/{repository}/_all")} "
                + "lists what each snapshot holds");
    }
}
