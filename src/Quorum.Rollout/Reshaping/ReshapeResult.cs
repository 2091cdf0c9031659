using System.Collections.Immutable;
using Quorum.Rollout.Driving;

namespace Quorum.Rollout.Reshaping;

/// <summary>The result of a reshaping, which adds slots, removes slots or changes their roles.</summary>
/// <param name="Why">The reasons why the change was refused or halted. Empty if the change completed. Also empty if the last roll did not
/// complete, because that roll's result has the reason.</param>
/// <param name="Removed">The slots that have no data and no service any more, so their instances can be deleted. Empty unless the reshaping
/// completed.</param>
internal sealed record ReshapeResult(
    RollEnd End,
    ImmutableArray<Finding> Why,
    ImmutableArray<RollResult> Rolls,
    IReadOnlyList<string> Removed,
    DrainPace Pace);

/// <summary>How much data was moved off drained slots, and how long that took.</summary>
internal readonly record struct DrainPace(long Bytes, TimeSpan Took)
{
    public bool IsKnown => Bytes > 0 && Took > TimeSpan.Zero;
}
