namespace Quorum.Bench;

/// <summary>
/// Creates the manual's benchmark table from the complete results. It shows one row for each operation that users wait for, and omits the
/// performance targets.
/// </summary>
internal static class UsersTable
{
    private const string Header = "| measurement | Quorum | peer |\n|---|---:|---:|";
    private const int DescriptionColumn = 0, QuorumColumn = 1, PeerColumn = 3;

    private static readonly string[] ShownBenchmarks =
        ["first-cluster", "deploy", "roll", "busy-cluster", "move", "access", "push", "warm-start"];

    /// <summary>
    /// Prefixes of the rows that the manual omits, because they only give details of another row or require a clone of Quorum.
    /// </summary>
    private static readonly string[] OmittedPrefixes = ["mean: ", "commands, ", "writes relative", "`New`"];

    /// <returns>The page with its table replaced.</returns>
    public static string InsertInto(string page, PublishedTable fullTable)
    {
        var lines = ShownBenchmarks
            .SelectMany(benchmark => RowsOf(fullTable.Lines[benchmark]).Select(line => (benchmark, line)))
            .ToLookup(each => each.benchmark, each => each.line);
        return new PublishedTable(page).With($"{fullTable.Caption}\n\n{Header}", ShownBenchmarks, lines);
    }

    /// <summary>
    /// Returns the rows for the manual. If an operation was compared with several tools, only the first (fastest) tool is shown.
    /// </summary>
    private static IEnumerable<string> RowsOf(IEnumerable<string> lines) => lines
        .Select(line => line.Trim('|').Split('|', StringSplitOptions.TrimEntries))
        .Where(cells => !OmittedPrefixes.Any(prefix => cells[DescriptionColumn].StartsWith(prefix, StringComparison.Ordinal)))
        .DistinctBy(cells => cells[DescriptionColumn])
        .Select(cells =>
            $"| {string.Join(" | ", cells.Where((_, column) => column is DescriptionColumn or QuorumColumn or PeerColumn))} |");
}
