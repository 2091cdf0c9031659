using System.Text.RegularExpressions;

namespace Quorum.Running.Display;

/// <summary>
/// Wraps text between words, but never inside a command or a quoted value. Anything that is wider than the screen gets a line of its own.
/// The terminal then continues it on the next row without a line break, so it can still be copied in one piece.
/// </summary>
internal static partial class WordWrap
{
    private const string Indent = "  ";

    /// <summary>One word of a shell command, which may have spaces inside quotes.</summary>
    private const string Word = """(?>(?:(?<!\w)'[^']*'|"[^"]*"|\S)+)""";

    /// <summary>Matches a space inside a command. A space after a comma, semicolon, full stop or colon ends the command instead.</summary>
    private const string Space = "(?<![,;.:]) ";

    /// <summary>Matches a Quorum command in a message: <c>./build.sh</c> with its targets, paths, options and option values.</summary>
    private const string OwnCommand =
        $@"\./build\.sh\S*(?:{Space}(?:(?:Docs|Curl|--[a-z-]+) (?!--){Word}|(?=[-A-Z/'<>|&]){Word}|(?<=[<>|&] ){Word}))*";

    /// <summary>
    /// Matches a command of a program other than Quorum. Its syntax is unknown, so the match extends to the end of the clause.
    /// </summary>
    private const string OtherCommand =
        $"(?:aws|cd|curl|docker|dotnet|eval|gh|git|pulumi|python3|rm|sudo|(?:node|source)(?= artifacts/))(?:{Space}{Word})+";

    /// <summary>A request to Elasticsearch, with its JSON body if it has one.</summary>
    private const string Request = @"(?:GET|PUT|POST|DELETE) [/_]\S*(?: \{.*\}\S*)?";

    /// <summary>A command, with any environment variables that are set before it.</summary>
    private const string Command = $"[(`]?(?:[A-Z_]+={Word} )*(?:{OwnCommand}|{OtherCommand}|{Request})";

    /// <summary>Matches a quantity that must stay on one line: a size such as "5 GiB", or a count such as "ec2 Subnet × 6".</summary>
    private const string Amount = @"(?:\w+ )?\S+ × \S+|[\d.]+ (?:[s%]|[GM]iB|USD)(?!\w)\S*";

    /// <param name="indent">The indentation of continuation lines. By default, it follows the line's own indentation.</param>
    public static string Apply(string text, int width, int? indent = null)
    {
        var lines = text.ReplaceLineEndings("\n").Split('\n');
        return string.Join(Environment.NewLine, lines.SelectMany(line => line.Length <= width ? [line] : Rows(line, width, indent)));
    }

    private static IEnumerable<string> Rows(string line, int width, int? indent)
    {
        var margin = Margin().Match(line).Value;
        var continuation = indent is { } columns ? new string(' ', columns) : ContinuationOf(margin);
        var row = margin;
        foreach (Match piece in Piece().Matches(line, margin.Length))
        {
            if (row == margin || row.Length + piece.Length <= width)
            {
                row += piece.Value;
                continue;
            }

            yield return row;
            var text = piece.Value.TrimStart();
            var fitting = new[] { continuation, Indent }.FirstOrDefault(start => start.Length + text.Length <= width, "");
            row = fitting + text;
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
    private static partial Regex Margin();

    [GeneratedRegex($" *(?:{Command}|{Amount}|{Word})")]
    private static partial Regex Piece();
}
