using Quorum.Foundation;
using Quorum.Reporting;
using Quorum.Running;
using Spectre.Console;

namespace Quorum.Hosting;

/// <summary>Writes a command's output to a console. The live progress is cleared before each line is written.</summary>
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

    /// <summary>Prompts the user and returns the reply, or null if standard input is redirected.</summary>
    public static string? AskAtTheKeyboard(string question)
    {
        if (Console.IsInputRedirected) return null;

        Console.Write(question);
        return Console.ReadLine();
    }

    // Writes directly, because Spectre.Console would wrap long lines. Avoids WriteLine, which would let GitHub Actions interpret the line
    // as a workflow command (see RunnerSafeWriter).
    private void Write(IAnsiConsole target, string line)
    {
        progress.Clear();
        var writer = target.Profile.Out.Writer;
        writer.Write(line + writer.NewLine);
    }
}
