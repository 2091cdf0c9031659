namespace Quorum.Bench;

/// <summary>Makes the manual's table from the whole one. It has what users wait for, each once, and none of our aims.</summary>
internal static class UsersTable
{
    private const string Header = "| what | Quorum | peer |\n|---|---:|---:|";
    private const int What = 0, Ours = 1, Peer = 3;

    private static readonly string[] Shown = ["first-cluster", "deploy", "roll", "busy-cluster", "move", "access", "push", "warm-start"];

    /// <summary>Rows that begin like this explain a time, or need a clone of Quorum.</summary>
    private static readonly string[] Details = ["mean: ", "as fast as", "commands, ", "writes beside", "`New`"];

    /// <returns>The page with its table replaced.</returns>
    public static string Into(string page, PublishedTable whole)
    {
        var lines = Shown
            .SelectMany(point => RowsOf(whole.Lines[point]).Select(line => (point, line)))
            .ToLookup(each => each.point, each => each.line);
        return new PublishedTable(page).With($"{whole.Caption}\n\n{Header}", Shown, lines);
    }

    /// <summary>Of a row with several peers the first stays, which is the fastest.</summary>
    private static IEnumerable<string> RowsOf(IEnumerable<string> lines) => lines
        .Select(line => line.Trim('|').Split('|', StringSplitOptions.TrimEntries))
        .Where(cells => !Details.Any(start => cells[What].StartsWith(start, StringComparison.Ordinal)))
        .DistinctBy(cells => cells[What])
        .Select(cells => $"| {string.Join(" | ", cells.Where((_, column) => column is What or Ours or Peer))} |");
}
