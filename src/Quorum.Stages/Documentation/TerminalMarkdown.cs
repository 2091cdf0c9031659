using Markdig;
using Markdig.Extensions.Tables;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;

namespace Quorum.Documentation;

/// <summary>Lays Markdown out as plain text. Code is never broken across lines, so that it can be copied.</summary>
/// <param name="follow">What to print for a link's address; null for nothing.</param>
internal sealed class TerminalMarkdown(int columns, Func<string, string?> follow)
{
    private const int WidestToRead = 100;
    private const char Unbreakable = '\u00a0';
    private const string Gap = "  ", Indent = "    ";

    private static readonly MarkdownPipeline Syntax = new MarkdownPipelineBuilder().UsePipeTables().Build();

    public string Render(string markdown) => string.Concat(
        Lines(Markdown.Parse(markdown, Syntax), Math.Min(columns, WidestToRead))
            .Select(line => line.Replace(Unbreakable, ' ').TrimEnd() + "\n"));

    private IEnumerable<string> Lines(Block block, int width) => block switch
    {
        HeadingBlock heading => Underlined([.. Wrap(Text(heading.Inline), width)], heading.Level == 1 ? '═' : '─'),
        ParagraphBlock paragraph => Wrap(Text(paragraph.Inline), width),
        FencedCodeBlock { Info: "mermaid" } picture => Wrap(Description(picture), width),
        CodeBlock code => code.Lines.ToString().Split('\n').Select(line => Indent + line),
        Table table => Rows([.. table.Cast<TableRow>().Select(row => row.Cast<TableCell>().Select(Cell).ToArray())], width),
        ListBlock list => list.Cast<ListItemBlock>().SelectMany(item => Item(list.IsOrdered ? $"{item.Order}. " : "• ", item, width)),
        ContainerBlock blocks => Spaced(blocks.Select(each => Lines(each, width))),
        _ => [],
    };

    private string Text(Inline? inline) => inline switch
    {
        LiteralInline literal => literal.Content.ToString(),
        CodeInline code => $"`{code.Content.Replace(' ', Unbreakable)}`",
        LinkInline { Url: { } url } link when follow(url) is { } way =>
            $"{string.Concat(link.Select(Text))} ({way.Replace(' ', Unbreakable)})",
        AutolinkInline link => link.Url,
        HtmlEntityInline entity => entity.Transcoded.ToString(),
        HtmlInline html => html.Tag == "<br>" ? " " : html.Tag,
        DelimiterInline delimiter => delimiter.ToLiteral() + string.Concat(delimiter.Select(Text)),
        ContainerInline parts => string.Concat(parts.Select(Text)),
        _ => " ",
    };

    /// <summary>A picture's source is not for reading. What it tells a screen reader is.</summary>
    private static string Description(FencedCodeBlock picture) =>
        picture.Lines.ToString().Split("accDescr:") is [_, var rest] ? $"In the picture: {rest.Split('\n')[0]}" : "";

    private string Cell(TableCell cell) => string.Concat(cell.OfType<LeafBlock>().Select(leaf => Text(leaf.Inline))).Trim();

    private IEnumerable<string> Item(string mark, ListItemBlock item, int width) =>
        Lines(item, width - mark.Length).Select((line, at) => (at == 0 ? mark : "").PadRight(mark.Length) + line);

    /// <summary>Columns where they fit; otherwise a paragraph for each row.</summary>
    private static IEnumerable<string> Rows(string[][] rows, int width)
    {
        var widths = rows[0].Select((_, at) => rows.Max(row => row.ElementAtOrDefault(at)?.Length ?? 0)).ToArray();
        var lines = rows.Select(row => string.Join(Gap, row.Zip(widths, (cell, size) => cell.PadRight(size)))).ToArray();
        if (lines[0].Length <= width) return [.. Underlined([lines[0]], '─'), .. lines[1..]];
        return Spaced(rows.Skip(1).Select(row =>
            from cell in row.Zip(rows[0], (text, head) => text.Length == 0 || head.Length == 0 ? text : $"{head}: {text}").Index()
            from line in Wrap(cell.Item, width - Indent.Length).Index()
            select (line.Index > 0 ? Indent : cell.Index > 0 ? Gap : "") + line.Item));
    }

    private static string[] Underlined(string[] lines, char with) => [.. lines, new(with, lines.Append("").Max(line => line.Length))];

    private static IEnumerable<string> Spaced(IEnumerable<IEnumerable<string>> parts) =>
        parts.Select(part => part.ToList()).Where(part => part.Count > 0).SelectMany(part => part.Prepend("")).Skip(1);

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
