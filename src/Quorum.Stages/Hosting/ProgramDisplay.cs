using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Running;
using Spectre.Console;

namespace Quorum.Hosting;

/// <summary>Passes a run's progress and output to a calling program's callbacks. Exceptions reach the program unchanged.</summary>
internal sealed class ProgramDisplay(IProgress<StageProgress>? progress = null) : IDisplay, IOutput
{
    public Action<string> OnMessage { get; init; } = line => Console.Error.WriteLine(line);

    public Action<string> OnData { get; init; } = line => Console.WriteLine(line);

    /// <summary>Receives the outcome of each successful command.</summary>
    public Action<StageOutcome> OnCompleted { get; init; } = _ => { };

    public IAnsiConsole Stdout { get => field ?? AnsiConsole.Console; init; }

    public bool IsVerbose => true;

    public bool IsAtATerminal => false;

    public async Task<StageOutcome> ShowAsync(
        Command command, StageContext context, Func<IOutput, Task<StageOutcome>> work, CancellationToken interrupt)
    {
        var outcome = await work(this);
        OnCompleted(outcome);
        return outcome;
    }

    public void Report(StageProgress value) => progress?.Report(value);

    public void Say(string line) => OnMessage(line);

    public void Print(string line) => OnData(line);

    public string? Ask(string question) => UserPrompt.OfThisProcess.Ask(question);
}
