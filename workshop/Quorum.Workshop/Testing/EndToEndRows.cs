using System.Text.Json;
using Quorum.Foundation;
using Quorum.Operations.Drills;
using Quorum.Operations.Roll.Proof;

namespace Quorum.Workshop.Testing;

/// <summary>
/// Writes <c>containers.json</c> and <c>containers.md</c> after each end-to-end test, so that an interrupted run still has a report.
/// </summary>
internal sealed class EndToEndRows(ArtifactStore artifacts, Action<string> log)
{
    private const string Passed = "Held", Failed = "Broken", NotRun = "NotRun";

    private static readonly string[] Columns =
        ["test", "verdict", "s", "acknowledged", "lost", "disagree", "red", "zones down", "write gap", "read gap", "seen"];

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web) { WriteIndented = true };

    private readonly OrderedDictionary<string, Row> _rows = [];
    private int _chosenCount, _finishedCount;

    public string Counts => $"containers: {Count(Passed)} held, {Count(Failed)} broken, {Count(NotRun)} not run";

    public void Begin(IReadOnlyList<TestCase> tests, IReadOnlyList<TestCase> requested, EndToEndChoice choice)
    {
        foreach (var test in tests)
        {
            var description = test.TraitValues("Promise").FirstOrDefault(test.DisplayName);
            var skipReason = requested.Contains(test) ? choice.SkipReason(test) : "not chosen";
            _rows.Add(test.EndToEndName!, new(test.EndToEndName!, description, NotRun, 0, skipReason ?? "the run ended before it"));
        }

        _chosenCount = requested.Count(test => choice.SkipReason(test) is null);
        log($"running {Words.Count(_chosenCount, "end-to-end test")}");
        Write();
    }

    public void Add(TestResult result)
    {
        if (result.Case?.EndToEndName is not { } name) return;

        var verdict = result.Outcome switch
        {
            TestOutcome.Passed => Passed,
            TestOutcome.Failed => Failed,
            _ => NotRun,
        };
        var row = _rows[name] with { Verdict = verdict, Seconds = result.Seconds, Saw = result.Reason.Split("   at ")[0].Trim() };

        // A scenario that passes writes its observations to the test output as JSON.
        if (result.Output.StartsWith('{') && JsonSerializer.Deserialize<Row>(result.Output, Json) is { } reported)
            row = reported with { Name = name, Promise = row.Promise, Verdict = verdict };

        _rows[name] = row with { Seconds = Math.Round(row.Seconds, 1) };
        log($"{++_finishedCount} of {_chosenCount}, {name}: {Label(verdict)} after {result.Seconds:0} s. {row.Saw.Split('\n')[0]}".Trim());
        Write();
    }

    private static string Label(string verdict) => verdict switch
    {
        Passed => "held",
        Failed => "BROKEN",
        _ => "not run",
    };

    private static string[] Cells(Row row)
    {
        string[] numbers = row.Proof is { } proof
            ?
            [
                $"{proof.Acknowledged}", $"{proof.Lost.Count}", $"{proof.Disagreements.Count}",
                proof.RedMoments is [] ? "0" : $"{proof.RedSeconds:0.0} s", $"{proof.MostZonesDown}",
                FormatPause(proof.WorstWrite), FormatPause(proof.WorstRead),
            ]
            : ["", "", "", "", "", "", ""];
        var observations = row.Saw.Replace("|", "\\|", StringComparison.Ordinal).ReplaceLineEndings(" ");
        return [row.Name, Label(row.Verdict), row.Verdict == NotRun ? "" : $"{row.Seconds:0.0}", .. numbers, observations];
    }

    private static string FormatPause(ProofMoment? moment) =>
        moment is null ? "" : $"{moment.Length.TotalSeconds:0.0} s{(moment.Step.Length > 0 ? $" ({moment.Step})" : "")}";

    private int Count(string verdict) => _rows.Values.Count(row => row.Verdict == verdict);

    private void Write()
    {
        string[][] lines = [Columns, [.. Columns.Select(_ => "---")], .. _rows.Values.Select(Cells)];
        artifacts.WriteText("containers.md", string.Concat(lines.Select(cells => $"| {string.Join(" | ", cells)} |\n")));
        artifacts.WriteText("containers.json", JsonSerializer.Serialize(_rows.Values, Json));
    }

    private sealed record Row(
        string Name, string Promise, string Verdict, double Seconds, string Saw, ProofResult? Proof = null, DrillResult? Drill = null);
}
