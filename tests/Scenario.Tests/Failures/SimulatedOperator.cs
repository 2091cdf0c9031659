using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.Failures;

/// <summary>
/// Simulates an operator who does not know what went wrong. The operator follows the first line of advice from <c>Status</c> or from a
/// failed command, and runs <c>Status</c> again after each success until no advice is left.
/// </summary>
internal sealed class SimulatedOperator(Lab lab, FailureScenario scenario)
{
    private const string Status = "Status";

    /// <summary>The maximum number of times that the same command may be advised before the advice counts as a loop.</summary>
    private const int MaxAttempts = 3;

    private readonly List<string> _followedCommands = [];
    private readonly List<(string AdvicePhrase, Func<Lab, Task> Run)> _manualSteps = [.. scenario.ManualSteps];

    /// <summary>A line of advice at which the operator stops, because the work is already done when that line appears.</summary>
    public string? StopAtAdvice { get; init; }

    /// <summary>Overrides how commands are run, for example to use an IAM role instead of the lab's administrator.</summary>
    public Func<string, Task<LabRun>>? RunOverride { get; init; }

    /// <returns>The commands that were run.</returns>
    public async Task<IReadOnlyList<string>> FollowAdviceAsync()
    {
        var run = await RunAsync(scenario.FirstCommand);
        while (true)
        {
            if (run.Succeeded && !IsStatus(run.Command)) run = await RunAsync(Status);
            if (PrintedAdvice.First(run.Output, scenario.SkippedAdvice) is not { } advice)
            {
                Require(run.Succeeded, $"{run.Command} failed, and printed no command");
                return _followedCommands;
            }
            if (advice.Line == StopAtAdvice) return _followedCommands;
            advice.ApplyEdits(lab);
            await PrintedEc2Call.ExecuteAsync(lab, advice.Line);
            foreach (var step in _manualSteps.FindAll(step => advice.Line.Contains(step.AdvicePhrase, StringComparison.Ordinal)))
            {
                _manualSteps.Remove(step);
                await step.Run(lab);
            }
            foreach (var command in advice.Commands)
            {
                run = await RunAsync(command);
                if (!run.Succeeded || scenario.RunsOnlyFirstCommand) break;
            }
        }
    }

    private static bool IsStatus(string command) => PrintedAdvice.SplitArguments(command)[0] == Status;

    private async Task<LabRun> RunAsync(string command)
    {
        // Status advises running Status again when the only fix is to wait.
        if (IsStatus(command) && _followedCommands is [.., var last] && IsStatus(last)) await lab.PauseAsync();
        else _followedCommands.Add(command);
        Require(
            IsStatus(command) || _followedCommands.Count(each => each == command) <= MaxAttempts,
            $"the advice goes round in circles: {command}");
        if (scenario.BeforeEachCommand is not null) await scenario.BeforeEachCommand(lab, command);
        return await (RunOverride?.Invoke(command) ?? lab.RunAsync(command));
    }
}
