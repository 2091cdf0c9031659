using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Base.Running.Display;
using Quorum.Foundation;
using Quorum.Hosting.Reports;
using Quorum.Hosting.Runner;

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
    private readonly ConsoleDisplay _display;
    private readonly CommandRunner _runner;
    private readonly IReadOnlyList<Command> _plan;
    private readonly RunFile _runFile;
    private Command? _running;

    public BuildSession(
        QuorumSettings settings, BuildInput input, IReadOnlyList<Command> plan, ConsoleDisplay display, RunFile runFile, bool hasOwnTargets)
    {
        Commands = new(input);
        (_plan, _display, _runFile) = (plan, display, runFile);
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

    public bool IsDryRun => _runner.DryRun;

    public RunResults Results => _runner.Results;

    /// <summary>The report of the run so far.</summary>
    public RunReport Report => Ending.CreateReport();

    private RunEnding Ending =>
        new(_runner, _display, _display.Screen, new(RunEnvironment.Get, Console.Out, Redaction.Shared), _runFile)
        {
            HasView = _plan.Any(command => command.IsView),
        };

    /// <inheritdoc cref="CommandRunner.ReadAsync"/>
    public async Task<T> ReadAsync<T>(Func<CommandRun, Task<T>> read)
    {
        using var hiddenFiles = HideUserAwsFiles();
        return await _runner.ReadAsync(read, _display.PlainOutput(SystemClock.Instance));
    }

    public async Task RunAsync(Command command)
    {
        // The planned command has been checked, and keeps what it has read for that: a pipe can be read only once.
        command = _plan.FirstOrDefault(planned => planned.GetType() == command.GetType()) ?? command;
        _running = command;
        using var hiddenFiles = HideUserAwsFiles();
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
        new LiveProgress(_display.Screen, SystemClock.Instance, _display.ShowsAllProgress).ShowAsync(name: null, work);

    /// <summary>Adds a line that is printed after all other output, e.g. the test counts.</summary>
    public void PrintLast(string line) => _finalLines.Add(line);

    /// <summary>Prints the summary, writes the reports, and lists the targets that did not run.</summary>
    public void Finish(IReadOnlyCollection<string> skipped, IReadOnlyCollection<string> notRun)
    {
        // Release the cluster's deployment lock. It may still be held if a custom target failed between two of Quorum's targets.
        _runner.DisposeAsync().AsTask().GetAwaiter().GetResult();
        Ending.Tell(skipped, notRun);
        foreach (var line in _finalLines) _display.Screen.Say(line);
        foreach (var signal in _signals) signal.Dispose();
    }

    private IDisposable? HideUserAwsFiles() =>
        Settings.Cloud == CloudKind.Local ? UserAwsFiles.Hide(Path.Combine(Settings.LocalFolder, "no-files")) : null;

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
        _runFile.Write([.. _display.Outcomes], failure: "The run was interrupted.");
        Environment.Exit(code);
    }
}
