using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;

namespace Quorum.Bench;

/// <summary>One line of the table: ours and the peer, measured by turns in one run.</summary>
/// <param name="Unit">E.g. <c>s</c>, <c>1/s</c>, <c>MB</c>.</param>
/// <param name="Skipped">Why the peer, or ours, was not measured; named, never passed over.</param>
internal sealed record Row(
    string Point, string What, string Unit, IReadOnlyList<double> Ours, string Peer = "", IReadOnlyList<double>? Theirs = null)
{
    public string Skipped { get; init; } = "";

    public bool MoreIsBetter { get; init; }

    /// <summary>How many times better than the peer, median to median; null without a peer.</summary>
    public double? Times => Ours.Count == 0 || Theirs is not { Count: > 0 } ? null
        : MoreIsBetter ? Median(Ours) / Median(Theirs)
        : Median(Theirs) / Median(Ours);

    public string ToMarkdown()
    {
        var peer = Skipped.Length > 0 ? $"skipped: {Skipped}" : Theirs is null ? "" : $"{Cell(Theirs)}, {Peer}";
        return $"| {What} | {Cell(Ours)} | {peer} | {(Times is { } times ? $"{Number(times)}×" : "")} |";
    }

    private string Cell(IReadOnlyList<double> values) => values.Count switch
    {
        0 => "",
        1 => $"{Number(values[0])} {Unit}",
        _ => $"{Number(values.Min())} / **{Number(Median(values))}** / {Number(values.Max())} {Unit}",
    };

    private static double Median(IReadOnlyList<double> values) => values.Order().ElementAt(values.Count / 2);

    private static string Number(double value) => value.ToString(value >= 1000 ? "N0" : value >= 100 ? "0" : value >= 10 ? "0.0" : "0.00");
}

/// <summary>What was measured, and where it goes.</summary>
/// <param name="Root">The repository.</param>
/// <param name="Runs">How often each thing is measured.</param>
internal sealed record Measurements(string Root, int Runs)
{
    private const string Start = "<!-- bench:start -->", End = "<!-- bench:end -->";

    public List<Row> Rows { get; } = [];

    /// <summary>Longer texts by title.</summary>
    public Dictionary<string, string> Texts { get; } = [];

    public Shell Shell { get; } = new(Root, new Dictionary<string, string>());

    public void Add(Row row)
    {
        Rows.Add(row);
        Console.WriteLine(row.ToMarkdown());
    }

    /// <summary>Writes <c>bench.json</c> and <c>bench.md</c>, and the table into docs/benchmarks.md when it is to be published.</summary>
    public void Save(bool publish)
    {
        var artifacts = Directory.CreateDirectory(Path.Combine(Root, "artifacts")).FullName;
        File.WriteAllText(Path.Combine(artifacts, "bench.json"), JsonSerializer.Serialize(Rows, JsonSerializerOptions.Web));
        File.WriteAllText(Path.Combine(artifacts, "bench.md"), Markdown());
        if (!publish) return;
        var page = Path.Combine(Root, "docs", "benchmarks.md");
        var text = File.ReadAllText(page);
        var (from, to) = (text.IndexOf(Start, StringComparison.Ordinal) + Start.Length, text.IndexOf(End, StringComparison.Ordinal));
        File.WriteAllText(page, $"{text[..from]}\n{Markdown()}{text[to..]}");
    }

    public static async Task<double> SecondsAsync(Func<Task> run)
    {
        var watch = Stopwatch.StartNew();
        await run();
        return watch.Elapsed.TotalSeconds;
    }

    private string Markdown()
    {
        var text = new StringBuilder()
            .Append($"One run on {DateTime.UtcNow:yyyy-MM-dd}: {Environment.ProcessorCount} cores, ")
            .Append($"{RuntimeInformation.FrameworkDescription}. Where three numbers stand: least / **median** / most.\n\n")
            .Append("| what | ours | peer | times better |\n|---|---:|---:|---:|\n");
        foreach (var point in Rows.GroupBy(row => row.Point))
        {
            text.Append($"| **{point.Key}** | | | |\n");
            foreach (var row in point) text.Append(row.ToMarkdown()).Append('\n');
        }
        foreach (var (title, lines) in Texts) text.Append($"\n### {title}\n\n```\n{lines}\n```\n");
        return text.ToString();
    }
}
