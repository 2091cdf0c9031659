namespace Quorum.Bench;

/// <summary>
/// Creates the manual's table of headline results from the complete results. It omits the performance targets, the dates and the machines.
/// </summary>
internal static class UsersTable
{
    private const string Header = "| what you wait for | Quorum | peer |\n|---|---:|---:|";
    private const int QuorumColumn = 1, PeerColumn = 3;

    private static readonly Headline[] Headlines =
    [
        new("a roll of 6 real nodes", "roll", "a roll"),
        new("a client's longest wait during that roll", "roll", "longest wait of a client"),
        new("a migration's write pause, with 1,000,000 documents", "move", "1,000,000 documents"),
        new("the same with 300 indices, of which one has changed", "move", "300 indices"),
        new("an index's write pause during a rebuild, with 10,000 documents", "rebuild", "10,000 documents"),
        new("the same with 1,000,000 documents", "rebuild", "1,000,000 documents"),
        new("a first `Deploy` in a fresh clone, with the compile", "first-cluster", "a fresh clone"),
        new("a `Deploy` that changes nothing", "deploy", "unchanged `Deploy`"),
        new("a roll through the tunnel, relative to direct access", "access", "roll time relative"),
        new("a roll by RunCommand, relative to direct access", "access", "roll time relative") { Match = ^1 },
        new("pushing an image of 500 MB", "push", "first push"),
        new("starting the compiled build", "warm-start", "`--help`"),
    ];

    /// <returns>The page with its table replaced.</returns>
    public static string InsertInto(string page, PublishedTable fullTable) =>
        new PublishedTable(page).With(Header, Headlines.Select(headline => RowOf(headline, fullTable)));

    private static string RowOf(Headline headline, PublishedTable fullTable)
    {
        var rows = fullTable.Lines[headline.Benchmark].Where(line => line.StartsWith($"| {headline.RowPrefix}", StringComparison.Ordinal));
        if (rows.ElementAtOrDefault(headline.Match) is not { } row) return $"| {headline.Label} | not measured |";

        var cells = row.Trim('|').Split('|', StringSplitOptions.TrimEntries).Where((_, column) => column is QuorumColumn or PeerColumn);
        return $"| {string.Join(" | ", cells.Prepend(headline.Label))} |";
    }

    private sealed record Headline(string Label, string Benchmark, string RowPrefix)
    {
        /// <summary>Selects one of the rows with the prefix.</summary>
        public Index Match { get; init; }
    }
}
