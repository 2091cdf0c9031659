using System.Text.RegularExpressions;

namespace Quorum.Bench;

/// <summary>
/// The table in results.md or docs/reference/benchmarks.md. Each heading names the benchmark that produced the rows below it.
/// </summary>
internal sealed partial class PublishedTable(string page)
{
    private const string Start = "<!-- bench:start -->", End = "<!-- bench:end -->";

    private readonly int _from = page.IndexOf(Start, StringComparison.Ordinal) + Start.Length;
    private readonly int _to = page.IndexOf(End, StringComparison.Ordinal);

    /// <summary>The line that states the date and the machine of the measurements.</summary>
    public string Caption => All[0];

    /// <summary>The headings and rows of each benchmark. Text before the first heading is omitted.</summary>
    public ILookup<string, string> Lines
    {
        get
        {
            var point = "";
            return All.Select(line =>
                (Point: point = HeadingPattern.Match(line) is { Success: true } found ? found.Groups[1].Value : point, line))
                .Where(each => each.Point.Length > 0).ToLookup(each => each.Point, each => each.line);
        }
    }

    private string[] All => page[_from.._to].Trim().Split('\n', StringSplitOptions.TrimEntries);

    [GeneratedRegex(@"^\| `([a-z-]+)`: \*\*")]
    private static partial Regex HeadingPattern { get; }

    public static string HeadingOf(string point, string title, string note = "") => $"| `{point}`: **{title}**{note} |";

    /// <summary>
    /// Returns the page with new rows for the measured benchmarks. Other rows are kept, unless their benchmark no longer exists.
    /// </summary>
    /// <param name="head">The text before the first heading.</param>
    public string With(string head, IEnumerable<string> points, ILookup<string, string> measured)
    {
        var lines = points.SelectMany(point => measured.Contains(point) ? measured[point] : Lines[point]);
        return $"{page[.._from]}\n{head}\n{string.Join('\n', lines)}\n{page[_to..]}";
    }
}
