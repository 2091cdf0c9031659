using Quorum.Features.Status;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Cases;
using Quorum.Rollout.Driving;
using Quorum.Rollout.Reporting;
using Quorum.Rollout.Reshaping;

namespace Quorum.Operations.Roll;

/// <summary>
/// Combines a stage's rolls into one report, together with the steps between the rolls that remove slots or change their roles.
/// </summary>
internal sealed class RollHistory(IClock clock, IProgress<StageProgress> progress)
{
    private readonly DateTimeOffset _started = clock.Now;
    private readonly List<JournalEntry> _steps = [];
    private ReshapeResult? _reshapeResult;

    public RollJournal Journal { get; } = new(clock, progress);

    public List<RollResult> Rolls { get; } = [];

    /// <summary>The error that halted the removal of slots or a change of node roles, or null if there was none.</summary>
    public StageException? ReshapeError => _reshapeResult is { Why: [_, ..] why } ? ShapeChange.Refusal(ReshapeOutcomeText, why) : null;

    /// <summary>
    /// Set if the run halted because its CI job was about to time out or its credentials were about to expire; otherwise null.
    /// </summary>
    public Finding? OutOfTime =>
        (_reshapeResult?.Why ?? []).Append(Rolls.LastOrDefault()?.Decision.Why).FirstOrDefault(why => why?.Name == TimeLeft.Name);

    /// <summary>True if the last roll halted because of a slot's instance or disk, rather than the change being deployed.</summary>
    public bool IsHaltedByInstanceOrDisk =>
        Rolls is [.., { End: RollEnd.Halted, Last.Record.Direction: RollDirection.Forward, Decision.Why.Name: var why }]
        && (HaltReason.OfAMachine.Contains(why) || why == "disk-low-watermark");

    /// <summary>True if any slot was restarted, added or permanently stopped.</summary>
    public bool HasChangedSlots =>
        Journal.Entries.Concat(_steps).Any(entry => entry.Kind is nameof(DecisionKind.Stop) or nameof(DecisionKind.Create));

    private string ReshapeOutcomeText => $"{_reshapeResult?.End}".ToLowerInvariant();

    private IReadOnlyList<string> Removed => _reshapeResult?.Removed ?? [];

    public void Add(ReshapeResult result)
    {
        _reshapeResult = result;
        Rolls.AddRange(result.Rolls);
    }

    public void RecordStep(ReshapeKind kind, IReadOnlyList<string> slots, string text)
    {
        _steps.Add(new(clock.Now, $"{kind}", slots, text));
        progress.Report(new("reshape", text));
    }

    /// <returns>Null before the first roll.</returns>
    public RollReport? Report()
    {
        if (Rolls.Count == 0) return null;
        if (Rolls.Count == 1 && _steps.Count == 0 && ReshapeError is null) return RollReport.Of(Rolls[0], Journal, _started);

        var reports = Rolls.ConvertAll(
            roll => RollReport.Of(roll with { Took = clock.Now - _started }, Journal, _started));
        var last = reports[^1];
        var sets = reports.SelectMany(report => report.Sets).ToList();
        var outcome = OverallOutcome(last);
        return last with
        {
            Outcome = outcome,
            Reason = ReshapeError?.Message ?? last.Reason,
            WayOut = ReshapeError?.Remedy.ToString() ?? last.WayOut,
            Sets = sets,
            Touched = [.. reports.SelectMany(report => report.Touched).Distinct()],
            Created = [.. reports.SelectMany(report => report.Created)],
            Slots = [.. last.Slots.ExceptBy(Removed, slot => slot.Name)],
            Steps = [.. _steps.Concat(last.Steps).OrderBy(step => step.At)],
            Timeline = last.Timeline with
            {
                Outcome = outcome,
                Reason = ReshapeError?.Message ?? last.Timeline.Reason,
                Sets = sets.Count,
                Slots = [.. last.Timeline.Slots.Select(slot => slot with { Removed = RemovalTimeOf(slot.Name) })],
            },
        };
    }

    /// <summary>Returns the outcome of a stage that has completed.</summary>
    public StageOutcome Outcome(string stage, Goal goal, RollReport report)
    {
        var facts = Facts(goal, report);
        var changes = DescribeChanges(report);
        if (changes.Length > 0)
        {
            var prefix = Rolls.Exists(roll => roll.Goal.Refreshes) ? "instances replaced: " : "";
            return StageOutcome.Changed(stage, prefix + changes, facts);
        }

        if (_steps.Exists(ClearsExclusions))
            return StageOutcome.Changed(stage, "cleared the allocation or voting exclusions left by an interrupted deployment", facts);

        if (Journal.Entries.Any(entry => entry.Kind == nameof(DecisionKind.Unsuppress)))
            return StageOutcome.Changed(stage, "cleared the temporary settings left by an interrupted roll", facts);

        var summary = goal.Refreshes
            ? "every instance already has its launch template's newest version"
            : "every slot already runs the intended task definition";
        return StageOutcome.Unchanged(stage, summary, facts);
    }

    private static bool ClearsExclusions(JournalEntry step) =>
        step.Kind is nameof(ReshapeKind.EndDrain) or nameof(ReshapeKind.ClearVotingExclusions);

    /// <summary>Returns when the slot was stopped permanently, or null if the slot was not removed from the cluster.</summary>
    private DateTimeOffset? RemovalTimeOf(string slot) =>
        _steps.Find(step => step.Kind == nameof(ReshapeKind.Stop) && step.Slots.Contains(slot))?.At;

    private string OverallOutcome(RollReport last)
    {
        if (ReshapeError is not null) return ReshapeOutcomeText;

        return Rolls[^1].End == RollEnd.Completed ? RollOutcome.Completed : last.Outcome;
    }

    private (string Name, string Value)[] Facts(Goal goal, RollReport report)
    {
        (string Name, string Value)[] facts =
        [
            ("Slots", $"{goal.Slots.Length} in {goal.Zones.Length} zones"),
            ("Version", $"{goal.Slots[0].Version}"),
            ("Created", string.Join(", ", report.Created)),
            ("Sets", string.Join(" → ", report.Sets.Select(set => string.Join(" ", set)))),
            ("Removed", string.Join(", ", Removed)),
            ("Rules off", string.Join(", ", report.Overrides)),
        ];
        return Array.FindAll(facts, fact => fact.Value.Length > 0);
    }

    private string DescribeChanges(RollReport report)
    {
        var onlyStarted = report.Touched.Count + Removed.Count == 0;
        (int Slots, string Verb)[] changes =
        [
            (report.Created.Count, onlyStarted ? "started, the cluster is green" : "started"),
            (report.Touched.Count, $"rolled in {Words.Count(report.Sets.Count, "set")}"),
            (Removed.Count, "drained and removed"),
        ];
        var phrases = changes
            .Where(change => change.Slots > 0)
            .Select(change => $"{Words.Count(change.Slots, "slot")} {change.Verb}");
        return Words.List(phrases);
    }
}
