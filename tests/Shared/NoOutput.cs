using Quorum.Base.Running;
using Quorum.Foundation;
using Quorum.Hosting.Runner;
using Spectre.Console;

namespace Quorum.Testing;

/// <summary>A display that prints nothing, and lets a command's exception reach the test unchanged.</summary>
internal sealed class NoOutput : IOutput, IDisplay
{
    public IProgress<StageProgress>? Progress { get; init; }

    public Action<string>? OnMessage { get; init; }

    public Command? LastCommand { get; private set; }

    public IAnsiConsole Stdout => throw new NotSupportedException();

    public bool IsVerbose => false;

    public bool IsAtATerminal => false;

    public void Say(string line) => OnMessage?.Invoke(line);

    public void Print(string line) { }

    public void Report(StageProgress value) => Progress?.Report(value);

    public string? Ask(string question) => null;

    public Task<StageOutcome> ShowAsync(
        Command command, StageContext context, Func<IOutput, Task<StageOutcome>> work, CancellationToken interrupt)
    {
        LastCommand = command;
        return work(this);
    }
}
