using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Base.Running.Display;
using Quorum.Features.Inspection;
using Quorum.Foundation;
using Quorum.Hosting.Reports;
using Quorum.Hosting.Runner;

namespace Quorum.Build.Engine;

/// <summary>Manages one run of <c>./build.sh</c>: runs each target's command, handles Ctrl+C, and prints the final summary.</summary>
internal sealed class BuildSession
{
    private static readonly TimeSpan InterruptLimit = TimeSpan.FromSeconds(60), LastRecordTime = TimeSpan.FromSeconds(2);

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
    private readonly Invocation? _invocation = Invocation.Current;
    private Command? _running;
    private bool _hasEnded;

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

    /// <summary>Returns the team's own target that is running, or null. It may have begun before this session.</summary>
    public required Func<OwnTargetRun?> OwnTarget { get; init; }

    public CancellationToken Interrupted => _interrupted.Token;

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

    /// <summary>A write counts for the target that sends it, which need not be the one that has opened the client.</summary>
    public Task<HttpClient> ConnectAsync(string login) => ReadAsync(run => TeamClient.OpenAsync(run, login, IsDryRun, async cancellation =>
    {
        using var hiddenFiles = HideUserAwsFiles();
        var target = OwnTarget() ?? throw new InvalidOperationException("Only a target that is running can write to the cluster.");
        await target.BeforeWriteAsync(run with { Context = _runner.Context }, cancellation);
    }));

    public void End(OwnTargetRun target, Exception? failure)
    {
        using var hiddenFiles = HideUserAwsFiles();
        target.EndAsync(_runner, failure, Interrupted).GetAwaiter().GetResult();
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
    /// <param name="kind">The kind of a failure that no target has caused.</param>
    public void Finish(IReadOnlyCollection<string> skipped, IReadOnlyCollection<string> notRun, FailureKind kind)
    {
        _runner.FirstFailure ??= kind;

        // Release the cluster's deployment lock. It may still be held if a custom target failed between two of Quorum's targets.
        _runner.DisposeAsync().AsTask().GetAwaiter().GetResult();
        lock (_display.Gate)
        {
            _hasEnded = true;
            Ending.Tell(skipped, notRun);
        }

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
        if ((command is null && OwnTarget() is null) || _interrupted.IsCancellationRequested) Exit(code);

        if (command is not { RunsUntilInterrupted: true })
        {
            ExitCode = code;
            DataOutput.Stderr.Say("Interrupted: stopping after the current step. Press Ctrl+C again to exit immediately.");
        }

        var changesStack = command?.Effect == Effect.ChangesStack || _runner.Context.IsUpdatingTheStack;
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

    /// <summary>Ends the run without waiting for its target, and tells that as any other ending.</summary>
    [DoesNotReturn]
    private void Exit(int code)
    {
        // The gate is never left, so that the target cannot add another ending.
        _display.Gate.Enter();

        // The run has told its result, so it must exit with the code of that result.
        if (_hasEnded) Thread.Sleep(Timeout.Infinite);

        // A signal's handler runs outside the run's context, and the advice needs the run's profile.
        Invocation.Current = _invocation;
        var target = _running?.Name ?? OwnTarget()?.Name;
        var failure = new StageException("The run was interrupted, and did not wait for its current step.", Advice.Status);
        _runner.IsExiting = true;
        _runner.RecordFailureAsync(target ?? "the run", failure, new(canceled: true)).Wait(LastRecordTime);
        if (_display.Failure is "") _display.AddFailure($"{failure}");
        if (target is not null && !_display.Outcomes.Exists(outcome => outcome.Stage == target))
            _display.Outcomes.Add(new(target, StageResult.Failed, failure.Message, [], SystemClock.Instance.Now, default, failure.Remedy));

        Ending.Tell(skipped: [], notRun: []);
        Environment.Exit(code);
    }
}
