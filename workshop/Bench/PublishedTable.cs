using System.Text.RegularExpressions;

namespace Quorum.Bench;

/// <summary>
/// The table in results.md or docs/reference/benchmarks.md. In results.md, each heading names the benchmark that produced the rows below
/// it.
/// </summary>
/// <param name="name">The name in the comments that mark the table's start and end.</param>
internal sealed partial class PublishedTable(string page, string name = "bench")
{
    private readonly int _tableStart = page.IndexOf(Marker(name, "start"), StringComparison.Ordinal) + Marker(name, "start").Length;
    private readonly int _tableEnd = page.IndexOf(Marker(name, "end"), StringComparison.Ordinal);

    /// <summary>The line that states the date and the machine of the measurements.</summary>
    public string Caption => TableLines[0];

    /// <summary>The headings and rows of each benchmark. Text before the first heading is omitted.</summary>
    public ILookup<string, string> Lines
    {
        get
        {
            var benchmark = "";
            return TableLines.Select(line =>
                (Benchmark: benchmark = HeadingPattern.Match(line) is { Success: true } found ? found.Groups[1].Value : benchmark, line))
                .Where(each => each.Benchmark.Length > 0).ToLookup(each => each.Benchmark, each => each.line);
        }
    }

    private string[] TableLines => page[_tableStart.._tableEnd].Trim().Split('\n', StringSplitOptions.TrimEntries);

    [GeneratedRegex(@"^\| `([a-z-]+)`: \*\*")]
    private static partial Regex HeadingPattern { get; }

    public static string HeadingOf(string benchmark, string title, string note = "") => $"| `{benchmark}`: **{title}**{note} |";

    /// <summary>
    /// Returns the page with new rows for the measured benchmarks. Other rows are kept, unless their benchmark no longer exists.
    /// </summary>
    /// <param name="preamble">The text before the first heading.</param>
    public string With(string preamble, IEnumerable<string> benchmarks, ILookup<string, string> measured)
    {
        var lines = benchmarks.SelectMany(benchmark => measured.Contains(benchmark) ? measured[benchmark] : Lines[benchmark]);
        return With(preamble, lines);
    }

    /// <summary>Returns the page with the whole table replaced.</summary>
    public string With(string preamble, IEnumerable<string> lines) =>
        $"{page[.._tableStart]}\n{preamble}\n{string.Join('\n', lines)}\n{page[_tableEnd..]}";

    private static string Marker(string table, string edge) => $"<!-- {table}:{edge} -->";
}
