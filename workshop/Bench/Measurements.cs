using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;

namespace Quorum.Bench;

/// <summary>What was measured, and where it goes.</summary>
/// <param name="Root">The repository.</param>
/// <param name="Runs">How often each quick thing is measured.</param>
internal sealed record Measurements(string Root, int Runs)
{
    private const string Start = "<!-- bench:start -->", End = "<!-- bench:end -->";

    private Task<Attempt>? _compose;

    public List<Row> Rows { get; } = [];

    /// <summary>Longer texts by title.</summary>
    public Dictionary<string, string> Texts { get; } = [];

    public Shell Shell { get; } = new(Root, new Dictionary<string, string>());

    /// <summary>The peer of several rows, measured once.</summary>
    public Task<Attempt> ComposeAsync() => _compose ??= Attempt.OfAsync(() => Compose.SecondsToGreenAsync(Shell));

    public void Add(Row row)
    {
        if (Rows.LastOrDefault()?.Point != row.Point) Console.WriteLine(Heading(row.Point));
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

    private static string Heading(string point) => $"| **{point}** | | | | |";

    private static string Hardware()
    {
        var model = (OperatingSystem.IsLinux() ? File.ReadLines("/proc/cpuinfo") : [])
            .FirstOrDefault(line => line.StartsWith("model name", StringComparison.Ordinal))?.Split(':', 2)[1].Trim();
        return $"{Environment.ProcessorCount} cores ({model ?? $"{RuntimeInformation.OSArchitecture}"}), "
            + $"{GC.GetGCMemoryInfo().TotalAvailableMemoryBytes >> 30} GiB of memory";
    }

    private string Markdown()
    {
        var text = new StringBuilder()
            .Append($"One run on {DateTime.UtcNow:yyyy-MM-dd}: {Hardware()}, {RuntimeInformation.OSDescription}, ")
            .Append($"{RuntimeInformation.FrameworkDescription}. Where three numbers stand: least / **median** / most.\n\n")
            .Append($"{Row.Header}\n");
        foreach (var point in Rows.GroupBy(row => row.Point))
        {
            text.Append($"{Heading(point.Key)}\n");
            foreach (var row in point) text.Append(row.ToMarkdown()).Append('\n');
        }
        foreach (var (title, lines) in Texts) text.Append($"\n### {title}\n\n```\n{lines}\n```\n");
        return text.ToString();
    }
}
