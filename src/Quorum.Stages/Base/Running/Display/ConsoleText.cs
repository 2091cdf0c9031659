using Quorum.Foundation;
using Spectre.Console;
using Spectre.Console.Rendering;

namespace Quorum.Base.Running.Display;

/// <summary>Writes messages without the layout of Spectre.Console, which would put line breaks into long words and commands.</summary>
internal static class ConsoleText
{
    public static bool IsTerminal(this IAnsiConsole console) => console.Profile.Capabilities.Interactive;

    /// <summary>
    /// Writes a message's commands for the user's shell, and wraps the message for a terminal. A log keeps its long lines, so that it can
    /// be searched.
    /// </summary>
    public static string Wrap(this IAnsiConsole console, string text, int? indent = null)
    {
        if (!console.IsTerminal()) return MessageParts.ForCurrentShell(text);

        // Redact first, because a secret that contains a space would no longer match after wrapping.
        return WordWrap.Apply(Redaction.Shared.Apply(text), console.Profile.Width, indent);
    }

    public static void Say(this IAnsiConsole console, string text) => console.Print(console.Wrap(text));

    /// <summary>Writes a line without wrapping it.</summary>
    public static void Print(this IAnsiConsole console, string line)
    {
        // Use Write instead of WriteLine. RunnerSafeWriter neutralizes GitHub Actions commands such as "::error::" only in Write.
        var writer = console.Profile.Out.Writer;
        writer.Write(line + writer.NewLine);
    }

    /// <summary>Writes a message in which the first occurrence of <paramref name="word"/> has a colour.</summary>
    public static void SayWithColour(this IAnsiConsole console, string text, string word, Color colour, int indent)
    {
        var parts = console.Wrap(text, indent).Split(word, 2);
        if (parts is [var before, _]) console.Write(new Verbatim([new(before), new(word, new Style(colour))]));
        console.Print(parts[^1]);
    }

    /// <summary>Returns a message as a renderable element, which the caller can combine with other elements on one screen.</summary>
    public static IRenderable Message(this IAnsiConsole console, string text, Color? colour = null)
    {
        var lines = console.Wrap(text).ReplaceLineEndings("\n").Split('\n');
        return new Verbatim([.. lines.SelectMany(line => new[] { new Segment(line, new Style(colour)), Segment.LineBreak })]);
    }
}

/// <summary>Text that is already laid out.</summary>
internal sealed class Verbatim(IReadOnlyList<Segment> segments) : Renderable
{
    protected override IEnumerable<Segment> Render(RenderOptions options, int maxWidth) => segments;
}
