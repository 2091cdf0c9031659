using Quorum.Capacity;
using Quorum.Foundation;
using Quorum.Reports;
using Spectre.Console;

namespace Quorum.Reporting;

/// <summary>
/// What a run shows of its stages: a line for each as it ends; at the end what failed, in full and once, and the next commands.
/// </summary>
/// <remarks>Written past the console's layout, which would wrap what people search for or copy.</remarks>
public static class RunSummary
{
    private const int StageWidth = 16, ResultWidth = 9, TimeWidth = 10;

    /// <param name="redaction">Null for the process's own.</param>
    public static void WriteStage(IAnsiConsole console, StageOutcome stage, Redaction? redaction = null)
    {
        var output = console.Profile.Out.Writer;
        output.Write($"{stage.Stage,-StageWidth} ");
        console.Write(new Text($"{stage.Result,-ResultWidth}", new Style(Colour(stage.Result))));
        var summary = stage.Result == StageResult.Failed ? "" : LiveProgress.Flat((redaction ?? Redaction.Shared).Apply(stage.Summary));
        output.WriteLine($" {Durations.Text(stage.Duration),TimeWidth}  {summary}".TrimEnd());
        foreach (var (name, text) in stage.Facts.Where(fact => fact.Key is StageOutcome.Warning or RoomReport.Fact))
            output.WriteLine($"  {name}: {(redaction ?? Redaction.Shared).Apply(text).ReplaceLineEndings($"{output.NewLine}    ")}");
    }

    /// <param name="hasReport">Whether the report tells more than this.</param>
    /// <param name="redaction">Null for the process's own.</param>
    public static void WriteEnd(IAnsiConsole console, IReadOnlyList<StageOutcome> stages, bool hasReport, Redaction? redaction = null) =>
        WriteEnd(console, new RunSubject(), stages, hasReport, redaction);

    internal static void WriteEnd(
        IAnsiConsole console, RunSubject subject, IReadOnlyList<StageOutcome> stages, bool hasReport, Redaction? redaction = null)
    {
        redaction ??= Redaction.Shared;
        var output = console.Profile.Out.Writer;
        var simulated = stages.FirstOrDefault(stage => stage.Facts.Any(fact => fact is { Key: "Runtime", Value: "simulated" }));
        // Where an engine runs, the stage has named the way to real nodes itself.
        var general = simulated is { Next: [] } ? " With a Docker engine, a new cluster runs real Elasticsearch." : "";
        if (simulated is not null) output.WriteLine($"The nodes are simulated: no Elasticsearch runs.{general}");
        foreach (var failed in stages.Where(stage => stage.Result == StageResult.Failed))
        {
            var what = subject.Refusal is { } refusal ? $"{subject.WorkOf(failed.Stage)} {refusal}" : $"{failed.Stage} failed";
            output.WriteLine($"{what}: {redaction.Apply(failed.Summary)}");
        }
        foreach (var next in stages.SelectMany(stage => stage.Next).Distinct())
            output.WriteLine($"  → {redaction.Apply(next)}");
        if (hasReport) output.WriteLine($"Details: artifacts/{HtmlReport.FileName}");
    }

    private static Color Colour(StageResult result) => result switch
    {
        StageResult.Failed => Color.Red,
        StageResult.Changed => Color.Green,
        StageResult.Planned => Color.Yellow,
        _ => Color.Grey,
    };
}
