using System.Globalization;
using System.Text;
using Quorum.Foundation;
using Spectre.Console;

namespace Quorum.Base.Running.Display;

/// <summary>
/// Creates consoles that fit their output: with its width, and without colours when NO_COLOR is set or the output is redirected.
/// </summary>
internal static class Terminal
{
    /// <summary>Width when the output is no terminal, so that tables in logs are not cut at 80 columns.</summary>
    public const int RedirectedWidth = 120;

    private const int MinWidth = 40, MaxWidth = 500;

    // On a smaller terminal a live display does not help. A terminal that does not know its height (TERM=dumb, a pipe behind a pty) reports
    // 0 or less.
    private const int MinLiveHeight = 4;

    /// <param name="redirected">True when the output is a file, a pipe or a CI log.</param>
    /// <param name="variable">Reads an environment variable.</param>
    public static IAnsiConsole Create(TextWriter output, bool redirected, Func<string, string?> variable)
    {
        var colours = !redirected && string.IsNullOrEmpty(variable("NO_COLOR")) && variable("TERM") != "dumb";
        var console = AnsiConsole.Create(new AnsiConsoleSettings
        {
            Out = new AnsiConsoleOutput(output),
            Ansi = colours ? AnsiSupport.Detect : AnsiSupport.No,
            ColorSystem = colours ? ColorSystemSupport.Detect : ColorSystemSupport.NoColors,
            Interactive = redirected ? InteractionSupport.No : InteractionSupport.Detect,
        });
        if (Width(redirected, variable) is { } width) console.Profile.Width = width;
        return console;
    }

    /// <summary>
    /// Whether a live display is possible: on a terminal that understands control sequences and is high enough. Checked before each update,
    /// because people resize windows and Spectre.Console throws on a height of 1 or less.
    /// </summary>
    public static bool DrawsInPlace(IAnsiConsole console) =>
        console.Profile.Capabilities.Interactive && console.Profile.Capabilities.Ansi && console.Profile.Height >= MinLiveHeight;

    /// <summary>
    /// The build engine ignores NO_COLOR and redirection and only looks at TERM, so this sets TERM. In Actions it always uses colours,
    /// which GitHub can show.
    /// </summary>
    public static void TellEngine(bool redirected)
    {
        // The engine switches a Windows console to UTF-8 later. A writer that was taken before would keep the old code page.
        if (OperatingSystem.IsWindows()) Console.OutputEncoding = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false);
        if (redirected || !string.IsNullOrEmpty(RunEnvironment.Get("NO_COLOR")))
            Environment.SetEnvironmentVariable("TERM", "dumb");
    }

    // COLUMNS wins, also on a terminal: people use it to get a narrower table.
    private static int? Width(bool redirected, Func<string, string?> variable) =>
        int.TryParse(variable("COLUMNS"), NumberStyles.None, CultureInfo.InvariantCulture, out var columns)
        && columns is >= MinWidth and <= MaxWidth
            ? columns
        : redirected ? RedirectedWidth
        : null;
}
