using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Unicode;
using Quorum.Foundation;

namespace Quorum.Hosting.Reports;

/// <summary>
/// Builds HTML in which every value is encoded: text is only added through interpolated strings, whose values are encoded unless they are
/// parts that were built with this class.
/// </summary>
internal sealed class HtmlPage
{
    private static readonly HtmlEncoder Encoder = HtmlEncoder.Create(UnicodeRanges.All);

    /// <summary>Columns of names and times, which must not wrap.</summary>
    private static readonly HashSet<string> OneLine = new(
        [
            "Result", "Stage", "Time", "Verdict", "Check", "Change", "Slot", "Zone", "From", "To", "Rule", "Client", "Health", "State",
            "Version", "Duration", "Start",
        ],
        StringComparer.Ordinal);

    private readonly StringBuilder _text = new();

    internal static HtmlPage Of(FormattableString markup) => new HtmlPage().Add(markup);

    /// <summary>Numbers have at most two decimals.</summary>
    internal HtmlPage Add(FormattableString markup)
    {
        _text.AppendFormat(CultureInfo.InvariantCulture, markup.Format, [.. markup.GetArguments().Select(Value)]);
        return this;
    }

    /// <summary>Adds constant text without encoding: the style sheet.</summary>
    internal HtmlPage AddConstant(string markup)
    {
        _text.Append(markup);
        return this;
    }

    /// <summary>A row for <see cref="Table"/>.</summary>
    /// <param name="style">Class; empty for an ordinary row.</param>
    internal static (string Style, object[] Cells) Row(string style, params object[] cells) => (style, cells);

    /// <summary>A table without its empty columns.</summary>
    internal void Table(string caption, string[] head, IEnumerable<(string Style, object[] Cells)> rows)
    {
        var all = rows.Select(row => (row.Style, Cells: Array.ConvertAll(row.Cells, cell => Of($"{cell}")))).ToList();
        var columns = head.Index().Where(column => all.Count == 0 || all.Any(row => row.Cells[column.Index]._text.Length > 0)).ToList();
        Add($"<table><caption>{caption}</caption><thead><tr>");
        foreach (var (_, name) in columns) Add($"<th scope=\"col\">{name}</th>");
        Add($"</tr></thead><tbody>");
        foreach (var (style, cells) in all)
        {
            Add($"<tr class=\"{style}\">");
            // Each cell repeats its column's head for narrow screens, which show a row as a card.
            foreach (var (index, name) in columns)
                Add($"<td class=\"{(OneLine.Contains(name) ? "line" : "")}\" data-head=\"{name}\">{cells[index]}</td>");
            Add($"</tr>");
        }
        Add($"</tbody></table>\n");
    }

    public override string ToString() => _text.ToString();

    private static object Value(object? hole) => hole switch
    {
        null => "",
        HtmlPage part => part._text,
        double number => Math.Round(number, 2).ToString(CultureInfo.InvariantCulture),
        // Mask first, because a secret would not be recognised after encoding.
        _ => Encoder.Encode(Redaction.Shared.Apply(Convert.ToString(hole, CultureInfo.InvariantCulture) ?? "")),
    };
}
