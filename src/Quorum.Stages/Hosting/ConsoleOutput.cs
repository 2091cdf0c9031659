using Quorum.Foundation;
using Quorum.Reporting;
using Quorum.Running;
using Spectre.Console;

namespace Quorum.Hosting;

/// <summary>A command's output on a console. Each line first takes the progress off the screen.</summary>
internal sealed class ConsoleOutput(LiveProgress progress, IAnsiConsole console, IAnsiConsole screen) : IOutput
{
    public IAnsiConsole Screen => screen;

    public void Report(StageProgress value) => progress.Report(value);

    public void Say(string line) => Write(console, line);

    public void Print(string line) => Write(screen, line);

    public string? Ask(string question)
    {
        progress.Clear();
        return AskAtTheKeyboard(question);
    }

    /// <summary>Returns null when the input is no keyboard.</summary>
    public static string? AskAtTheKeyboard(string question)
    {
        if (Console.IsInputRedirected) return null;

        Console.Write(question);
        return Console.ReadLine();
    }

    // The layout would wrap a long line. WriteLine would let a line be a command to GitHub: see RunnerSafeWriter.
    private void Write(IAnsiConsole target, string line)
    {
        progress.Clear();
        var writer = target.Profile.Out.Writer;
        writer.Write(line + writer.NewLine);
    }
}
