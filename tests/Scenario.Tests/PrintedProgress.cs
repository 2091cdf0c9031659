using System.Text.RegularExpressions;
using Quorum.Foundation;

namespace Quorum.Scenarios;

/// <summary>Lets a scenario react to the progress lines of a run. A run prints such a line whenever an item's state changes.</summary>
internal static partial class PrintedProgress
{
    /// <summary>Matches a line such as <c>12:00:05 es-a1: stopping 33 % (3 s left)</c>. The state excludes the last two parts.</summary>
    [GeneratedRegex(@"(?m)^\d\d:\d\d:\d\d (?<item>.+?): (?<state>.*?)( \d+ %)?( \(.*\))?\r?$")]
    private static partial Regex ProgressLine { get; }

    public static IEnumerable<StageProgress> In(string printed) =>
        ProgressLine.Matches(printed).Select(line => new StageProgress(line.Groups["item"].Value, line.Groups["state"].Value));

    /// <summary>Returns hooks that receive each step as soon as it is printed.</summary>
    public static RunHooks Watch(Action<StageProgress> onStep) => new()
    {
        OnOutput = printed =>
        {
            foreach (var step in In(printed)) onStep(step);
        },
    };

    /// <summary>Runs a command, and presses Ctrl+C at the first step that meets the condition. The command must then fail.</summary>
    public static async Task<StageOutcome> InterruptAsync(this Lab lab, string[] command, Func<StageProgress, bool> isDue)
    {
        using var ctrlC = new CancellationTokenSource();
        var hooks = Watch(step =>
        {
            if (isDue(step)) ctrlC.Cancel();
        });

        var failure = await lab.FailureOfAsync(command, hooks with { CtrlC = ctrlC.Token });
        Assert.True(ctrlC.IsCancellationRequested, $"the run failed before the step was printed: {failure.Summary}");
        return failure;
    }

    /// <summary>Interrupts a command between two steps, when it reports the item in the given state or, by default, in any state.</summary>
    public static async Task InterruptAtAsync(this Lab lab, string[] command, string item, string? state = null)
    {
        var failure = await lab.InterruptAsync(command, step => step.Item == item && (state ?? step.State) == step.State);
        Assert.StartsWith("The command was interrupted", failure.Summary);
    }
}
