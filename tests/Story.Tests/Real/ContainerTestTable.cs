using System.Text.Json;
using Quorum.Smoke;
using Spectre.Console;

namespace Quorum.Stories.Real;

/// <summary>The rows for people: on the terminal, as Markdown, as JSON.</summary>
public static class ContainerTestTable
{
    private static readonly string[] Columns =
        ["test", "verdict", "s", "acknowledged", "lost", "disagree", "red", "zones down", "write gap", "read gap"];

    /// <summary>Tests that restart the same six nodes, ours first.</summary>
    private static readonly (string Test, string Way)[] Ways =
    [
        ("config-roll", "Quorum"),
        ("careless", "a loop, the next node when the last one has joined"),
        ("by-script", "Elasticsearch's own steps, one node at a time"),
    ];

    private static readonly string[] WayColumns = ["the same restarts by", "s", "beside ours", "red", "zones down", "lost", "longest gap"];

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web) { WriteIndented = true };

    public static void Write(IAnsiConsole console, IReadOnlyList<ContainerTestRow> rows)
    {
        foreach (var left in rows.Where(row => row.Verdict == Verdict.NotRun).GroupBy(row => row.Saw, row => row.Name))
            console.Write(new Text($"not run ({left.Key}): {string.Join(", ", left)}\n"));
        var ran = rows.Where(row => row.Verdict != Verdict.NotRun).ToList();
        WriteTable(Columns, ran.Select(row => Cells(row, withSteps: false)));
        // What was seen takes sentences: below the table, where they have the whole width.
        foreach (var row in ran) console.Write(new Text($"{row.Name}: {row.Saw.ReplaceLineEndings(" ").Trim()}\n"));
        if (Compared(rows) is { Count: > 0 } compared) WriteTable(WayColumns, compared);

        void WriteTable(IEnumerable<string> columns, IEnumerable<IEnumerable<string>> lines)
        {
            var table = new Table().Border(console.Profile.Capabilities.Unicode ? TableBorder.Rounded : TableBorder.Ascii);
            foreach (var column in columns) table.AddColumn(new TableColumn(column) { NoWrap = column is "test" or "verdict" });
            foreach (var line in lines) table.AddRow(line.Select(cell => new Text(cell)));
            console.Write(table);
        }
    }

    public static string Markdown(IReadOnlyList<ContainerTestRow> rows)
    {
        var tests = Table(Columns.Append("seen"), rows.Select(row => Cells(row, withSteps: true).Append(row.Saw)));
        return Compared(rows) is { Count: > 0 } compared ? $"{tests}\n{Table(WayColumns, compared)}" : tests;

        static string Table(IEnumerable<string> columns, IEnumerable<IEnumerable<string>> lines)
        {
            IEnumerable<IEnumerable<string>> all = [columns, columns.Select(_ => "---"), .. lines];
            return string.Concat(all.Select(line => $"| {string.Join(" | ", line.Select(Escaped))} |\n"));
        }

        static string Escaped(string cell) => cell.Replace("|", "\\|", StringComparison.Ordinal).ReplaceLineEndings(" ");
    }

    public static string ToJson(IReadOnlyList<ContainerTestRow> rows) => JsonSerializer.Serialize(rows, Json);

    internal static string Word(Verdict verdict) => verdict switch
    {
        Verdict.Held => "held",
        Verdict.Broken => "BROKEN",
        _ => "not run",
    };

    /// <summary>Empty when ours did not hold or no other way ran.</summary>
    private static List<string[]> Compared(IReadOnlyList<ContainerTestRow> rows)
    {
        var held = Ways
            .Select(way => (way.Way, Row: rows.FirstOrDefault(row => row.Name == way.Test && row.Verdict == Verdict.Held)))
            .Where(way => way.Row is { Proof: not null })
            .ToList();
        if (held.Count < 2 || held[0].Row!.Name != Ways[0].Test) return [];
        return [.. held.Select(way => (string[])
        [
            way.Way, $"{way.Row!.Seconds:0.0}", $"{way.Row.Seconds / held[0].Row!.Seconds:0.00} ×", Red(way.Row.Proof!),
            $"{way.Row.Proof!.MostZonesDown}", $"{way.Row.Proof.Lost.Count}",
            $"{Math.Max(way.Row.Proof.LongestWriteGap.TotalSeconds, way.Row.Proof.LongestReadGap.TotalSeconds):0.0} s",
        ])];
    }

    private static IEnumerable<string> Cells(ContainerTestRow row, bool withSteps)
    {
        string[] numbers = row.Proof is { } proof
            ?
            [
                $"{proof.Acknowledged}", $"{proof.Lost.Count}", $"{proof.Disagreements.Count}", Red(proof),
                $"{proof.MostZonesDown}", Gap(proof.WorstWrite, withSteps), Gap(proof.WorstRead, withSteps),
            ]
            : ["", "", "", "", "", "", ""];
        return [row.Name, Word(row.Verdict), row.Verdict == Verdict.NotRun ? "" : $"{row.Seconds:0.0}", .. numbers];
    }

    private static string Red(ProofResult proof) => proof.RedMoments.Count == 0 ? "0" : $"{proof.RedSeconds:0.0} s";

    private static string Gap(ProofMoment? moment, bool withStep) => moment is null ? ""
        : $"{moment.Length.TotalSeconds:0.0} s{(withStep && moment.Step.Length > 0 ? $" ({moment.Step})" : "")}";
}
