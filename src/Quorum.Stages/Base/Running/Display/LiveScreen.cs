using Spectre.Console;
using Spectre.Console.Rendering;

namespace Quorum.Base.Running.Display;

/// <summary>
/// Redraws a screen in place. Unlike the live display of Spectre.Console, it allows a line that is wider than the terminal, such as a long
/// command.
/// </summary>
internal sealed class LiveScreen(IAnsiConsole console)
{
    private List<SegmentLine> _drawnLines = [];

    /// <summary>Replaces the previous screen. If the body is too long, its last lines are left out.</summary>
    public void Draw(IEnumerable<IRenderable> body, string footer)
    {
        var lines = body.SelectMany(LinesOf).ToList();
        var footerLines = LinesOf(console.Message(footer, Color.Grey));
        if (!Fits()) footerLines = LinesOf(console.Message($"{footer}; a taller window shows more", Color.Grey));
        while (lines.Count > 0 && !Fits()) lines.RemoveAt(lines.Count - 1);

        // Erase row by row, because some terminals copy a screen into their history when it is erased all at once.
        var moveUpAndErase = Segment.Control(string.Concat(Enumerable.Repeat("\r\e[A\e[2K", RowsOf(_drawnLines))));
        _drawnLines = [.. lines, .. footerLines];
        console.Write(new Verbatim([moveUpAndErase, .. _drawnLines.SelectMany(line => line.Append(Segment.LineBreak))]));

        // Keep the terminal's last row free for the cursor.
        bool Fits() => RowsOf(lines) + RowsOf(footerLines) < console.Profile.Height;
    }

    private List<SegmentLine> LinesOf(IRenderable part) => Segment.SplitLines(part.GetSegments(console));

    private int RowsOf(List<SegmentLine> lines)
    {
        var width = console.Profile.Width;
        return lines.Sum(line => Math.Max(1, (Segment.CellCount(line) + width - 1) / width));
    }
}
