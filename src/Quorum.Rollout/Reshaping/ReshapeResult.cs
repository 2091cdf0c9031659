using System.Collections.Immutable;

namespace Quorum.Rollout.Reshaping;

/// <summary>How a reshaping ended.</summary>
/// <param name="Why">
/// Every refusal, or the reason for the halt. It is empty when the reshaping completed, and when its last roll ended
/// it.
/// </param>
/// <param name="Removed">
/// The slots that hold nothing and have no service, so that their instances may go. It is empty unless the reshaping
/// completed.
/// </param>
public sealed record ReshapeResult(
    RollEnd End,
    ImmutableArray<Finding> Why,
    ImmutableArray<RollResult> Rolls,
    IReadOnlyList<string> Removed,
    DrainPace Pace);

/// <summary>How much was moved off slots, and how long that took.</summary>
public readonly record struct DrainPace(long Bytes, TimeSpan Took)
{
    public bool IsKnown => Bytes > 0 && Took > TimeSpan.Zero;
}
