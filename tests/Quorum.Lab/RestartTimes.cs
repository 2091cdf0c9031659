using Quorum.Rollout;
using Quorum.Rollout.Reporting;

namespace Quorum.Testing;

/// <summary>The start time of each phase in the restart of one set of slots. The phases follow each other without gaps.</summary>
/// <param name="PhaseBoundaries">The start of each of <see cref="Phases"/>, then the end of the last one.</param>
internal sealed record RestartTimes(string Slots, IReadOnlyList<DateTimeOffset> PhaseBoundaries)
{
    /// <summary>
    /// The phases of a restart. Drain lasts until the stop request, stop until the node is gone, start until the last Java process exists,
    /// join until all nodes are members, recovery until the cluster is green, and the rest until the next set begins.
    /// </summary>
    public static IReadOnlyList<string> Phases { get; } = ["drain", "stop", "start", "join", "recovery", "the rest"];

    public IEnumerable<double> Seconds => PhaseBoundaries.Zip(PhaseBoundaries.Skip(1), (from, to) => (to - from).TotalSeconds);

    /// <returns>A text such as "1.5 s into the stop of es-a1", or null if the time is not within this restart.</returns>
    public string? StepAt(DateTimeOffset time)
    {
        if (time < PhaseBoundaries[0] || time >= PhaseBoundaries[^1]) return null;

        var phase = PhaseBoundaries.Count(boundary => boundary <= time) - 1;
        return $"{(time - PhaseBoundaries[phase]).TotalSeconds:0.0} s into the {Phases[phase]} of {Slots}";
    }

    /// <param name="processStartTimes">When each slot's new process started.</param>
    internal static IReadOnlyList<RestartTimes> Of(
        IReadOnlyList<JournalEntry> journal, IReadOnlyDictionary<string, DateTimeOffset> processStartTimes)
    {
        var decisions = journal.Where(step => step.TookSeconds is null).ToList();
        var setOpenings = decisions.Where(step => step.Kind == nameof(DecisionKind.OpenSet)).ToList();
        var ends = setOpenings.Skip(1).Select(step => step.At).Append(journal[^1].At);
        return [.. setOpenings.Zip(ends, TimesOfSet)];

        RestartTimes TimesOfSet(JournalEntry opening, DateTimeOffset end)
        {
            var steps = decisions.Skip(decisions.IndexOf(opening) + 1).TakeWhile(step => step.Kind != opening.Kind).ToList();
            DateTimeOffset LastTimeOf(DecisionKind kind) => steps.FindLast(step => step.Kind == $"{kind}")?.At ?? opening.At;
            return InOrder(
                string.Join(' ', opening.Slots),
                opening.At,
                LastTimeOf(DecisionKind.Stop),
                LastTimeOf(DecisionKind.Start),
                opening.Slots.Max(slot => processStartTimes[slot]),
                LastTimeOf(DecisionKind.Unsuppress),
                LastTimeOf(DecisionKind.CloseSet),
                end);
        }
    }

    /// <summary>
    /// Clamps the timestamps into order. A phase that was not observed lasts zero seconds, so the phases always add up to the total.
    /// </summary>
    internal static RestartTimes InOrder(string slots, params DateTimeOffset[] boundaries) =>
        new(
            slots,
            [
                .. boundaries
                    .Select((_, index) => boundaries[..(index + 1)].Max())
                    .Select(mark => mark < boundaries[^1] ? mark : boundaries[^1])
            ]);
}
