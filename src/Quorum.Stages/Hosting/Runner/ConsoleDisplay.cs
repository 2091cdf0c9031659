using System.Diagnostics;
using Quorum.Base.Cluster;
using Quorum.Base.Running;
using Quorum.Base.Running.Display;
using Quorum.Features.Inspection;
using Quorum.Foundation;
using Quorum.Hosting.Reports;
using Spectre.Console;

namespace Quorum.Hosting.Runner;

/// <summary>Displays a run on the console: live progress, one line for each outcome, and each failure with its next step.</summary>
/// <param name="console">Receives progress, outcomes and messages.</param>
/// <param name="dataConsole">Receives the data that a command prints.</param>
internal sealed class ConsoleDisplay(IAnsiConsole console, IAnsiConsole dataConsole) : IDisplay
{
    /// <summary>Whether every progress item of every command is shown, as with <c>--verbosity verbose</c>.</summary>
    public bool ShowsAllProgress { get; init; }

    /// <summary>Receives the user's documents that a command prints, if they need less masking than other data.</summary>
    public IAnsiConsole? DocumentConsole { get; init; }

    public UserPrompt Prompt { get; init; } = UserPrompt.OfThisProcess;

    /// <summary>Is held while an outcome is added, because a signal's handler may end the run on another thread.</summary>
    public Lock Gate { get; } = new();

    /// <summary>The outcomes for the report. Commands that only display information are excluded.</summary>
    public List<StageOutcome> Outcomes { get; } = [];

    public List<StageOutcome> FailedViewCommands { get; } = [];

    /// <summary>The error of the first command that failed, or an empty string if none has.</summary>
    public string Failure { get; private set; } = "";

    /// <summary>Receives progress, outcomes and messages.</summary>
    public IAnsiConsole Screen => console;

    /// <summary>Adds a failure that no command has reported to <see cref="Failure"/>.</summary>
    public void AddFailure(string text) => Failure = $"{Failure}{Environment.NewLine}{Redaction.Shared.Apply(text)}".TrimStart();

    /// <summary>Returns an output for work outside a command, which shows messages but no progress line.</summary>
    public IOutput PlainOutput(IClock clock) =>
        new ConsoleOutput(new(console, clock, ShowsAllProgress) { DrawsInPlace = false }, console, dataConsole, Prompt);

    /// <exception cref="StageException">The command failed. The message and the remedy can be shown to the user as they are.</exception>
    public async Task<StageOutcome> ShowAsync(
        Command command, StageContext context, Func<IOutput, Task<StageOutcome>> work, CancellationToken interrupt)
    {
        var started = context.Clock.Now;
        var watch = Stopwatch.StartNew();
        try
        {
            var live = new LiveProgress(console, context.Clock, ShowsAllProgress) { DrawsInPlace = !command.IsView };
            var name = command.RunsUntilInterrupted ? null : command.Name;
            var data = command.PrintsDocuments ? DocumentConsole ?? dataConsole : dataConsole;
            var outcome = await live.ShowAsync(
                name, progress => work(new ConsoleOutput(progress, console, data, Prompt) { IsVerbose = ShowsAllProgress }));

            if (!command.IsView) Show(WithStageDetails(outcome), context);
            return outcome;
        }
        catch (Exception error)
        {
            var failure = Explain(error, command, context, interrupt);
            var message = Redaction.Shared.Apply(failure.Message);
            var outcome = WithStageDetails(new(command.Name, StageResult.Failed, message, [], default, default, failure.Remedy));

            if (command.IsView) FailedViewCommands.Add(outcome);
            else Show(outcome, context);

            if (Failure.Length == 0) Failure = Redaction.Shared.Apply($"{failure}");
            throw failure;
        }

        StageOutcome WithStageDetails(StageOutcome outcome) =>
            outcome with { Stage = command.Name, Started = started, Duration = watch.Elapsed };
    }

    private void Show(StageOutcome outcome, StageContext context)
    {
        lock (Gate) Outcomes.Add(outcome);
        RunSummary.WriteStage(console, outcome);
        new ArtifactStore(context.Settings.ArtifactsFolder, Redaction.Shared) { Warn = line => console.Say(line) }.Save(outcome);
    }

    /// <summary>Converts an exception into an error for the user, with a suggested next command.</summary>
    private StageException Explain(
        Exception error, Command command, StageContext context, CancellationToken interrupt)
    {
        var holder = context.Lock.LostTo;
        if (holder is not null && error is not RollEndedException)
        {
            var superseded = $"superseded: another run took the cluster's lock: {holder}";
            return new(superseded, $"wait for the other run to finish, then {Advice.Rerun}", error);
        }

        if (error is OperationCanceledException && interrupt.IsCancellationRequested)
        {
            // A single request has no steps that a second run could continue.
            return command is { IsView: true } or CurlCommand
                ? new("The command was interrupted.", Advice.Rerun, error)
                : new("The command was interrupted between two steps.", $"{Advice.Rerun} continues where it stopped", error);
        }

        if (LostConnection.Explain(error, context.Settings) is StageException known)
            return new(known.Message, known.Remedy, known);

        return ExplainUnexpected(error);
    }

    private StageException ExplainUnexpected(Exception error)
    {
        var message = $"{error.GetType().Name}: {error.Message}";
        if (!ShowsAllProgress) return new(message, $"for more details, run {Advice.Rerun.With("--verbosity", "verbose")}", error);

        console.Print(Redaction.Shared.Apply($"{error}"));
        return new(message, $"fix the cause, then run {Advice.Rerun}; if this is a bug, report it with the stack trace above", error);
    }
}
