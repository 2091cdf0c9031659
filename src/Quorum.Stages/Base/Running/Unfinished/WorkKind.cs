using Quorum.Foundation;

namespace Quorum.Base.Running.Unfinished;

/// <summary>Defines what may run after a command was interrupted. It is a row in <see cref="UnfinishedWorkRules"/>.</summary>
/// <param name="Commands">The interrupted commands that share this row, e.g. Deploy and RollService.</param>
/// <param name="RerunDescription">What rerunning the interrupted command does. This text appears in the manual.</param>
internal sealed record WorkKind(string[] Commands, string RerunDescription, FixableProblems Fixes, params WorkHandlingRule[] Rules);

/// <summary>A rule for how the listed commands handle an earlier run's unfinished work.</summary>
internal sealed record WorkHandlingRule(WorkHandling Handling, string[] Commands)
{
    /// <summary>The manual's description of when the rule applies, or null if it always applies.</summary>
    public string? Condition { get; private init; }

    private Func<Advice, WorkRecord, bool> Predicate { get; init; } = (_, _) => true;

    public WorkHandlingRule If(string condition, Func<Advice, WorkRecord, bool> predicate) =>
        this with { Condition = condition, Predicate = predicate };

    public bool Applies(Advice newCommand, WorkRecord earlier) => Commands.Contains(newCommand.Target) && Predicate(newCommand, earlier);
}
