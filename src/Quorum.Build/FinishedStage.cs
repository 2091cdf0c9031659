using Quorum.Foundation;

namespace Quorum.Build;

/// <summary>The outcome of one target, as the run's summary shows it.</summary>
public sealed class FinishedStage
{
    private readonly StageOutcome _outcome;

    internal FinishedStage(StageOutcome outcome) => _outcome = outcome;

    /// <summary>The target's name, such as <c>RollService</c>.</summary>
    public string Name => _outcome.Stage;

    /// <summary>"Changed", "Unchanged", "Failed", "Planned" in a dry run, or "Done" for a target of your own.</summary>
    public string Result => $"{_outcome.Result}";

    /// <summary>What the target did, or why it failed.</summary>
    public string Summary => Redaction.Shared.Apply(_outcome.Summary);
}
