using Quorum.Foundation;

namespace Quorum.Base.Running;

/// <summary>What a stage returns: what it says to people, and what it made for the next stage.</summary>
internal sealed record StageRun<T>(StageOutcome Outcome, T Value);
