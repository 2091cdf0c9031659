using System.Text.RegularExpressions;

namespace Quorum.Base.Running.Display;

/// <summary>
/// Wraps text between words, but never inside a command or a quoted value. Anything that is wider than the screen gets a line of its own.
/// The terminal then continues it on the next row without a line break, so it can still be copied in one piece.
/// </summary>
internal static partial class WordWrap
{
    private const string Indent = "  ";

    /// <summary>One word, which may have spaces inside quotes.</summary>
    private const string WordPattern = """(?>(?:(?<!\w)'[^']*'|"[^"]*"|`[^`]*`|\S)+)""";

    /// <summary>A request to Elasticsearch, with its JSON body if it has one.</summary>
    private const string RequestPattern = @"\(?(?:GET|PUT|POST|DELETE) [/_]\S*(?: \{.*\}\S*)?";

    /// <summary>Matches a quantity that must stay on one line: a size such as "5 GiB", or a count such as "ec2 Subnet × 6".</summary>
    private const string QuantityPattern = @"(?:\w+ )?\S+ × \S+|[\d.]+ (?:[s%]|[GM]iB|USD)(?!\w)\S*";

    /// <param name="indent">The indentation of continuation lines. By default, it follows the line's own indentation.</param>
    public static string Apply(string text, int width, int? indent = null)
    {
        var lines = text.ReplaceLineEndings("\n").Split('\n');
        return string.Join(Environment.NewLine, lines.SelectMany(line => Rows(line, width, indent)));
    }

    private static IEnumerable<string> Rows(string message, int width, int? indent)
    {
        var parts = MessageParts.Of(message).ToList();
        var line = string.Concat(parts.Select(part => part.Printed));
        if (line.Length <= width) return [line];

        // For the layout, each command is replaced with a single word of the same length.
        var maskedLine = string.Concat(parts.Select(part => part.IsCommand ? new string('x', part.Printed.Length) : part.Text));
        var margin = MarginPattern().Match(line).Value;
        var continuation = indent is { } columns ? new string(' ', columns) : ContinuationOf(margin);
        var pieces = UnbreakablePiece().Matches(maskedLine, margin.Length).Select(piece => line.Substring(piece.Index, piece.Length));
        return PackIntoRows(pieces, width, margin, continuation);
    }

    private static IEnumerable<string> PackIntoRows(IEnumerable<string> pieces, int width, string margin, string continuation)
    {
        var row = margin;
        foreach (var piece in pieces)
        {
            if (row == margin || row.Length + piece.Length <= width)
            {
                row += piece;
                continue;
            }

            yield return row;
            var text = piece.TrimStart();
            var rowPrefix = new[] { continuation, Indent }.FirstOrDefault(start => start.Length + text.Length <= width, "");
            row = rowPrefix + text;
        }

        yield return row;
    }

    /// <summary>
    /// Returns the prefix for the continuation rows of a wrapped line. For example, a line that starts with "├─ " continues with "│" and
    /// two spaces.
    /// </summary>
    private static string ContinuationOf(string margin) => string.IsNullOrWhiteSpace(margin)
        ? margin + Indent
        : string.Concat(margin.Select(mark => mark is '│' or '├' ? '│' : ' '));

    [GeneratedRegex("^[ │├└─→]*")]
    private static partial Regex MarginPattern();

    [GeneratedRegex($" *(?:{RequestPattern}|{QuantityPattern}|{WordPattern})")]
    private static partial Regex UnbreakablePiece();
}
