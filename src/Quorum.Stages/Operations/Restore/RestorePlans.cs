using Quorum.Base.Input.Settings;
using Quorum.Features.Declarations.Indices;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Lifecycles;
using Quorum.Foundation;
using Quorum.Operations.Restore.Choice;
using Quorum.Operations.Restore.Steps;

namespace Quorum.Operations.Restore;

/// <summary>The plans of one restore: one for each snapshot that it reads.</summary>
/// <param name="SnapshotCutoffMillis">When the repository's newest snapshot ended, in milliseconds since 1970.</param>
internal sealed record RestorePlans(
    IReadOnlyList<RestorePlan> All, SnapshotChoice Choice, StateRestoreImpact State, long SnapshotCutoffMillis)
{
    /// <summary>
    /// The plan that runs first and restores the feature states. There are further plans only if some indices must come from other
    /// snapshots.
    /// </summary>
    public RestorePlan First => All[0];

    public ReplacedData Replaced { get; init; } = ReplacedData.None;

    public UnwrittenIndices Unwritten { get; init; } = UnwrittenIndices.None;

    /// <summary>The requested indices that only an earlier snapshot has.</summary>
    public IReadOnlyList<Problem> Gaps { get; init; } = [];

    /// <summary>The names of the indices that the cluster should have after the restore.</summary>
    public IEnumerable<string> Expected => All.SelectMany(plan => plan.Indices.Concat(plan.DeletedMembers)).Select(index => index.As);

    public IEnumerable<string> Lines() =>
    [
        .. LossLines(),
        .. First.Lines(),
        .. Replaced.Lines,
        .. Unwritten.Lines,
        .. AliasRule.Lines(First),
        .. State.Lines,
        .. All.Skip(1).SelectMany(plan => plan.Lines().Concat(AliasRule.Lines(plan))),
        .. Choice.Lines,
        .. Gaps.Select(gap => $"  note    {gap.What}"),
        .. All.Any(plan => plan is { Request.Prefix: "", Pending.Count: > 0 }) ? LifecycleHold.PlanLines(First.Target) : [],
    ];

    public override string ToString() => string.Join("; ", All);

    /// <exception cref="StageException">The restore cannot be undone, and was not confirmed.</exception>
    public void RequireConfirmed(string? confirm, Consent consent)
    {
        if (!Replaced.IsEmpty && !consent.Confirms(confirm))
            throw new StageException(
                $"Nothing was changed: the restore needs confirmation, because {Words.List(Replaced.Names)} "
                    + "would be deleted first.",
                $"if you do not need the current data in these indices, "
                + $"and their writers are stopped, confirm: {consent.CommandWithConfirm}");

        if (!State.NeedsConfirm || consent.Confirms(confirm)) return;

        throw new StageException(
            $"Nothing was changed: the restore needs confirmation, because it would permanently replace "
                + $"these parts of the cluster's state (Elasticsearch's feature states or global state): {Words.List(First.Features)}. "
                + "The cluster is red, so Quorum cannot take a complete snapshot of the current state first.",
            $"if you accept losing all changes to those parts since the snapshot, confirm: {consent.CommandWithConfirm}");
    }

    /// <summary>Lists what the restore cannot bring back, so that users who rebuild a cluster know what they must recreate.</summary>
    private IEnumerable<string> LossLines()
    {
        var startTime = Durations.Day(First.Snapshot.Started);
        if (First.Request.FinishedBefore is { } time)
            yield return $"The restore uses the last snapshot that ended before {Durations.Day(time)}. "
                + $"That snapshot started at {startTime}, so it may lack later writes.";
        if (First.Request is not { IsWholeCluster: true, From: not null }) yield break;

        yield return $"Not restored: data written after {startTime}; passwords; API keys; users that are not declared in cluster/;";
        yield return "the old cluster's CA and address; secure settings; Kibana's encryption keys; the nodes' logs and metrics.";
    }

    /// <summary>Returns an error for each snapshot of which restored indices have disappeared again.</summary>
    public IEnumerable<Problem> DescribeMissing(IReadOnlySet<string> missing) =>
        from plan in All
        let lost = plan.Indices.Concat(plan.DeletedMembers).Where(index => missing.Contains(index.As)).ToList()
        where lost.Count > 0
        select new Problem(
            $"The restore has finished, but {Words.ShortList(lost.Select(index => index.As))} is missing. "
                + "It was not a part of its data stream, or something deleted it during the restore, such as the stream's retention.",
            $"if you need it, restore it alone: {plan.CommandFor(lost.Select(index => index.Name), plan.Snapshot.Snapshot)}");

    /// <summary>Returns an error if a requested index was not complete in any snapshot.</summary>
    public Problem? DescribeUnavailable(string repository)
    {
        if (Choice.NotInAnySnapshot is []) return null;

        var missingNames = Words.ShortList(Choice.NotInAnySnapshot);
        return new(
            $"Restored {this}. But {missingNames} could not be restored: none of the selected snapshots has a complete copy.",
            $"check the name, or index the data again from its source; "
                + $"to list each snapshot's contents, run {Advice.To("Curl", $"/_snapshot/{repository}/_all")}");
    }
}
