using System.Runtime.InteropServices;
using Quorum.Build.Targets;
using Quorum.Foundation;
using Quorum.Hosting;
using Quorum.Reporting;
using Quorum.Running;
using Quorum.Settings;
using Spectre.Console;

namespace Quorum.Build.Engine;

/// <summary>
/// One run of the build as a process: it hands the commands to the runner, passes Ctrl+C on, and writes the end.
/// </summary>
internal sealed class BuildSession
{
    private static readonly TimeSpan InterruptLimit = TimeSpan.FromSeconds(60);

    // Pulumi finishes the resources that it has begun. Ended earlier, it leaves its lock, and resources that its state
    // does not know.
    private static readonly TimeSpan PulumiInterruptLimit = TimeSpan.FromMinutes(20);

    // As a shell reports a program that the signal ended.
    private const int EndedBySigInt = 130, EndedBySigTerm = 143;

    private readonly CancellationTokenSource _interrupted = new();
    private readonly PosixSignalRegistration[] _signals;
    private readonly List<string> _last = [];
    private readonly IAnsiConsole _console =
        Terminal.Create(Console.Out, Console.IsOutputRedirected, Environment.GetEnvironmentVariable);
    private readonly ConsoleDisplay _display;
    private readonly CommandRunner _runner;
    private readonly bool _hasView;
    private Command? _running;

    /// <param name="everything">Shows each item of each stage, as <c>--verbosity verbose</c> asks.</param>
    public BuildSession(QuorumSettings settings, BuildInput input, IReadOnlyList<Command> plan, bool everything, bool hasOwnTargets)
    {
        Commands = new(input);
        _hasView = plan.Any(command => command.IsView);
        _display = new(_console, DataOutput.Screen) { ShowsEverything = everything };
        _runner = new(settings, SystemClock.Instance, plan, _display)
        {
            DryRun = input.IsOn(nameof(IClusterParameters.DryRun)),
            HasOtherTargets = hasOwnTargets,
        };
        _signals =
        [
            PosixSignalRegistration.Create(PosixSignal.SIGINT, Interrupt),
            PosixSignalRegistration.Create(PosixSignal.SIGTERM, Interrupt),
        ];
    }

    public QuorumSettings Settings => _runner.Context.Settings;

    /// <summary>Exit code of a target that tells kinds of failure apart; null leaves it to Nuke.</summary>
    public int? ExitCode { get; set; }

    public TargetCommands Commands { get; }

    public async Task RunAsync(Command command)
    {
        _running = command;
        try
        {
            await _runner.RunAsync(command, _interrupted.Token);
        }
        catch (StageException failure)
        {
            RedactedLog.LeaveOut(failure);
            if (command.IsView)
                BadInput.ToActions(failure, $"{Settings.ClusterName}: {command.Name}{BadInput.RunAt(Settings.Root)} failed");
            throw;
        }
        finally
        {
            _running = null;
        }
    }

    /// <summary>Long work of a view, with its progress shown.</summary>
    public Task<T> ProgressAsync<T>(Func<IProgress<StageProgress>, Task<T>> work) =>
        LiveProgress.RunAsync(_console, SystemClock.Instance, work, _display.ShowsEverything);

    /// <summary>A line after everything else, e.g. the test counts.</summary>
    public void SayLast(string line) => _last.Add(line);

    /// <summary>A start of the embedded AWS for a view says nothing about what that view has found.</summary>
    private bool IsWorthAReport(StageOutcome outcome) =>
        !_hasView || outcome.Stage != "LocalUp" || outcome.Result == StageResult.Failed;

    /// <summary>The end of the build: the summary, the reports, and which targets did not run.</summary>
    public void Finish(IReadOnlyCollection<string> skipped, IReadOnlyCollection<string> notRun)
    {
        // A target of the team may have failed between two commands, with the lock held.
        _runner.DisposeAsync().AsTask().GetAwaiter().GetResult();
        var reports = new RunReports(Settings, _runner.Results, _runner.Subject, _console);
        var outcomes = _display.Outcomes;
        reports.ShowVerify();
        RunSummary.WriteEnd(_console, _runner.Subject, [.. outcomes, .. _display.FailedViews], hasReport: outcomes.Count > 1);
        if (outcomes.Exists(IsWorthAReport)) reports.Write(outcomes, _display.Failure);

        if (skipped.Count > 0) Console.WriteLine($"Skipped: {string.Join(", ", skipped)}");
        notRun = [.. notRun.Except(outcomes.Select(outcome => outcome.Stage))];
        if (notRun.Count > 0) Console.WriteLine($"Not run: {string.Join(", ", notRun)}");
        foreach (var line in _last) Console.WriteLine(line);
        foreach (var signal in _signals) signal.Dispose();
    }

    // Nuke has its own handler for Ctrl+C, which would end the build while the stage still runs. The runtime calls the
    // latest handler first, and the next one when that returns. So this handler never returns.
    private void Interrupt(PosixSignalContext context)
    {
        context.Cancel = true;
        var command = _running;
        var code = context.Signal == PosixSignal.SIGINT ? EndedBySigInt : EndedBySigTerm;
        if (command is null || _interrupted.IsCancellationRequested) Environment.Exit(code);

        if (!command.RunsUntilInterrupted)
        {
            ExitCode = code;
            Console.Error.WriteLine("Interrupted: stopping after the present step; once more ends at once.");
        }

        var changesStack = command.Effect == Effect.ChangesStack || _runner.Context.IsUpdatingTheStack;
        var runsPulumi = Settings.Cloud == CloudKind.Aws && changesStack;
        _ = _interrupted.CancelAsync();
        if (runsPulumi)
            Console.Error.WriteLine("Pulumi first finishes the resources that it has begun. That can take minutes.");

        var limit = runsPulumi ? PulumiInterruptLimit : InterruptLimit;
        Thread.Sleep(limit);
        Console.Error.WriteLine(
            $"It did not stop within {limit.TotalSeconds:0} s and was killed. Run the same command to continue.");
        Environment.Exit(code);
    }
}
