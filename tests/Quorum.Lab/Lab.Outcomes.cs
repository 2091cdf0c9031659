using Quorum.Base.Running;
using Quorum.Foundation;
using Quorum.Operations.Roll;

namespace Quorum.Testing;

// Helpers that run a command line, and read what the run has reported. They do not suit a view such as Status, which reports no outcome.
internal sealed partial class Lab
{
    /// <summary>What the last command has found out, even if it failed.</summary>
    public RunResults LastResults => _results;

    /// <summary>The roll of the last command, even if it halted.</summary>
    public RolledCluster LastRoll => _results.Roll.Last ?? throw new GuaranteeViolatedException("the run did not reach its roll");

    /// <summary>Runs a command that must succeed, and returns the outcome of the target that is named first.</summary>
    public Task<StageOutcome> OutcomeOfAsync(string command) => OutcomeOfAsync(PrintedAdvice.SplitArguments(command));

    /// <inheritdoc cref="OutcomeOfAsync(string)"/>
    public async Task<StageOutcome> OutcomeOfAsync(string[] arguments, RunHooks? hooks = null)
    {
        var run = await RunAsync(arguments, hooks);
        GuaranteeViolatedException.Require(run.Succeeded, $"{run.Command} failed: {run.Output}");
        return LastReport().Stages.Single(stage => stage.Stage == arguments[0]);
    }

    /// <summary>
    /// Runs a command that must fail, and returns the outcome of the first stage that failed. Its summary is the error, and its next steps
    /// are those that the run printed.
    /// </summary>
    public Task<StageOutcome> FailureOfAsync(string command) => FailureOfAsync(PrintedAdvice.SplitArguments(command));

    /// <inheritdoc cref="FailureOfAsync(string)"/>
    public async Task<StageOutcome> FailureOfAsync(string[] arguments, RunHooks? hooks = null)
    {
        var run = await RunAsync(arguments, hooks);
        GuaranteeViolatedException.Require(!run.Succeeded, $"{run.Command} did not fail: {run.Output}");

        // A stage's own steps are formatted when they are read. After the run, their commands would lack the run's options.
        const string arrow = "  → ";
        var printedSteps = run.Output.Split('\n').Where(line => line.StartsWith(arrow, StringComparison.Ordinal));
        var failure = LastReport().Stages.First(stage => stage.Result is StageResult.Failed or StageResult.Incomplete);
        var error = Problem.ToException(failure.Undone)?.Message ?? failure.Summary;
        return failure with { Summary = error, Next = string.Join('\n', printedSteps.Select(line => line[arrow.Length..])) };
    }
}
