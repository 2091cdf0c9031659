using Quorum.Foundation;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Reporting;
using static Quorum.Hosting.Reports.HtmlPage;

namespace Quorum.Hosting.Reports;

/// <summary>
/// The roll as a picture of slots × time, with the health above and the proof's gaps and the waits below. Times are percentages,
/// so that the picture fits any width while its text keeps its size.
/// </summary>
internal sealed class TimelineSvg(RollTimeline roll)
{
    private const double BandHeight = 14, AxisHeight = 26, ZoneHeight = 16, Space = 8, TallRow = 22, LowRow = 14;

    /// <summary>From this many slots on rows are lower, so that 90 slots fit on one or two screens.</summary>
    private const int ManySlots = 24;

    /// <summary>Smallest width in percent, so that a very short time is visible.</summary>
    private const double LeastWidth = 0.3;

    private const int MaxTicks = 8;

    private static readonly double[] TickSeconds =
        [0.5, 1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 14400, 43200, 86400];

    private readonly HtmlPage _names = new(), _bars = new();
    private readonly DateTimeOffset _start = roll.Started;
    private readonly TimeSpan _length = roll.Ended > roll.Started ? roll.Ended - roll.Started : TimeSpan.FromSeconds(1);
    private double _top, _bottom;

    internal static string Class(SlotActivity activity) => activity.ToString().ToLowerInvariant();

    internal static string Class(HealthStatus status) =>
        status is HealthStatus.Green or HealthStatus.Yellow or HealthStatus.Red ? $"h{status.ToString().ToLowerInvariant()}" : "hnone";

    internal static HtmlPage Draw(RollTimeline roll)
    {
        var drawing = new TimelineSvg(roll);
        drawing.Row("", "axis", AxisHeight);
        drawing.Row("health", "", BandHeight);
        foreach (var span in roll.Health)
            drawing.Bar(Class(span.Status), span.From, span.To, span.Status.ToString().ToLowerInvariant(), margin: 0);
        foreach (var zone in roll.Slots.GroupBy(slot => slot.Zone))
        {
            drawing.Row("", "", Space);
            drawing.Row(zone.Key, "soft", ZoneHeight);
            foreach (var slot in zone)
            {
                drawing.Row(slot.Name, "slot", roll.Slots.Count > ManySlots ? LowRow : TallRow);
                drawing.Life(slot);
                foreach (var span in slot.Spans)
                    drawing.Bar(Class(span.Activity), span.From, span.To, $"{slot.Name} {Class(span.Activity)}", span.Detail);
            }
        }
        drawing.Row("", "", Space);
        foreach (var client in roll.Gaps.GroupBy(gap => gap.Client).OrderBy(client => client.Key, StringComparer.Ordinal))
        {
            drawing.Row($"{client.Key} gaps", "", BandHeight + 2);
            foreach (var gap in client) drawing.Bar("gap", gap.From, gap.To, $"{client.Key} got no response");
        }
        if (roll.Waits.Count > 0) drawing.Row("waits", "", BandHeight + 2);
        foreach (var wait in roll.Waits) drawing.Bar("wait", wait.From, wait.To, $"waited for {wait.Rule}", wait.Reason);
        return drawing.Put(
            $"{roll.SlotsText} in {Durations.Text(roll.Ended - roll.Started)}; the table below shows the same as text.");
    }

    /// <summary>The ground of a slot's row. It leaves out the time before the slot was added, and after it was removed.</summary>
    private void Life(TimelineSlot slot)
    {
        var from = slot.Added is { } added ? X(added) : 0;
        var to = slot.Removed is { } removed ? X(removed) : 100;
        Rect("serve", from, Math.Max(to - from, 0), 2, $"{slot.Name} is serving requests, except during the periods marked on this row");
    }

    /// <summary>Rows go from top to bottom, each with a name in the column and bars in the picture.</summary>
    private void Row(string name, string style, double height)
    {
        (_top, _bottom) = (_bottom, _bottom + height);
        _names.Add($"<span class=\"{style}\" style=\"height:{height}px;line-height:{height}px\">{name}</span>");
    }

    private void Bar(string style, DateTimeOffset from, DateTimeOffset to, string what, string detail = "", double margin = 2)
    {
        var (x, end) = (X(from), X(to));
        var width = Math.Round(Math.Max(end - x, LeastWidth), 2);
        var time = $"{Durations.Clock(from)} to {Durations.Clock(to)}, {Durations.Text(to - from)}";
        Rect(style, Math.Round(Math.Min(x, 100 - width), 2), width, margin, $"{what} {time}{(detail.Length > 0 ? $": {detail}" : "")}");
    }

    /// <param name="margin">Pixels above and below, within the row.</param>
    private void Rect(string style, double x, double width, double margin, string title) => _bars
        .Add($"<rect class=\"{style}\" x=\"{x}%\" y=\"{_top + margin}\" width=\"{width}%\" ")
        .Add($"height=\"{_bottom - _top - (2 * margin)}\" rx=\"2\">")
        .Add($"<title>{title}</title></rect>\n");

    // The names are hidden from screen readers: they are also in the picture's titles and in the table.
    private HtmlPage Put(string text)
    {
        var ticks = new HtmlPage();
        var step = TimeSpan.FromSeconds(TickSeconds.FirstOrDefault(each => _length.TotalSeconds / each <= MaxTicks, TickSeconds[^1]));
        // A narrow screen has room for two labels.
        var middle = step * Math.Round(_length / step / 2);
        for (var at = TimeSpan.Zero; at <= _length - (step / 2); at += step)
        {
            var (x, tick) = (X(_start + at), at == TimeSpan.Zero ? Durations.Clock(_start) : $"+{Durations.Text(at)}");
            var style = at == TimeSpan.Zero || at == middle ? "soft" : "soft minor";
            ticks.Add($"<line class=\"axis\" x1=\"{x}%\" x2=\"{x}%\" y1=\"{AxisHeight - 6}\" y2=\"{_bottom}\"/>")
                .Add($"<text class=\"{style}\" x=\"{x}%\" dx=\"3\" y=\"14\">{tick}</text>\n");
        }
        return Of($"<div class=\"names\" aria-hidden=\"true\">{_names}</div>\n")
            .Add($"<svg height=\"{_bottom}\" role=\"img\" aria-labelledby=\"roll-title roll-text\">")
            .Add($"<title id=\"roll-title\">Timeline of the roll</title>\n<desc id=\"roll-text\">{text}</desc>\n{ticks}{_bars}</svg>\n");
    }

    private double X(DateTimeOffset time) => 100 * Math.Clamp((time - _start) / _length, 0, 1);
}
