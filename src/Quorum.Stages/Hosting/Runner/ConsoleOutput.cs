using Quorum.Base.Running;
using Quorum.Base.Running.Display;
using Quorum.Foundation;
using Spectre.Console;

namespace Quorum.Hosting.Runner;

/// <summary>Writes a command's output to a console. The live progress is cleared before each line is written.</summary>
internal sealed class ConsoleOutput(LiveProgress progress, IAnsiConsole console, IAnsiConsole dataConsole, UserPrompt prompt) : IOutput
{
    public IAnsiConsole Stdout => dataConsole;

    public bool IsVerbose { get; init; }

    public bool IsAtATerminal => prompt.IsAtATerminal;

    public void Report(StageProgress value) => progress.Report(value);

    public void Say(string line)
    {
        progress.Clear();
        console.Say(line);
    }

    public void Print(string line)
    {
        progress.Clear();
        dataConsole.Print(line);
    }

    public string? Ask(string question)
    {
        progress.Clear();
        return prompt.Ask(question);
    }
}
