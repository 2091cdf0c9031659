using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Reshaping;

namespace Quorum.Pipeline;

/// <summary>The rolls of one stage and the reshaping steps between them, told as one.</summary>
internal sealed class RollHistory(IClock clock, IProgress<StageProgress> progress)
{
    private readonly DateTimeOffset _started = clock.Now;
    private readonly List<JournalEntry> _steps = [];
    private ReshapeResult? _reshaped;

    public RollJournal Journal { get; } = new(clock, progress);

    public List<RollResult> Rolls { get; } = [];

    /// <summary>Why the reshaping ended between two rolls; null when it did not.</summary>
    public StageException? Halt => _reshaped is { Why: [_, ..] why } ? ShapeChange.Refusal(ReshapingEnd, why) : null;

    private string ReshapingEnd => $"{_reshaped?.End}".ToLowerInvariant();

    private IReadOnlyList<string> Removed => _reshaped?.Removed ?? [];

    public void Add(ReshapeResult result)
    {
        _reshaped = result;
        Rolls.AddRange(result.Rolls);
    }

    public void Step(ReshapeKind kind, IReadOnlyList<string> slots, string text)
    {
        _steps.Add(new(clock.Now, $"{kind}", slots, text));
        progress.Report(new("reshape", text));
    }

    /// <returns>Null before the first roll.</returns>
    public RollReport? Report()
    {
        if (Rolls.Count == 0) return null;
        if (Rolls.Count == 1 && _steps.Count == 0 && Halt is null) return RollReport.Of(Rolls[0], Journal, _started);
        var each = Rolls.ConvertAll(roll => RollReport.Of(roll with { Took = clock.Now - _started }, Journal, _started));
        var (last, sets) = (each[^1], each.SelectMany(report => report.Sets).ToList());
        var outcome = Halt is not null ? ReshapingEnd : Rolls[^1].End == RollEnd.Completed ? "completed" : last.Outcome;
        return last with
        {
            Outcome = outcome,
            Reason = Halt?.Message ?? last.Reason,
            WayOut = Halt?.WayOut ?? last.WayOut,
            Sets = sets,
            Touched = [.. each.SelectMany(report => report.Touched).Distinct()],
            Created = [.. each.SelectMany(report => report.Created)],
            Slots = [.. last.Slots.ExceptBy(Removed, slot => slot.Name)],
            Steps = [.. _steps.Concat(last.Steps).OrderBy(step => step.At)],
            Timeline = last.Timeline with { Outcome = outcome, Reason = Halt?.Message ?? last.Timeline.Reason, Sets = sets.Count },
        };
    }

    /// <summary>Of a stage that has completed.</summary>
    public StageOutcome Outcome(string stage, Goal goal, RollReport report)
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
        facts = Array.FindAll(facts, fact => fact.Value.Length > 0);
        (int Slots, string What)[] changes =
        [
            (report.Created.Count, report.Touched.Count + Removed.Count == 0 ? "started, the cluster is green" : "started"),
            (report.Touched.Count, $"rolled in {Words.Count(report.Sets.Count, "set")}"),
            (Removed.Count, "drained and removed"),
        ];
        var summary = string.Join(
            ", ", changes.Where(each => each.Slots > 0).Select(each => $"{Words.Count(each.Slots, "slot")} {each.What}"));
        if (summary.Length > 0)
            return StageOutcome.Changed(stage, (Rolls.Exists(roll => roll.Goal.Refreshes) ? "instances replaced: " : "") + summary, facts);
        if (_steps.Exists(step => step.Kind is nameof(ReshapeKind.EndDrain) or nameof(ReshapeKind.ClearVotingExclusions)))
            return StageOutcome.Changed(stage, "cleared what an interrupted reshaping had left", facts);
        if (Journal.Entries.Any(entry => entry.Kind == nameof(DecisionKind.Unsuppress)))
            return StageOutcome.Changed(stage, "cleared what an interrupted roll had left", facts);
        return StageOutcome.Unchanged(
            stage,
            goal.Refreshes ? "every instance already has its launch template's newest version" : "every slot already runs its revision",
            facts);
    }
}
