using System.Text.RegularExpressions;
using Quorum.Bench;
using Quorum.Tests.Features.Images;

namespace Quorum.Workshop.Tests;

/// <summary>
/// Tests the structure of the benchmark table, but not its figures. <c>./build.sh Bench --bench-publish</c> writes the table, and can also
/// update individual benchmarks.
/// </summary>
public sealed class PublishedTableTests
{
    private static readonly string Root = Repository.Root, Bench = Path.Combine(Root, "workshop", "Bench");

    [Fact]
    public void Table_OfTheManual_IsMadeFromTheResultsWithoutAims()
    {
        var page = File.ReadAllText(Path.Combine(Root, "docs", "reference", "benchmarks.md")).ReplaceLineEndings("\n");

        Assert.Equal(UsersTable.InsertInto(page, new(File.ReadAllText(Path.Combine(Bench, "results.md")))), page);
        Assert.DoesNotMatch(@"\b(missed|met|not measured)\b", page);
    }

    [Fact]
    public void Table_OfTheResults_HasEachPointOfBenchAndOnlyItsRows()
    {
        var lines = new PublishedTable(File.ReadAllText(Path.Combine(Bench, "results.md"))).Lines;
        var benchmarks = Regex.Matches(File.ReadAllText(Path.Combine(Bench, "AllBenchmarks.cs")), """\["([a-z-]+)"\] = (\w+)""");

        Assert.NotEmpty(benchmarks);
        Assert.Equal(benchmarks.Select(benchmark => benchmark.Groups[1].Value), lines.Select(benchmark => benchmark.Key));
        Assert.All(benchmarks, benchmark =>
        {
            var source = File.ReadAllText(Path.Combine(Bench, $"{benchmark.Groups[2]}.cs"));
            // Ignore the part of a row's label in parentheses, because it may contain a measured value.
            var rows = lines[benchmark.Groups[1].Value].Where(line => !line.Contains("`: **"))
                .Select(row => Regex.Split(row, @"\| | \|| \(")[1]);
            Assert.NotEmpty(rows);
            Assert.All(rows, row => Assert.True(source.Contains($"\"{row}"), $"{benchmark.Groups[2]}.cs measures no \"{row}\""));
        });
    }

    [Fact]
    public void Point_PublishedAlone_LeavesTheRowsOfTheOthers()
    {
        string Page(params string[] lines) => $"before\n<!-- bench:start -->\nhead\n{string.Join('\n', lines)}\n<!-- bench:end -->\nafter";
        string Heading(string benchmark) => PublishedTable.HeadingOf(benchmark, "Title");
        var table = new PublishedTable(Page(Heading("a"), "| old a |", Heading("gone"), "| old |", Heading("b"), "| old b |"));

        var page = table.With(table.Caption, ["a", "b"], new[] { Heading("a"), "| new a |" }.ToLookup(_ => "a"));

        Assert.Equal(Page(Heading("a"), "| new a |", Heading("b"), "| old b |"), page);
    }
}
