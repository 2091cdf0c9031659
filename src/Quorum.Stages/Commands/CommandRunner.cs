using System.Diagnostics;
using Quorum.Foundation;
using Quorum.Reporting;
using Quorum.Roll;
using Quorum.Settings;
using Spectre.Console;

namespace Quorum.Pipeline;

/// <summary>
/// Runs every command in the same way, so that none can forget a step. It checks the options and the account, takes the lock, chooses
/// between preview and work, shows progress, explains a failure and keeps the outcome.
/// </summary>
/// <param name="plan">The commands of this run, in their order. The lock is kept from one to the next while both need it.</param>
/// <param name="console">For progress and outcomes.</param>
/// <param name="screen">For what a command prints.</param>
internal sealed class CommandRunner(QuorumSettings settings, IReadOnlyList<Command> plan, IAnsiConsole console, IAnsiConsole screen)
    : IAsyncDisposable
{
    private IAsyncDisposable? _hold;
    private QuorumSettings? _ofLocalUp;

    /// <summary>Nothing may change: each command only says what it would do.</summary>
    public bool DryRun { get; init; }

    /// <summary>Shows each item of each command, as <c>--verbosity verbose</c> asks.</summary>
    public bool ShowsEverything { get; init; }

    public StageContext Context { get; private set; } = new(settings, SystemClock.Instance);

    public StageValues Values { get; } = new();

    /// <summary>Of the commands that the report tells of: all but the views.</summary>
    public List<StageOutcome> Outcomes { get; } = [];

    /// <summary>Of the views that failed.</summary>
    public List<StageOutcome> FailedViews { get; } = [];

    /// <summary>What the failed stage said; empty when none failed.</summary>
    public string Failure { get; private set; } = "";

    /// <summary>Everything that is wrong with the options of these commands.</summary>
    public static IEnumerable<InputProblem> Problems(IEnumerable<Command> commands) => commands.SelectMany(Problems).Distinct();

    /// <exception cref="StageException">The command failed. The message and the way out are ready for people.</exception>
    public async Task RunAsync(Command command, CancellationToken interrupt)
    {
        var (started, watch) = (Context.Clock.Now, Stopwatch.StartNew());
        try
        {
            var display = new LiveProgress(console, Context.Clock, ShowsEverything) { DrawsInPlace = !command.IsView };
            var outcome = await display.ShowAsync(
                command.RunsUntilInterrupted ? null : command.Name, progress => GuardAsync(command, progress, interrupt));
            if (!command.IsView) Keep(outcome);
        }
        catch (Exception error)
        {
            await ReleaseAsync();
            if (error is StageException { Evidence: { } found }) Values[found.GetType()] = found;
            var failure = Explain(error, command, interrupt);
            var next = failure.WayOut.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
            Keep(new(command.Name, StageResult.Failed, Redaction.Shared.Apply(failure.Message), [], default, default, next));
            if (error is AfterRollException && plan.OfType<SmokeTestClusterCommand>().FirstOrDefault() is { } smoke)
                // A failure of its own is kept with the outcomes.
                await RunAsync(smoke, interrupt).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!command.IsView) Failure = Redaction.Shared.Apply($"{failure}");
            throw failure;
        }

        void Keep(StageOutcome outcome)
        {
            outcome = outcome with { Stage = command.Name, Started = started, Duration = watch.Elapsed };
            (command.IsView ? FailedViews : Outcomes).Add(outcome);
            if (command.IsView) return;
            Context.Artifacts.Save(outcome);
            RunSummary.WriteStage(console, outcome);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await ReleaseAsync();
        Context.Dispose();
    }

    private static IEnumerable<InputProblem> Problems(Command command)
    {
        try
        {
            command.Check();
            return [];
        }
        catch (InputException wrong)
        {
            return wrong.Problems;
        }
    }

    private async Task<StageOutcome> GuardAsync(Command command, LiveProgress progress, CancellationToken interrupt)
    {
        // LocalUp may have moved to another port, which needs new clients.
        if (Values.Find<QuorumSettings>() is { } found && !ReferenceEquals(found, _ofLocalUp))
        {
            _ofLocalUp = found;
            await DisposeAsync();
            (Context, Values[typeof(ProvisionedCluster)]) = (new(found, Context.Clock), null);
        }
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(interrupt, Context.Lock.Lost);
        var run = new CommandRun(Context, Values, screen, progress, stop.Token);
        Context.Tell = line =>
        {
            progress.Clear();
            console.Profile.Out.Writer.WriteLine(line);
        };
        if (DryRun && command.HoldsLock) await Context.ResolveSettingsAsync(interrupt);
        if (DryRun) return await command.PreviewAsync(run);

        if (command.HoldsLock && _hold is null)
        {
            if (Values.Find<QuorumSettings>() is null) await Context.RequireLocalCloudAsync(interrupt);
            // A cluster that was read before the lock was taken may have changed since.
            (_hold, Values[typeof(ProvisionedCluster)]) = (await Context.BeginChangeAsync(progress, interrupt), null);
        }
        if (command.Effect == Effect.StopsLocalCloud && !await LocalUp.IsNeededAsync(Context, interrupt))
            await (await Context.Lock.HoldAsync(interrupt)).DisposeAsync();
        var outcome = await command.RunAsync(run);
        if (plan.SkipWhile(each => each.Name != command.Name).ElementAtOrDefault(1) is not { HoldsLock: true }) await ReleaseAsync();
        return outcome;
    }

    private ValueTask ReleaseAsync() => Interlocked.Exchange(ref _hold, null)?.DisposeAsync() ?? ValueTask.CompletedTask;

    /// <summary>An error as people get it: once, without a stack trace, and with a next command.</summary>
    private StageException Explain(Exception error, Command command, CancellationToken interrupt) => error switch
    {
        not RollEndedException when Context.Lock.LostTo is { } holder => new(
            $"superseded: another run took the cluster's lock: {holder}", $"let that one finish, then {Advice.Again}", error),
        OperationCanceledException when interrupt.IsCancellationRequested => command.IsView
            ? new("It was interrupted.", Advice.Again, error)
            : new("It was interrupted between two steps.", $"{Advice.Again} continues where it stopped", error),
        _ when LostConnection.Explain(error, Context.Settings) is StageException known => new(known.Message, known.WayOut, known),
        _ => new($"{error.GetType().Name}: {error.Message}", $"{Advice.Again.With("--verbosity", "verbose")} shows more", error),
    };
}
