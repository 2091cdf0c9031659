using System.Collections.Concurrent;
using System.Globalization;
using System.Text.RegularExpressions;
using Quorum.Foundation;
using Spectre.Console;

namespace Quorum.Base.Running.Display;

/// <summary>
/// Shows a stage's progress. A terminal gets one line that is updated in place and removed when the stage finishes. A CI log gets a line at
/// intervals, to show that the job is alive. In verbose mode, each state change of an item gets its own line.
/// </summary>
internal sealed class LiveProgress(IAnsiConsole console, IClock clock, bool everything) : IProgress<StageProgress>
{
    /// <summary>
    /// The minimum time between progress lines in a log. Verbose mode repeats an unchanged status at most once per <c>ItemLineInterval</c>.
    /// Normal mode prints at most one progress update per <c>AnyLineInterval</c>.
    /// </summary>
    private static readonly TimeSpan ItemLineInterval = TimeSpan.FromSeconds(15), AnyLineInterval = TimeSpan.FromSeconds(30);

    /// <summary>How often the progress line is redrawn, so that its elapsed time keeps counting during a long step.</summary>
    private static readonly TimeSpan RedrawInterval = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The time without output after which a progress line is logged. It leaves a margin, so that lines are less than 30 s apart even if
    /// the timer fires late.
    /// </summary>
    private static readonly TimeSpan LongestSilence = TimeSpan.FromSeconds(25);

    /// <summary>A wait is only shown after this delay. Most waits are shorter and would make the display flicker.</summary>
    private static readonly TimeSpan WaitShownAfter = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<Wait, DateTimeOffset> _waits = [];
    private readonly bool _isVerbose = everything;
    private readonly Dictionary<string, (string State, DateTimeOffset StartedAt, DateTimeOffset PrintedAt)> _items =
        new(StringComparer.Ordinal);
    private readonly Lock _lock = new();
    private LiveDisplayContext? _live;
    private StageProgress? _latest;
    private DateTimeOffset _lastPrinted = clock.Now, _lastReportedAt = clock.Now;

    /// <summary>Whether the progress line is redrawn in place. False if the running command draws its own display.</summary>
    internal bool DrawsInPlace { get; init; } = true;

    /// <param name="name">The name to print in periodic "still working" lines, or null to print no such lines.</param>
    internal async Task<T> ShowAsync<T>(string? name, Func<LiveProgress, Task<T>> work)
    {
        Wait.Active.Value = _waits;
        await using var timer = new Timer(_ => Tick(name), null, RedrawInterval, RedrawInterval);
        return _isVerbose || !DrawsInPlace || !Terminal.DrawsInPlace(console)
            ? await work(this)
            : await console.Live(new Text("")).AutoClear(true).StartAsync(live => RunWithLiveDisplayAsync(live, work));
    }

    public void Report(StageProgress value)
    {
        if (value.IsForLogs && !_isVerbose && console.IsTerminal()) return;

        // Redact before the layout, which may truncate a secret so that it no longer matches.
        if (value.Detail is { } detail) value = value with { Detail = Redaction.Shared.Apply(detail) };
        lock (_lock)
        {
            var now = clock.Now;
            if (value.IsNotice)
            {
                Clear();
                Print(value, now);
                return;
            }

            var isKnownItem = _items.TryGetValue(value.Item, out var item);
            var shouldPrint = _isVerbose
                ? !isKnownItem || item.State != value.State || now - item.PrintedAt >= ItemLineInterval
                : now - _lastPrinted >= AnyLineInterval;
            shouldPrint &= _live is null;
            _items[value.Item] = (value.State, isKnownItem ? item.StartedAt : now, shouldPrint ? now : item.PrintedAt);
            (_latest, _lastReportedAt) = (value, now);
            Draw(now);
            if (shouldPrint) Print(value, now);
        }
    }

    /// <summary>Erases the progress line until the next progress report, so that the command can print a message or a prompt.</summary>
    internal void Clear()
    {
        lock (_lock)
        {
            _latest = null;
            if (_live is not null) console.Profile.Out.Writer.Write("\r\e[2K");
        }
    }

    /// <summary>Redraws the line on a terminal, or prints the current activity after a long silence.</summary>
    internal void Tick(string? name)
    {
        lock (_lock)
        {
            var now = clock.Now;
            Draw(now);
            if (name is null || _live is not null || now - _lastPrinted < LongestSilence) return;
            // On a terminal, a command that has reported no progress may be drawing its own display, which must not be overwritten.
            var hasOwnDisplay = _latest is null && Terminal.DrawsInPlace(console);
            var activity = WaitingProgress(now) ?? (hasOwnDisplay ? null : StillWorkingProgress(name, now));
            if (activity is not null) Print(activity, now);
        }
    }

    /// <summary>
    /// Builds a "still working" line from the last progress report. The line includes the report's age, because the reported step may have
    /// finished since then.
    /// </summary>
    private StageProgress StillWorkingProgress(string name, DateTimeOffset now)
    {
        var reportAge = Durations.Text(now - _lastReportedAt);
        var detail = _latest is null ? $"started {reportAge} ago" : $"{reportAge} ago: {_latest.Item}: {StateText(_latest)}";
        return new(name, "still working", Detail: detail);
    }

    /// <summary>
    /// Returns a "waiting for …" line for whatever the command has been waiting for longest. Returns null if the command is not waiting, or
    /// has only just begun to wait.
    /// </summary>
    private StageProgress? WaitingProgress(DateTimeOffset now) =>
        _waits.ToArray().OrderBy(wait => wait.Value).FirstOrDefault() is ({ } wait, var began) && now - began >= WaitShownAfter
            ? wait.Describe(now - began) with
            {
                Detail = _latest is null || _lastReportedAt < began ? null : _latest.Detail ?? StateText(_latest)
            }
            : null;

    private void Print(StageProgress value, DateTimeOffset now)
    {
        _lastPrinted = now;
        var details = string.Join(", ", new[] { SingleLine(value.Detail), value.Left ?? "" }.Where(part => part.Length > 0));
        console.Say($"{Durations.Clock(now)} {value.Item}: {StateText(value)}{(details.Length > 0 ? $" ({details})" : "")}");
    }

    private async Task<T> RunWithLiveDisplayAsync<T>(LiveDisplayContext live, Func<LiveProgress, Task<T>> work)
    {
        lock (_lock) _live = live;
        try
        {
            return await work(this);
        }
        finally
        {
            lock (_lock) _live = null;
        }
    }

    private void Draw(DateTimeOffset now)
    {
        if (_live is null || (WaitingProgress(now) ?? _latest) is not { } value || !Terminal.DrawsInPlace(console)) return;
        var elapsed = now - (_latest is null ? _lastReportedAt : _items[_latest.Item].StartedAt);
        var line = Row(value, elapsed, console.Profile.Width, console.Profile.Capabilities.Unicode);
        _live.UpdateTarget(new Text(line, new Style(Color.Aqua)));
    }

    /// <summary>Formats progress as one screen line. Long text is truncated, because a wrapped line cannot be updated in place.</summary>
    internal static string Row(StageProgress value, TimeSpan elapsed, int width, bool unicode)
    {
        var time = $"  {Durations.Text(elapsed)}";
        // The last cell stays empty: some terminals start a new line after it.
        var textWidth = Math.Max(1, width - 1 - time.Length);
        var text = string.Join("  ",
            new[] { value.Item, StateText(value), value.Left ?? "", SingleLine(value.Detail) }.Where(part => part.Length > 0));
        if (text.Length > textWidth) text = unicode ? Words.Cut(text, textWidth - 1) : Words.Cut(text, textWidth, mark: "");
        return text.PadRight(textWidth) + time;
    }

    private static string StateText(StageProgress value) => value.Fraction is { } fraction
        ? string.Create(CultureInfo.InvariantCulture, $"{SingleLine(value.State)} {100 * Math.Clamp(fraction, 0, 1):0} %")
        : SingleLine(value.State);

    // Progress text can have several lines, for example an instruction of an image build.
    internal static string SingleLine(string? text)
    {
        // The spaces in a command's arguments must stay as they are.
        var parts = MessageParts.Of(text ?? "").Select(part => part.IsCommand ? part.Text : Regex.Replace(part.Text, @"\s+", " "));
        return string.Concat(parts).Trim();
    }
}
