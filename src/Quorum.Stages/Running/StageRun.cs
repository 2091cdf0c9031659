using Quorum.Foundation;

namespace Quorum.Pipeline;

/// <summary>What a stage returns: what it says to people, and what it made for the next stage.</summary>
public sealed record StageRun<T>(StageOutcome Outcome, T Value);
