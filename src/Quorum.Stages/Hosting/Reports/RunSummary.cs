using Quorum.Base.Running.Display;
using Quorum.Features.Capacity;
using Quorum.Foundation;
using Spectre.Console;

namespace Quorum.Hosting.Reports;

/// <summary>
/// Prints a run's results to the console. Each stage gets one line when it finishes. The full error messages and the suggested next
/// commands follow at the end of the run.
/// </summary>
internal static class RunSummary
{
    private const int StageWidth = 16, ResultWidth = 10, TimeWidth = 10;

    /// <param name="redaction">Hides secrets in the output. If null, the process-wide instance is used.</param>
    public static void WriteStage(IAnsiConsole console, StageOutcome stage, Redaction? redaction = null)
    {
        redaction ??= Redaction.Shared;
        var columns = $"{stage.Stage,-StageWidth} {stage.Result,-ResultWidth}{Durations.Text(stage.Duration),TimeWidth}  ";
        var summary = stage.Result == StageResult.Failed ? "" : LiveProgress.SingleLine(redaction.Apply(stage.Summary));
        console.SayWithColour((columns + summary).TrimEnd(), $"{stage.Result}", Colour(stage.Result), indent: columns.Length);
        foreach (var (name, text) in stage.Facts.Where(fact => fact.Key is StageOutcome.Warning or CapacityReport.FactLabel))
            console.Say($"  {name}: {redaction.Apply(text).ReplaceLineEndings($"{Environment.NewLine}    ")}");
    }

    internal static void WriteEnd(
        IAnsiConsole console, RunSubject subject, IReadOnlyList<StageOutcome> stages, bool hasReport, Redaction? redaction = null)
    {
        redaction ??= Redaction.Shared;
        WriteRuntime(console, stages, redaction);
        foreach (var incomplete in stages.Where(stage => stage.Result == StageResult.Incomplete))
            console.Say($"{incomplete.Stage} is incomplete: {redaction.Apply(Problem.ToException(incomplete.Undone)!.Message)}");
        foreach (var failed in stages.Where(stage => stage.Result == StageResult.Failed))
        {
            var failureHeadline = subject.StopPhrase is { } refusal
                ? $"{subject.CommandNameOf(failed.Stage)} {refusal}"
                : $"{failed.Stage} failed";
            console.Say($"{failureHeadline}: {redaction.Apply(failed.Summary)}");
        }
        foreach (var next in stages.SelectMany(stage => stage.Next).Distinct())
            console.Say($"  → {redaction.Apply(next)}");
        if (hasReport) console.Say($"Details: artifacts/{HtmlReport.FileName}");
    }

    /// <summary>
    /// Says that the nodes are simulated when that is news: the user did not ask for it, and either the embedded AWS has just started, or
    /// there is advice on how to get real nodes.
    /// </summary>
    private static void WriteRuntime(IAnsiConsole console, IReadOnlyList<StageOutcome> stages, Redaction redaction)
    {
        var simulated = stages.FirstOrDefault(stage => stage.Facts.Any(fact => fact is { Key: "Runtime", Value: "simulated" }));
        if (simulated is null or { Result: StageResult.Unchanged, Next: [] }) return;
        if (simulated.Facts.Any(fact => fact is { Key: "LocalRuntime", Value: "simulated" })) return;

        var nodesAndReason = simulated.Facts.FirstOrDefault(fact => fact.Key == "Why").Value ?? "simulated nodes";
        console.Say($"This cluster has {redaction.Apply(nodesAndReason).TrimEnd('.')}.");

        // If Docker is already running, other advice explains how to get real nodes.
        if (simulated is { Result: StageResult.Changed, Next: [] })
            console.Say("With a Docker engine, a new cluster runs real Elasticsearch.");
    }

    private static Color Colour(StageResult result) => result switch
    {
        StageResult.Failed or StageResult.Incomplete => Color.Red,
        StageResult.Changed => Color.Green,
        StageResult.Planned => Color.Yellow,
        _ => Color.Grey,
    };
}
