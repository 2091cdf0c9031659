using Markdig;
using Markdig.Extensions.Tables;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;

namespace Quorum.Features.Documentation;

/// <summary>Lays Markdown out as plain text. Code is never broken across lines, so that it can be copied.</summary>
/// <param name="describeLink">Returns what to print for a link's address, or null to print nothing.</param>
internal sealed class TerminalMarkdown(int columns, Func<string, string?> describeLink)
{
    private const int MaxWidth = 100;
    private const char NonBreakingSpace = '\u00a0';
    private const string ColumnSeparator = "  ", Indent = "    ";

    private static readonly MarkdownPipeline Pipeline = new MarkdownPipelineBuilder().UsePipeTables().Build();

    public string Render(string markdown)
    {
        var document = Markdown.Parse(markdown, Pipeline);
        var lines = Lines(document, Math.Min(columns, MaxWidth));
        return string.Concat(lines.Select(line => line.Replace(NonBreakingSpace, ' ').TrimEnd() + "\n"));
    }

    private IEnumerable<string> Lines(Block block, int width) => block switch
    {
        HeadingBlock heading => Underlined([.. Wrap(Text(heading.Inline), width)], heading.Level == 1 ? '═' : '─'),
        ParagraphBlock paragraph => Wrap(Text(paragraph.Inline), width),
        FencedCodeBlock { Info: "mermaid" } diagram => Wrap(Description(diagram), width),
        CodeBlock code => code.Lines.ToString().Split('\n').Select(line => Indent + line),
        Table table => TableLines([.. table.Cast<TableRow>().Select(Cells)], width),
        ListBlock list => list.Cast<ListItemBlock>().SelectMany(item => ListItemLines(item, list.IsOrdered, width)),
        ContainerBlock blocks => JoinBlocks(blocks.Select(each => Lines(each, width))),
        _ => [],
    };

    private string Text(Inline? inline) => inline switch
    {
        LiteralInline literal => literal.Content.ToString(),
        CodeInline code => $"`{code.Content.Replace(' ', NonBreakingSpace)}`",
        LinkInline { Url: { } url } link when describeLink(url) is { } destination =>
            $"{string.Concat(link.Select(Text))} ({destination.Replace(' ', NonBreakingSpace)})",
        AutolinkInline link => link.Url,
        HtmlEntityInline entity => entity.Transcoded.ToString(),
        HtmlInline html => html.Tag == "<br>" ? " " : html.Tag,
        DelimiterInline delimiter => delimiter.ToLiteral() + string.Concat(delimiter.Select(Text)),
        ContainerInline parts => string.Concat(parts.Select(Text)),
        _ => " ",
    };

    /// <summary>Returns a diagram's description for screen readers. The diagram's source would be hard to read in a terminal.</summary>
    private static string Description(FencedCodeBlock diagram)
    {
        var parts = diagram.Lines.ToString().Split("accDescr:");
        return parts is [_, var rest] ? $"In the picture: {rest.Split('\n')[0]}" : "";
    }

    private string[] Cells(TableRow row) => [.. row.Cast<TableCell>().Select(Cell)];

    private string Cell(TableCell cell) =>
        string.Concat(cell.OfType<LeafBlock>().Select(leaf => Text(leaf.Inline))).Trim();

    private IEnumerable<string> ListItemLines(ListItemBlock item, bool isOrdered, int width)
    {
        var mark = isOrdered ? $"{item.Order}. " : "• ";
        var indent = new string(' ', mark.Length);
        return Lines(item, width - mark.Length).Select((line, index) => (index == 0 ? mark : indent) + line);
    }

    /// <summary>Lays a table out in columns if they fit. Otherwise each row becomes a paragraph.</summary>
    private static IEnumerable<string> TableLines(string[][] rows, int width)
    {
        var header = rows[0];
        var widths = header.Select((_, column) => WidthOf(column)).ToArray();
        var lines = rows.Select(InColumns).ToArray();
        if (lines[0].Length <= width) return [.. Underlined([lines[0]], '─'), .. lines[1..]];

        return JoinBlocks(rows.Skip(1).Select(row => RowAsParagraph(row, header, width)));

        int WidthOf(int column) => rows.Max(row => row.ElementAtOrDefault(column)?.Length ?? 0);

        string InColumns(string[] row) => string.Join(ColumnSeparator, row.Zip(widths, (cell, size) => cell.PadRight(size)));
    }

    private static IEnumerable<string> RowAsParagraph(string[] row, string[] header, int width)
    {
        foreach (var (column, (text, title)) in row.Zip(header).Index())
        {
            var labelled = text.Length == 0 || title.Length == 0 ? text : $"{title}: {text}";
            var firstIndent = column == 0 ? "" : ColumnSeparator;
            foreach (var (index, line) in Wrap(labelled, width - Indent.Length).Index())
                yield return (index == 0 ? firstIndent : Indent) + line;
        }
    }

    private static string[] Underlined(string[] lines, char underline)
    {
        var length = lines.Select(line => line.Length).DefaultIfEmpty(0).Max();
        return [.. lines, new string(underline, length)];
    }

    /// <summary>Joins the non-empty blocks of text, with a blank line between them.</summary>
    private static IEnumerable<string> JoinBlocks(IEnumerable<IEnumerable<string>> parts) => parts
        .Select(part => part.ToList())
        .Where(part => part.Count > 0)
        .SelectMany(part => part.Prepend(""))
        .Skip(1);

    private static List<string> Wrap(string text, int width)
    {
        var lines = new List<string>();
        foreach (var word in text.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            if (lines is [.., var last] && last.Length + word.Length < width) lines[^1] = $"{last} {word}";
            else lines.Add(word);
        }

        return lines;
    }
}
