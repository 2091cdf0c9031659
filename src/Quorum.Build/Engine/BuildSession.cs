using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Reporting;
using Quorum.Settings;
using Quorum.Smoke;
using Spectre.Console;

namespace Quorum.Build;

/// <summary>One run of the build: it runs the stages, measures them, and passes on what they make.</summary>
internal sealed class BuildSession : IDisposable
{
    private static readonly TimeSpan InterruptLimit = TimeSpan.FromSeconds(60);

    // Pulumi finishes the resources that it has begun. Ended earlier, it leaves its lock, and resources that its state does not know.
    private static readonly TimeSpan PulumiInterruptLimit = TimeSpan.FromMinutes(20);

    // As a shell reports a program that the signal ended.
    private const int EndedBySigInt = 130, EndedBySigTerm = 143;

    private readonly CancellationTokenSource _interrupted = new();
    private readonly PosixSignalRegistration[] _signals;
    private readonly List<StageOutcome> _outcomes = [];
    private readonly List<string> _last = [];
    private readonly IAnsiConsole _console = Terminal.Create(Console.Out, Console.IsOutputRedirected, Environment.GetEnvironmentVariable);
    private readonly List<StageOutcome> _notShown = [];
    private ProvisionedCluster? _cluster;
    private string _failure = "";
    private Task _running = Task.CompletedTask;

    private readonly bool _everything;
    private bool _endsByInterrupt;
    private bool _runsPulumi;

    /// <param name="everything">Shows each item of each stage, as <c>--verbosity verbose</c> asks.</param>
    public BuildSession(QuorumSettings settings, bool dryRun, bool everything)
    {
        (DryRun, _everything) = (dryRun, everything);
        Use(settings);
        Reports = new RunReports(settings, Values, _console);
        _signals =
        [
            PosixSignalRegistration.Create(PosixSignal.SIGINT, Interrupt),
            PosixSignalRegistration.Create(PosixSignal.SIGTERM, Interrupt),
        ];
    }

    public QuorumSettings Settings => Context.Settings;

    /// <summary>What every stage gets.</summary>
    public StageContext Context { get; private set; }

    /// <summary>What the stages of this run made.</summary>
    public StageValues Values { get; } = new();

    /// <summary>What is written of this run.</summary>
    public RunReports Reports { get; }

    /// <summary>One for the previews of all stages, so that the image's folder is read once.</summary>
    public BuildImage Image { get; private set; }

    /// <summary>Nothing may change: each stage only tells what it would do.</summary>
    public bool DryRun { get; }

    /// <summary>Stands in for a stage that cannot tell beforehand what it would do.</summary>
    public static Func<IProgress<StageProgress>, CancellationToken, Task<StageOutcome>> NoDryRun(string name) =>
        (_, _) => throw new StageException(
            $"{name} has no dry run; nothing was changed.",
            "./build.sh Plan shows what a Deploy would change; without --dry-run the target runs");

    /// <summary>From now on the stages get these settings.</summary>
    [MemberNotNull(nameof(Context), nameof(Image))]
    public void Use(QuorumSettings settings)
    {
        Context?.Dispose();
        _cluster = null;
        Context = new StageContext(settings, SystemClock.Instance);
        Image = new BuildImage(Context);
    }

    /// <summary>The stage as it is, and what it makes is kept for the next one and for the report.</summary>
    public Func<IProgress<StageProgress>, CancellationToken, Task<StageOutcome>> Keeping<T>(
        Func<IProgress<StageProgress>, CancellationToken, Task<StageRun<T>>> run)
        where T : class => async (progress, cancellation) =>
    {
        var (outcome, value) = await run(progress, cancellation);
        Values.Keep(typeof(T), value);
        return outcome;
    };

    /// <summary>The cluster that this run provisioned, or else the one that is there.</summary>
    public async Task<ProvisionedCluster> ClusterAsync(CancellationToken cancellation)
    {
        if (Values.Find<RolledCluster>()?.After is { } reshaped) return reshaped;
        if (Values.Find<ProvisionedInfra>() is { } provisioned) return provisioned.Cluster;
        return _cluster ??= await Context.ReadClusterAsync(cancellation);
    }

    /// <summary>The cluster for a target that changes it. Checks first that the credentials belong to the right account.</summary>
    public async Task<ProvisionedCluster> ClusterToChangeAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        await Context.RequireAccountOnAwsAsync(progress, cancellation);
        return await ClusterAsync(cancellation);
    }

    /// <summary>For the report's picture of before and after; nothing when this run did not roll.</summary>
    public async Task KeepStatusAfterRollAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        if (Values.Find<RolledCluster>()?.Report is not ({ Sets.Count: > 0 } or { Created.Count: > 0 })) return;
        if (await cluster.StatusOrNullAsync(cancellation) is { } after) Values.Keep(typeof(ClusterStatus), after);
    }

    /// <summary>Runs one stage, measures it, and keeps its outcome; a failure is kept as one too and thrown on.</summary>
    public Task<StageOutcome> RunAsync(string name, Func<IProgress<StageProgress>, CancellationToken, Task<StageOutcome>> run)
    {
        _runsPulumi = Settings.Cloud == CloudKind.Aws && name is nameof(ProvisionInfra) or nameof(Destroy);
        var work = MeasureAsync(name, run);
        _running = work;
        return work;
    }

    private async Task<StageOutcome> MeasureAsync(string name, Func<IProgress<StageProgress>, CancellationToken, Task<StageOutcome>> run)
    {
        var started = DateTimeOffset.UtcNow;
        var watch = Stopwatch.StartNew();
        try
        {
            var outcome = await ProgressAsync(progress => run(progress, _interrupted.Token));
            return Keep(
                outcome with
                {
                    Stage = name,
                    Summary = Fitting(outcome.Summary),
                    Started = started,
                    Duration = watch.Elapsed,
                    Next = [.. outcome.Next.Select(Fitting)],
                });
        }
        catch (OperationCanceledException) when (_interrupted.IsCancellationRequested)
        {
            throw Failed(
                new StageException("It was interrupted between two steps.", $"{StageException.SameCommand} continues where it stopped"));
        }
        catch (Exception error)
        {
            throw Failed(error);
        }

        StageException Failed(Exception error)
        {
            if (error is StageException { Evidence: { } found }) Values.Keep(found.GetType(), found);
            var (told, outcome) = Explained(name, error);
            _failure = Redaction.Shared.Apply($"{told}");
            Keep(outcome with { Started = started, Duration = watch.Elapsed });
            return told;
        }
    }

    /// <summary>An error as people are told it: once, without a stack trace, with a next command that fits this run.</summary>
    private (StageException Told, StageOutcome Outcome) Explained(string name, Exception error)
    {
        var told = LostConnection.Explain(error, Settings) is StageException known
            ? new StageException(Fitting(known.Message), Fitting(known.WayOut), known)
            : new StageException(
                $"{error.GetType().Name}: {error.Message}", Fitting($"{StageException.SameCommand} --verbosity verbose shows more"), error);
        RedactedLog.LeaveOut(told);
        var next = told.WayOut.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        return (told, new(name, StageResult.Failed, Redaction.Shared.Apply(told.Message), [], default, default, next));
    }

    private string Fitting(string next) => NextCommand.For(next, Settings.Profile, Environment.GetCommandLineArgs().Skip(1));

    /// <summary>Exit code of a target that tells kinds of failure apart; null leaves it to the engine.</summary>
    public int? ExitCode { get; set; }

    /// <summary>Long work that is no stage, with its progress shown.</summary>
    public Task<T> ProgressAsync<T>(Func<IProgress<StageProgress>, Task<T>> work) =>
        LiveProgress.RunAsync(_console, SystemClock.Instance, work, _everything);

    /// <summary>Shows something that is no stage: a status screen, a plan. It leaves the last run's report as it is.</summary>
    public async Task ShowAsync(string name, Func<IAnsiConsole, CancellationToken, Task> show)
    {
        try
        {
            await (_running = show(_console, _interrupted.Token));
        }
        catch (Exception error)
        {
            if (error is OperationCanceledException && _interrupted.IsCancellationRequested)
                error = new StageException("It was interrupted.", StageException.SameCommand);
            var (told, outcome) = Explained(name, error);
            _notShown.Add(outcome);
            BadInput.ToActions(told);
            throw told;
        }
    }

    /// <summary>From now on Ctrl+C is the way to end this run, not a failure.</summary>
    public void EndsByInterrupt() => _endsByInterrupt = true;

    /// <summary>A line after everything else, e.g. the test counts.</summary>
    public void SayLast(string line) => _last.Add(line);

    /// <summary>The end of the build: the summary, the reports, and which targets did not run.</summary>
    public void Finish(IReadOnlyCollection<string> skipped, IReadOnlyCollection<string> notRun)
    {
        RunSummary.WriteEnd(_console, [.. _outcomes, .. _notShown], hasReport: _outcomes.Count > 1);
        if (_outcomes.Count > 0) Reports.Write(_outcomes, _failure, DryRun);

        if (skipped.Count > 0) Console.WriteLine($"Skipped: {string.Join(", ", skipped)}");
        if (notRun.Count > 0) Console.WriteLine($"Not run: {string.Join(", ", notRun)}");
        foreach (var line in _last) Console.WriteLine(line);
        Dispose();
    }

    public void Dispose()
    {
        Context.Dispose();
        foreach (var signal in _signals) signal.Dispose();
        _interrupted.Dispose();
    }

    private StageOutcome Keep(StageOutcome outcome)
    {
        _outcomes.Add(outcome);
        Reports.Save(outcome);
        RunSummary.WriteStage(_console, outcome);
        return outcome;
    }

    // For Ctrl+C the engine has a handler of its own, which would end the build beside the stage that still runs, and so twice. The latest
    // handler is called first, and the next one when it returns: this one never does.
    private void Interrupt(PosixSignalContext context)
    {
        context.Cancel = true;
        var code = context.Signal == PosixSignal.SIGINT ? EndedBySigInt : EndedBySigTerm;
        if (_running.IsCompleted || _interrupted.IsCancellationRequested) Environment.Exit(code);
        if (!_endsByInterrupt)
        {
            ExitCode = code;
            Console.Error.WriteLine("Interrupted: stopping after the present step; once more ends at once.");
        }
        _runsPulumi |= Settings.Cloud == CloudKind.Aws && Context.IsUpdatingTheStack;
        _ = _interrupted.CancelAsync();
        if (_runsPulumi) Console.Error.WriteLine("Pulumi first finishes the resources that it has begun. That can take minutes.");
        var limit = _runsPulumi ? PulumiInterruptLimit : InterruptLimit;
        Thread.Sleep(limit);
        Console.Error.WriteLine($"It did not stop within {limit.TotalSeconds:0} s and was killed. Run the same command to continue.");
        Environment.Exit(code);
    }
}
