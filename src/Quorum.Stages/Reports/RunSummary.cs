using Quorum.Capacity;
using Quorum.Foundation;
using Quorum.Reports;
using Quorum.Running.Display;
using Spectre.Console;

namespace Quorum.Reporting;

/// <summary>
/// What a run shows of its stages: a line for each as it ends; at the end what failed, in full and once, and the next commands.
/// </summary>
public static class RunSummary
{
    private const int StageWidth = 16, ResultWidth = 9, TimeWidth = 10;

    /// <param name="redaction">Null for the process's own.</param>
    public static void WriteStage(IAnsiConsole console, StageOutcome stage, Redaction? redaction = null)
    {
        redaction ??= Redaction.Shared;
        var columns = $"{stage.Stage,-StageWidth} {stage.Result,-ResultWidth} {Durations.Text(stage.Duration),TimeWidth}  ";
        var summary = stage.Result == StageResult.Failed ? "" : LiveProgress.Flat(redaction.Apply(stage.Summary));
        console.SayWithColour((columns + summary).TrimEnd(), $"{stage.Result}", Colour(stage.Result), indent: columns.Length);
        foreach (var (name, text) in stage.Facts.Where(fact => fact.Key is StageOutcome.Warning or RoomReport.Fact))
            console.Say($"  {name}: {redaction.Apply(text).ReplaceLineEndings($"{Environment.NewLine}    ")}");
    }

    /// <param name="hasReport">Whether the report tells more than this.</param>
    /// <param name="redaction">Null for the process's own.</param>
    public static void WriteEnd(IAnsiConsole console, IReadOnlyList<StageOutcome> stages, bool hasReport, Redaction? redaction = null) =>
        WriteEnd(console, new RunSubject(), stages, hasReport, redaction);

    internal static void WriteEnd(
        IAnsiConsole console, RunSubject subject, IReadOnlyList<StageOutcome> stages, bool hasReport, Redaction? redaction = null)
    {
        redaction ??= Redaction.Shared;
        WriteRuntime(console, stages, redaction);
        foreach (var failed in stages.Where(stage => stage.Result == StageResult.Failed))
        {
            var what = subject.Refusal is { } refusal ? $"{subject.WorkOf(failed.Stage)} {refusal}" : $"{failed.Stage} failed";
            console.Say($"{what}: {redaction.Apply(failed.Summary)}");
        }
        foreach (var next in stages.SelectMany(stage => stage.Next).Distinct())
            console.Say($"  → {redaction.Apply(next)}");
        if (hasReport) console.Say($"Details: artifacts/{HtmlReport.FileName}");
    }

    private static void WriteRuntime(IAnsiConsole console, IReadOnlyList<StageOutcome> stages, Redaction redaction)
    {
        var simulated = stages.FirstOrDefault(stage => stage.Facts.Any(fact => fact is { Key: "Runtime", Value: "simulated" }));
        if (simulated is null) return;

        var nodesAndReason = simulated.Facts.FirstOrDefault(fact => fact.Key == "Why").Value ?? "simulated nodes";
        console.Say($"This cluster has {redaction.Apply(nodesAndReason).TrimEnd('.')}.");

        // If an engine is running, the stage has its own advice on how to get real nodes.
        if (simulated.Next is []) console.Say("With a Docker engine, a new cluster runs real Elasticsearch.");
    }

    private static Color Colour(StageResult result) => result switch
    {
        StageResult.Failed => Color.Red,
        StageResult.Changed => Color.Green,
        StageResult.Planned => Color.Yellow,
        _ => Color.Grey,
    };
}
