using System.Collections.Immutable;

namespace Quorum.Rollout.Reshaping;

/// <summary>How a reshaping ended.</summary>
/// <param name="Why">All refusals, or the reason for the halt. Empty if the reshaping completed, or if it stopped because its last roll did
/// not complete.</param>
/// <param name="Removed">The slots that have no data and no service any more, so their instances can be deleted. Empty unless the reshaping
/// completed.</param>
public sealed record ReshapeResult(
    RollEnd End,
    ImmutableArray<Finding> Why,
    ImmutableArray<RollResult> Rolls,
    IReadOnlyList<string> Removed,
    DrainPace Pace);

/// <summary>How much data was moved off drained slots, and how long that took.</summary>
public readonly record struct DrainPace(long Bytes, TimeSpan Took)
{
    public bool IsKnown => Bytes > 0 && Took > TimeSpan.Zero;
}
