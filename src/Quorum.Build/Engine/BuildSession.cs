using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Base.Running.Display;
using Quorum.Foundation;
using Quorum.Hosting.Runner;
using Spectre.Console;

namespace Quorum.Build.Engine;

/// <summary>Manages one run of <c>./build.sh</c>: runs each target's command, handles Ctrl+C, and prints the final summary.</summary>
internal sealed class BuildSession
{
    private static readonly TimeSpan InterruptLimit = TimeSpan.FromSeconds(60);

    // Pulumi needs time to finish the resource operations in progress. If it is killed earlier, it leaves behind its lock and resources
    // that are missing from its state.
    private static readonly TimeSpan PulumiInterruptLimit = TimeSpan.FromMinutes(20);

    // The exit codes that a shell reports for a program that was terminated by these signals.
    private const int SigIntExitCode = 130, SigTermExitCode = 143;

    private readonly CancellationTokenSource _interrupted = new();
    private readonly PosixSignalRegistration[] _signals;
    private readonly List<string> _finalLines = [];
    private readonly IAnsiConsole _console =
        Terminal.Create(Console.Out, Console.IsOutputRedirected, RunEnvironment.Get);
    private readonly ConsoleDisplay _display;
    private readonly CommandRunner _runner;
    private readonly IReadOnlyList<Command> _plan;
    private Command? _running;

    /// <param name="showsAllProgress">Whether to show every item of every stage, as with <c>--verbosity verbose</c>.</param>
    public BuildSession(QuorumSettings settings, BuildInput input, IReadOnlyList<Command> plan, bool showsAllProgress, bool hasOwnTargets)
    {
        Commands = new(input);
        _plan = plan;
        _display = new(_console, DataOutput.Stdout) { DocumentConsole = DataOutput.Documents, ShowsAllProgress = showsAllProgress };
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

    /// <summary>The exit code, for a target that distinguishes kinds of failure. If null, Nuke chooses the code.</summary>
    public int? ExitCode { get; set; }

    public TargetCommands Commands { get; }

    public async Task RunAsync(Command command)
    {
        _running = command;
        using var hiddenFiles = Settings.Cloud == CloudKind.Local
            ? UserAwsFiles.Hide(Path.Combine(Settings.LocalFolder, "no-files"))
            : null;
        try
        {
            await _runner.RunAsync(command, _interrupted.Token);
        }
        catch (StageException failure)
        {
            RedactedLog.MarkAsReported(failure);
            if (command.IsView)
                BadInput.ReportToGitHub(failure, $"{Settings.ClusterName}: {command.Name}{BadInput.CommitSuffix(Settings.Root)} failed");
            throw;
        }
        finally
        {
            _running = null;
        }
    }

    /// <summary>Runs a long operation of a read-only command and shows its progress.</summary>
    public Task<T> ProgressAsync<T>(Func<IProgress<StageProgress>, Task<T>> work) =>
        new LiveProgress(_console, SystemClock.Instance, _display.ShowsAllProgress).ShowAsync(name: null, work);

    /// <summary>Adds a line that is printed after all other output, e.g. the test counts.</summary>
    public void PrintLast(string line) => _finalLines.Add(line);

    /// <summary>Prints the summary, writes the reports, and lists the targets that did not run.</summary>
    /// <param name="failures">The targets that have failed outside a command, with their messages.</param>
    public void Finish(IEnumerable<(string, string)> failures, IReadOnlyCollection<string> skipped, IReadOnlyCollection<string> notRun)
    {
        // Release the cluster's deployment lock. It may still be held if a custom target failed between two of Quorum's targets.
        _runner.DisposeAsync().AsTask().GetAwaiter().GetResult();
        var github = new GitHubActions(RunEnvironment.Get, Console.Out, Redaction.Shared);
        var ending = new RunEnding(_runner, _display, _console, github)
        {
            // A run without any of Quorum's commands is the team's own, and Nuke has reported it.
            OtherFailures = _plan.Count == 0 ? [] : [.. failures],
            HasView = _plan.Any(command => command.IsView),
        };
        ending.Tell(skipped, notRun);
        foreach (var line in _finalLines) _console.Say(line);
        foreach (var signal in _signals) signal.Dispose();
    }

    // This handler never returns, to keep Nuke's own Ctrl+C handler from ending the build while a stage is still running. The runtime calls
    // the newest handler first, and calls the next only after the first has returned.
    private void Interrupt(PosixSignalContext context)
    {
        context.Cancel = true;
        var command = _running;
        var code = context.Signal == PosixSignal.SIGINT ? SigIntExitCode : SigTermExitCode;
        if (command is null || _interrupted.IsCancellationRequested) Exit(code);

        if (!command.RunsUntilInterrupted)
        {
            ExitCode = code;
            DataOutput.Stderr.Say("Interrupted: stopping after the current step. Press Ctrl+C again to exit immediately.");
        }

        var changesStack = command.Effect == Effect.ChangesStack || _runner.Context.IsUpdatingTheStack;
        var runsPulumi = Settings.Cloud == CloudKind.Aws && changesStack;
        _ = _interrupted.CancelAsync();
        if (runsPulumi)
            DataOutput.Stderr.Say("Before it stops, Pulumi finishes the resource changes that are in progress. That can take minutes.");

        var limit = runsPulumi ? PulumiInterruptLimit : InterruptLimit;
        Thread.Sleep(limit);
        DataOutput.Stderr.Say(
            $"The command did not stop within {limit.TotalSeconds:0} s of the interrupt, and was killed. "
            + "Run the same command to continue.");
        Exit(code);
    }

    [DoesNotReturn]
    private void Exit(int code)
    {
        if (_runner.Context.Aws.StoppedSlots.Notice is { } notice) DataOutput.Stderr.Say(notice);
        Environment.Exit(code);
    }
}
