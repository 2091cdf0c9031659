using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;

namespace Quorum.Bench;

/// <summary>Collects benchmark results and writes them to files.</summary>
/// <param name="Root">The repository's root folder.</param>
/// <param name="Runs">How many times each short benchmark runs.</param>
internal sealed record Measurements(string Root, int Runs)
{
    public List<Row> Rows { get; } = [];

    /// <summary>The name of the benchmark that is running.</summary>
    public string Point { get; set; } = "";

    /// <summary>Detailed output, such as timelines, by title. It is written to <c>bench.md</c> but not published.</summary>
    public Dictionary<string, string> Texts { get; } = [];

    /// <summary>The tables that have columns of their own, by the name of their benchmark.</summary>
    private Dictionary<string, string> Tables { get; } = [];

    public Shell Shell { get; } = new(Root, new Dictionary<string, string>());

    public void Add(Row row)
    {
        if (Rows.LastOrDefault()?.Point != row.Point) Console.WriteLine(PublishedTable.HeadingOf(Point, row.Point));
        Rows.Add(row with { Name = Point });
        Console.WriteLine(row.ToMarkdown());
    }

    /// <summary>Adds a table that results.md shows between two comments with the benchmark's name.</summary>
    public void AddTable(string markdown) => Console.WriteLine($"\n{Tables[Point] = markdown}\n");

    /// <summary>
    /// Writes <c>bench.json</c> and <c>bench.md</c>. When publishing, also updates results.md and docs/reference/benchmarks.md.
    /// </summary>
    public void Save(bool publish)
    {
        var artifacts = Directory.CreateDirectory(Path.Combine(Root, "artifacts")).FullName;
        File.WriteAllText(Path.Combine(artifacts, "bench.json"), JsonSerializer.Serialize(Rows, JsonSerializerOptions.Web));
        File.WriteAllText(Path.Combine(artifacts, "bench.md"), Markdown());
        if (!publish) return;
        var page = Path.Combine(Root, "workshop", "Bench", "results.md");
        var table = new PublishedTable(File.ReadAllText(page));
        // If the table keeps rows from an earlier run, the new rows are labelled with their own date.
        var isComplete = !table.Lines.Select(benchmark => benchmark.Key)
            .Intersect(AllBenchmarks.All.Keys)
            .Except(Rows.Select(row => row.Name))
            .Any();
        var note = isComplete ? "" : table.Caption.Contains(Machine(), StringComparison.Ordinal) ? $", {Today}" : $", {Today}, {Machine()}";
        File.WriteAllText(
            page, table.With($"{(isComplete ? Caption() : table.Caption)}\n\n{Row.Header}", AllBenchmarks.All.Keys, Lines(note)));

        var caption = $"Measured on {Today}: {Machine()}.";
        foreach (var (name, markdown) in Tables)
            File.WriteAllText(page, new PublishedTable(File.ReadAllText(page), name).With(caption, [markdown]));

        var manual = Path.Combine(Root, "docs", "reference", "benchmarks.md");
        File.WriteAllText(manual, UsersTable.InsertInto(File.ReadAllText(manual), new(File.ReadAllText(page))));
    }

    public static async Task<double> SecondsAsync(Func<Task> run)
    {
        var watch = Stopwatch.StartNew();
        await run();
        return watch.Elapsed.TotalSeconds;
    }

    private static string Today => $"{DateTime.UtcNow:yyyy-MM-dd}";

    private static string Caption() =>
        $"Measured on {Today}, unless a row has its own date: {Machine()}. Three numbers in a cell are minimum / **median** / maximum.";

    private static string Machine()
    {
        var model = (OperatingSystem.IsLinux() ? File.ReadLines("/proc/cpuinfo") : [])
            .FirstOrDefault(line => line.StartsWith("model name", StringComparison.Ordinal))?.Split(':', 2)[1].Trim();
        return $"{Environment.ProcessorCount} cores ({model ?? $"{RuntimeInformation.OSArchitecture}"}), "
            + $"{GC.GetGCMemoryInfo().TotalAvailableMemoryBytes >> 30} GiB of memory, "
            + $"{RuntimeInformation.OSDescription}, {RuntimeInformation.FrameworkDescription}";
    }

    private ILookup<string, string> Lines(string note) => (
        from block in Rows.GroupBy(row => (row.Name, row.Point))
        from line in block.Select(row => row.ToMarkdown()).Prepend(PublishedTable.HeadingOf(block.Key.Name, block.Key.Point, note))
        select (block.Key.Name, line)).ToLookup(each => each.Name, each => each.line);

    private string Markdown()
    {
        var text = new StringBuilder($"{Caption()}\n\n{Row.Header}\n");
        foreach (var line in Lines("").SelectMany(benchmark => benchmark)) text.Append(line).Append('\n');
        foreach (var (name, markdown) in Tables) text.Append($"\n### {name}\n\n{markdown}\n");
        foreach (var (title, lines) in Texts) text.Append($"\n### {title}\n\n```\n{lines}\n```\n");
        return text.ToString();
    }
}
